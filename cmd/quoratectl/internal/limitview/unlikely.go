package limitview

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// UnlikelyLimits returns a warning for each temporary limit that requests are unlikely to meet, like one for a network.
// Such a limit is valid and in effect, so nothing else tells it from one that works. set may be nil.
func UnlikelyLimits(limits []*quoratev1.TemporaryLimit, set *rules.Set) (warnings []string) {
	limited := map[string]bool{}
	for _, l := range limits {
		if isInEffect(l) {
			limited[nameOf(l.GetDomain(), entriesOf(l))] = true
		}
	}
	seen := map[string]bool{} // a key can have several limits
	for _, l := range limits {
		entries := entriesOf(l)
		name := nameOf(l.GetDomain(), entries)
		if !isInEffect(l) || seen[name] {
			continue
		}
		seen[name] = true
		doubts := lint.KeyDoubts(set, l.GetDomain(), entries)
		if len(doubts) == 0 && !limited[nameOf(l.GetDomain(), rules.CanonicalAddresses(entries))] {
			doubts = []string{"Envoy writes this address differently, and that spelling has no limit; set the limit again"}
		}
		for _, doubt := range doubts {
			warnings = append(warnings, fmt.Sprintf("%s, %s: %s", l.GetDomain(), l.GetDescriptor_(), doubt))
		}
	}
	return warnings
}

// isInEffect reports whether l is a limit that applies to its key, and not a reset.
func isInEffect(l *quoratev1.TemporaryLimit) bool {
	return l.GetKeyLimit().GetResetNumber() == 0 && l.GetNoEffect() == ""
}

// entriesOf returns the key of a limit as an operator would type it.
func entriesOf(l *quoratev1.TemporaryLimit) (entries []rules.Entry) {
	id, _ := rules.DecodeKey(quota.Key(l.GetKeyLimit().GetKey())) // a key that is unknown here gets no warning
	for _, p := range id.Parts {
		if p.Digest != "" {
			p.Value += "=" + p.Digest
		}
		entries = append(entries, rules.Entry{Key: p.Key, Value: p.Value})
	}
	return rules.WithoutRanges(entries)
}

func nameOf(domain string, entries []rules.Entry) string {
	return fmt.Sprintf("%q %q", domain, entries)
}
