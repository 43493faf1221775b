package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// maxBlockDoubts bounds the doubts about one change of blocks.
const maxBlockDoubts = 10

// BlockDoubts says why blocks with these lists of entries may not do what was meant, each reason once.
func (s *Set) BlockDoubts(domain string, blocks [][]Entry) (doubts []string) {
	if !s.HasDomain(domain) {
		return nil
	}
	doubts = doubtNetworks(blocks)
	seen := map[string]bool{}
	once := func(reason string, doubt func() string) {
		if seen[reason] || len(doubts) == maxBlockDoubts {
			return
		}
		seen[reason] = true
		if text := doubt(); text != "" && !slices.Contains(doubts, text) {
			doubts = append(doubts, text)
		}
	}
	for _, entries := range blocks {
		var keys []string
		for _, e := range entries {
			keys = append(keys, e.Key)
		}
		once(fmt.Sprintf("%q", keys), func() string { return s.domains[domain].doubtKeys(keys) })
		for _, e := range entries {
			reason, text := doubtBlockValue(e)
			once(reason, func() string { return text })
		}
	}
	return doubts
}

// doubtKeys says why the requests of a domain may not have all keys of a block.
func (root *node) doubtKeys(keys []string) string {
	for _, key := range keys {
		if !root.hasKeys([]string{key}) {
			return fmt.Sprintf("no rule in the domain has the key %s, so requests may not have it either%s",
				quoted(key), didYouMean(key, root.keys()))
		}
	}
	if root.hasKeys(keys) {
		return ""
	}
	return fmt.Sprintf("no rule in the domain has the keys %s together, and the block denies only a descriptor with "+
		"all of them. To deny each, block them separately", someOf(keys))
}

// hasKeys reports whether some path of descriptors below n has all these keys.
func (n *node) hasKeys(keys []string) bool {
	return len(keys) == 0 || slices.ContainsFunc(n.children, func(c *node) bool {
		if i := slices.Index(keys, c.key); i >= 0 {
			return c.hasKeys(slices.Concat(keys[:i], keys[i+1:]))
		}
		return c.hasKeys(keys)
	})
}

// doubtBlockValue says why a value may deny no request. Values with the same mistake have the same reason.
func doubtBlockValue(e Entry) (reason, text string) {
	if _, isNetwork := normal.ParseNetwork(e.Value); isNetwork || DigestIn(e.Value) != "" {
		return "", ""
	}
	look := lookOf(e.Key, e.Value)
	advice := "block each value separately"
	switch {
	case strings.Contains(e.Value, "*"):
		return "*", "a `*` in a block is not a wildcard, and matches only itself. " +
			"To deny a pattern, use a rule with a limit of 0"
	case look.notation == plainText && normal.IsAddressKey(e.Key):
		return "address", fmt.Sprintf("%s is not an IP address or network, so it blocks no client; "+
			"use a value like 203.0.113.7 or 203.0.113.0/24", quoted(e.Value))
	case look.notation == plainText:
		return "", ""
	case look.notation == unexpanded:
		advice = expandIt
	case look.notation == routeTemplate, look.notation == regularExpression, look.notation == negation:
		advice = "to deny a pattern, use a rule with a limit of 0"
	case len(look.meant) > 0:
		advice = "block " + someOf(look.meant)
	}
	return look.notation.String(), fmt.Sprintf("%s looks like %s, but blocks only this exact string; %s",
		quoted(e.Value), look.notation, advice)
}
