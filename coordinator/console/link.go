package console

import (
	"context"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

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
