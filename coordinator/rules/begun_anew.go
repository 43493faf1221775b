package rules

import "slices"

// BegunAnew lists the rate limits whose keys get a new generation, and so reset, when s replaces old. This happens when
// a limit is re-added, changes enforcement, or moves to a rule with a higher generation. Removed limits are not
// tracked, so once any has been removed, new limits are listed too. Both sets must be stamped.
func (s *Set) BegunAnew(old *Set) (names []string) {
	reset := map[*Limit]bool{}
	kept := map[*Limit]bool{}
	complete := traceKeys(s, old, func(r, oldRule *Rule, keys tracedKeys) {
		for l := range r.rates {
			var oldGeneration uint64
			if oldLimit := oldRule.equivalentRate(l); oldLimit != nil {
				oldGeneration = oldLimit.generation.of(keys.pattern)
			}
			if l.generation.of(keys.pattern) > oldGeneration {
				reset[l] = true
			} else {
				kept[l] = true
			}
		}
	})
	for r, l := range s.rates {
		switch {
		case !complete || reset[l] && !kept[l]:
			names = append(names, limitID(r, *l))
		case reset[l]:
			names = append(names, "some keys of "+limitID(r, *l))
		}
	}
	slices.Sort(names)
	return names
}
