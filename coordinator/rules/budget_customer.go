package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// CounterKeys returns a customer's key for each counter in the domain that is keyed by exactly these entries. customer
// holds the entries without a fixed value, in any order. Values may be digests (see DigestIn).
func (s *Set) CounterKeys(domain string, customer []Entry) (keys []quota.Key) {
	for _, b := range s.Budgets() {
		if b.Rule.Domain != domain || b.Limit.Counter == "" {
			continue
		}
		if entries, ok := b.Rule.entriesFor(customer); ok {
			limit := slices.IndexFunc(b.Rule.Limits, func(l Limit) bool { return l.Counter == b.Limit.Counter })
			keys = append(keys, quota.Key(b.Rule.withDigests(entries).AppendBudgetKey(nil, domain, entries, limit)))
		}
	}
	return keys
}

// entriesFor returns the entries of a customer's request to the rule. ok is false if the rule identifies customers by
// different keys.
func (r *Rule) entriesFor(customer []Entry) (entries []Entry, ok bool) {
	rest := slices.Clone(customer)
	for _, n := range r.node.path() {
		e := Entry{n.key, n.value}
		if n.identifiesCustomer() {
			i := slices.IndexFunc(rest, func(e Entry) bool { return e.Key == n.key })
			if i < 0 {
				return nil, false
			}
			e = rest[i]
			rest = slices.Delete(rest, i, i+1)
		}
		entries = append(entries, e)
	}
	return entries, len(rest) == 0
}
