package ledger

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A key with a higher limit than its rule has the standing shares of the rule. If they followed the rule's edits, a
// customer with a custom rate of 3,000 would lose tokens when the rule falls from 3,000 to 500, because shares that
// shrink drop theirs. So such an edit leaves the rule's old number in quota.KeyLimit.Basis.

// ruleRequests returns the number of the strict rate limit that k replaces, at least 1. It is 0 if there is none.
func ruleRequests(documents *rules.Set, k quota.KeyLimit) uint32 {
	_, l, err := documents.Replaced(k)
	if err != nil || k.Reset > 0 || !isLeasedRate(l) {
		return 0
	}
	return max(1, l.RequestsPerUnit)
}

// setBasis stores a basis only if it differs from the rule's number.
func (k *KeyLimit) setBasis(basis, ofRule uint32) {
	k.Basis = basis
	if ofRule == 0 || ofRule == basis {
		k.Basis = 0
	}
}

// keepBases gives the limits of single keys in a new configuration the standing shares that they had under old.
func (c *Config) keepBases(old *rules.Set) {
	c.Limits = slices.Clone(c.Limits)
	for i := range c.Limits {
		k := &c.Limits[i]
		basis := cmp.Or(k.Basis, ruleRequests(old, k.KeyLimit))
		k.setBasis(basis, ruleRequests(c.documents, k.KeyLimit))
	}
}

// inheritBases returns new limits of single keys, each with the basis of the limit that its key has now. Otherwise a
// raise of a custom rate could shrink its shares.
func (c *Config) inheritBases(set []KeyLimit) []KeyLimit {
	set = slices.Clone(set)
	byKey := func(l KeyLimit, k quota.Key) int { return cmp.Compare(l.Key, k) }
	for i := range set {
		k := &set[i]
		at, _ := slices.BinarySearchFunc(c.Limits, k.Key, byKey)
		for ; at < len(c.Limits) && c.Limits[at].Key == k.Key; at++ {
			if old := &c.Limits[at]; old.Basis > 0 && old.Per == k.Per && k.Reset == 0 {
				k.Basis = old.Basis
			}
		}
	}
	return set
}
