package rules

import "slices"

// BegunAnew names the rates of which keys have a new generation, if these rules replace old. They have come back, have
// another enforcement, or have moved to a rule with a higher generation. Nobody remembers which rates there once were,
// so a new rate is among them too, if any was removed before. Both sets must be stamped.
func (s *Set) BegunAnew(old *Set) (names []string) {
	anew, kept := map[*Limit]bool{}, map[*Limit]bool{}
	complete := traceKeys(s, old, func(r, before *Rule, keys tracedKeys) {
		for l := range r.rates {
			var had uint64
			if was := before.rateLike(l); was != nil {
				had = was.generation.of(keys.pattern)
			}
			if l.generation.of(keys.pattern) > had {
				anew[l] = true
			} else {
				kept[l] = true
			}
		}
	})
	for r, l := range s.rates {
		switch {
		case !complete || anew[l] && !kept[l]:
			names = append(names, limitID(r, *l))
		case anew[l]:
			names = append(names, "some keys of "+limitID(r, *l))
		}
	}
	slices.Sort(names)
	return names
}
