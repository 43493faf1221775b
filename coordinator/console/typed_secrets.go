package console

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// People paste API keys into the search. No answer repeats a text that could be one, and no URL has it. The leader
// hides the values of hashed keys, so this file is about the rest: values without a key, and those of misspelt keys.

// isBareValue reports whether a text is a value without its key, or has one beside its pairs. It may be a secret, so it
// gets no dry run.
func isBareValue(set *rules.Set, text string) bool {
	domains, entries := readTyped(set, text)
	return slices.ContainsFunc(entries, func(e *quoratev1.Entry) bool {
		hasValue := strings.Trim(e.GetValue(), "=") != "" // base64 can end in equals signs
		isPair := hasValue && keyName.MatchString(e.GetKey())
		return !isPair && !isKeyIn(set, domains, e.GetKey())
	})
}

// concealed replaces the values of keys that a domain does not know by their digests, if any rule hashes values. They
// match no rule either way. The value of a key that a block denies stays, or the verdict would miss the block.
func (s *Server) concealed(
	ctx context.Context, set *rules.Set, domain string, typed []*quoratev1.Entry,
) []*quoratev1.Entry {
	if len(hashedKeys(set)) == 0 {
		return typed
	}
	var all []*quoratev1.Entry
	for _, e := range typed {
		all = append(all, splitMisspeltPair(e)...)
	}
	isInDoubt := func(e *quoratev1.Entry) bool {
		return !isKeyIn(set, []string{domain}, e.GetKey()) && rules.DigestIn(e.GetValue()) == ""
	}
	if !slices.ContainsFunc(all, isInDoubt) {
		return all
	}
	blocks, _ := s.listBlocks(ctx, &quoratev1.ListBlocksRequest{Domain: domain, Entries: all}) // or else all are hidden
	for i, e := range all {
		hasKey := func(b *quoratev1.Block) bool { return keysIn(b.GetEntries())[e.GetKey()] != "" }
		if isInDoubt(e) && !slices.ContainsFunc(blocks, hasKey) {
			all[i] = &quoratev1.Entry{Key: e.GetKey(), Value: "=" + rules.Digest(e.GetValue())}
		}
	}
	return all
}

// trailingPair matches a value like "acme apikey=s3cret", which readTyped leaves whole because no rule has that key.
var trailingPair = regexp.MustCompile(`^([^=]*[^= ]) +([\pL_][\pL\d_.:-]*)=(.+)$`)

func splitMisspeltPair(e *quoratev1.Entry) []*quoratev1.Entry {
	m := trailingPair.FindStringSubmatch(e.GetValue())
	if m == nil {
		return []*quoratev1.Entry{e}
	}
	return []*quoratev1.Entry{{Key: e.GetKey(), Value: m[1]}, {Key: m[2], Value: m[3]}}
}

// isLinkable reports whether a search text may stand in a page's URL, which browsers keep and people share. It may
// not if it could be the secret of a hashed key. shown are the texts of the results, which have no secrets.
func (s *Server) isLinkable(ctx context.Context, text string, shown ...string) bool {
	isShown := func(result string) bool { return strings.Contains(strings.ToLower(result), strings.ToLower(text)) }
	if text == "" || slices.ContainsFunc(shown, isShown) {
		return true
	}
	set, err := s.rules(ctx)
	return err == nil && !mayHaveSecret(set, text)
}

// mayHaveSecret reports whether rules hash values, and a text has more than the values of keys that are not hashed.
func mayHaveSecret(set *rules.Set, text string) bool {
	hashed := hashedKeys(set)
	domains, entries := readTyped(set, text)
	isInDoubt := func(e *quoratev1.Entry) bool {
		if !isKeyIn(set, domains, e.GetKey()) {
			return true
		}
		isDigest := strings.HasPrefix(e.GetValue(), "=") && rules.DigestIn(e.GetValue()) != ""
		return !isDigest && (hashed[e.GetKey()] || strings.ContainsAny(e.GetValue(), "=, "))
	}
	return len(hashed) > 0 && slices.ContainsFunc(entries, isInDoubt)
}

func hashedKeys(set *rules.Set) map[string]bool {
	const anyValue = "x"
	hashed := map[string]bool{}
	for _, rule := range set.Rules() {
		for depth, e := range rule.Path() {
			if rule.Shown(depth, anyValue) != anyValue {
				hashed[e.Key] = true
			}
		}
	}
	return hashed
}
