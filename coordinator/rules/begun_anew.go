package rules

import (
	"iter"
	"slices"
)

// BegunAnew lists the rate limits whose keys get a new generation, and so reset, when s replaces old. This happens when
// a limit is re-added, changes enforcement, or moves to a rule with a higher generation. Removed limits are not
// tracked, so once any has been removed, new limits are listed too. Both sets must be stamped.
func (s *Set) BegunAnew(old *Set) (names []string) {
	return s.BegunAnewAfter(old, slices.Values([]*Set{s}))
}

// BegunAnewAfter is like BegunAnew, but omits the limits that are new: neither old nor one of the earlier versions of
// the rules has counted their keys. It reads only as many of those versions as it needs.
func (s *Set) BegunAnewAfter(old *Set, earlier iter.Seq[*Set]) (names []string) {
	reset := map[*Limit]bool{}
	kept := map[*Limit][]string{}  // the patterns of the keys that keep their generation
	added := map[*Limit][]string{} // the patterns of the keys that get a generation, and that old does not count
	complete := traceKeys(s, old, func(r, oldRule *Rule, keys tracedKeys) {
		for l := range r.rates {
			generation := l.generation.of(keys.pattern)
			switch oldLimit := oldRule.equivalentRate(l); {
			case oldLimit == nil && generation > 0:
				added[l] = append(added[l], keys.pattern)
			case oldLimit != nil && generation > oldLimit.generation.of(keys.pattern):
				reset[l] = true
			default:
				kept[l] = append(kept[l], keys.pattern)
			}
		}
	})
	if complete && len(added) > 0 {
		for _, l := range s.countedEarlier(earlier, added, kept) {
			reset[l] = true
		}
	}
	for r, l := range s.rates {
		switch {
		case !complete || reset[l] && len(kept[l]) == 0:
			names = append(names, limitID(r, *l))
		case reset[l]:
			names = append(names, "some keys of "+limitID(r, *l))
		}
	}
	slices.Sort(names)
	return names
}

// countedEarlier returns the limits with added keys that an earlier version has counted, and deletes them from added.
func (s *Set) countedEarlier(earlier iter.Seq[*Set], added, kept map[*Limit][]string) (counted []*Limit) {
	for version := range earlier {
		traceKeys(s, version, func(r, earlierRule *Rule, keys tracedKeys) {
			for l := range r.rates {
				if added[l] == nil || earlierRule.equivalentRate(l) == nil {
					continue
				}
				coversAdded := slices.ContainsFunc(added[l], newKeyPattern(keys.pattern).matches)
				if coversAdded || !slices.Contains(kept[l], keys.pattern) {
					counted = append(counted, l)
					delete(added, l)
				}
			}
		})
		if len(added) == 0 {
			break
		}
	}
	return counted
}
