package rules

import (
	"iter"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxGenerationExceptions caps the generation exceptions per rate limit, because every request is checked against all
// of them.
// Beyond the cap, the entire rate limit resets.
const maxGenerationExceptions = 256

// GenerationsAfter computes the generations of s when it replaces old at the given configuration version. old must be
// stamped with before.
//
// A key that both sets limit keeps its generation, even if it moves between rules. Generations never decrease, however,
// so keys reset when they move to a rule with a higher generation.
func (s *Set) GenerationsAfter(old *Set, before quota.Generations, version uint64) quota.Generations {
	e := inheritance{unused: before.Unused, version: version, next: map[*Limit]*generation{}}
	complete := traceKeys(s, old, e.inherit)
	after := quota.Generations{Unused: before.Unused}
	if !complete || old.losesKeysTo(s) {
		after.Unused = version
	}
	for r, l := range s.rates {
		g := e.generationOf(l)
		if !complete || len(g.exceptions) > maxGenerationExceptions {
			g.raise("", version)
			after.Unused = version
		}
		if g.number > 0 {
			after.Rates = append(after.Rates, quota.Generation{Rule: r.ID, Limit: l.Name, Number: g.number})
		}
		for _, exception := range g.exceptions {
			after.Rates = append(after.Rates,
				quota.Generation{Rule: r.ID, Limit: l.Name, Keys: exception.keys.text, Number: exception.number})
		}
	}
	return after
}

// inheritance collects the generations of new rules.
type inheritance struct {
	unused  uint64 // generation for keys that the old rules do not limit
	version uint64 // generation for keys whose enforcement mode changes
	next    map[*Limit]*generation
}

func (e inheritance) generationOf(l *Limit) *generation {
	if e.next[l] == nil {
		e.next[l] = &generation{}
	}
	return e.next[l]
}

// inherit assigns generations to a group of r's keys. old is the rule that previously matched them, or nil.
func (e inheritance) inherit(r, old *Rule, keys tracedKeys) {
	for l := range r.rates {
		g := e.generationOf(l)
		switch was := old.equivalentRate(l); {
		case was == nil:
			g.raise(keys.within(), e.unused)
		case was.Enforcement != l.Enforcement:
			g.raise(keys.within(), e.version)
		default:
			g.inherit(&was.generation, keys)
		}
	}
}

// inherit carries over the previous generations of a group of keys.
func (g *generation) inherit(was *generation, keys tracedKeys) {
	g.raise(keys.within(), was.number)
	if len(was.exceptions) == 0 {
		return
	}
	pattern := newKeyPattern(keys.pattern)
	for _, exception := range was.exceptions {
		if exception.keys.matches(keys.pattern) { // covers the whole group
			g.raise(keys.within(), exception.number)
		} else if exception.keys.overlaps(pattern) {
			g.raise(exception.keys.text, exception.number)
		}
	}
}

// losesKeysTo reports whether replacing s with next may retire any rate limit key.
func (s *Set) losesKeysTo(next *Set) (loses bool) {
	complete := traceKeys(s, next, func(r, successor *Rule, _ tracedKeys) {
		for l := range r.rates {
			if newLimit := successor.equivalentRate(l); newLimit == nil || newLimit.Enforcement != l.Enforcement {
				loses = true
			}
		}
	})
	return loses || !complete
}

// rates yields every limit that is not a budget, with its rule.
func (s *Set) rates(yield func(*Rule, *Limit) bool) {
	for _, r := range s.Rules() {
		for l := range r.rates {
			if !yield(r, l) {
				return
			}
		}
	}
}

func (r *Rule) rates(yield func(*Limit) bool) {
	for i := range r.Limits {
		if l := &r.Limits[i]; !l.IsBudget() && !yield(l) {
			return
		}
	}
}

// equivalentRate returns the rate limit of r that produces the same keys as l, ignoring generations. It returns nil if
// there
// is none or r is nil.
func (r *Rule) equivalentRate(l *Limit) *Limit {
	candidate := r.limitByKeyName(l.KeyName())
	if candidate == nil || candidate.IsBudget() || candidate.Window != l.Window || !candidate.canHave(l.AnyWindow()) {
		return nil
	}
	if l.InFixedWindows() && l.byDate() && candidate.TimeZone != l.TimeZone {
		return nil
	}
	return candidate
}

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
