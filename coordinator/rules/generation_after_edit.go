package rules

import "github.com/quorate/quorate/coordinator/quota"

// maxLaterKeys bounds the patterns of keys that have another generation than their rate, because each request is
// compared with all of them. With more, the whole rate begins anew.
const maxLaterKeys = 256

// GenerationsAfter returns the generations that these rules get if they replace old in the configuration with this
// version. old must be stamped with before.
//
// A key that both sets count keeps its generation, whichever rules count it. But generations never fall: if a rule
// with a generation takes over the keys of a rule with a lower one, these begin anew.
func (s *Set) GenerationsAfter(old *Set, before quota.Generations, version uint64) quota.Generations {
	e := inheritance{unused: before.Unused, version: version, next: map[*Limit]*generation{}}
	complete := traceKeys(s, old, e.inherit)
	after := quota.Generations{Unused: before.Unused}
	if !complete || old.losesKeysTo(s) {
		after.Unused = version
	}
	for r, l := range s.rates {
		g := e.generationOf(l)
		if !complete || len(g.later) > maxLaterKeys {
			g.raise("", version)
			after.Unused = version
		}
		if g.number > 0 {
			after.Rates = append(after.Rates, quota.Generation{Rule: r.ID, Limit: l.Name, Number: g.number})
		}
		for _, some := range g.later {
			after.Rates = append(after.Rates,
				quota.Generation{Rule: r.ID, Limit: l.Name, Keys: some.keys.text, Number: some.number})
		}
	}
	return after
}

// inheritance collects the generations of new rules.
type inheritance struct {
	unused  uint64 // for keys that the old rules do not count
	version uint64 // for keys that they count with another enforcement
	next    map[*Limit]*generation
}

func (e inheritance) generationOf(l *Limit) *generation {
	if e.next[l] == nil {
		e.next[l] = &generation{}
	}
	return e.next[l]
}

// inherit gives some keys of a new rule their generations. old has counted them, and may be nil.
func (e inheritance) inherit(r, old *Rule, keys tracedKeys) {
	for l := range r.rates {
		g := e.generationOf(l)
		switch was := old.rateLike(l); {
		case was == nil:
			g.raise(keys.within(), e.unused)
		case was.Enforcement != l.Enforcement:
			g.raise(keys.within(), e.version)
		default:
			g.inherit(&was.generation, keys)
		}
	}
}

// inherit gives some keys the numbers that they had.
func (g *generation) inherit(was *generation, keys tracedKeys) {
	g.raise(keys.within(), was.number)
	if len(was.later) == 0 {
		return
	}
	pattern := newKeyPattern(keys.pattern)
	for _, some := range was.later {
		if some.keys.matches(keys.pattern) { // it matches all of them
			g.raise(keys.within(), some.number)
		} else if some.keys.overlaps(pattern) {
			g.raise(some.keys.text, some.number)
		}
	}
}

// losesKeysTo reports whether some key of a rate may end if next replaces these rules.
func (s *Set) losesKeysTo(next *Set) (loses bool) {
	complete := traceKeys(s, next, func(r, heir *Rule, _ tracedKeys) {
		for l := range r.rates {
			if now := heir.rateLike(l); now == nil || now.Enforcement != l.Enforcement {
				loses = true
			}
		}
	})
	return loses || !complete
}

// rates yields all limits that are no budgets, each with its rule.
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

// rateLike returns the rate of r that gives a request the same key as l, apart from the generation. It returns nil if
// there is none, or if r is nil.
func (r *Rule) rateLike(l *Limit) *Limit {
	like := r.limitCalled(l.Name)
	if like == nil || like.IsBudget() || like.Window != l.Window || !like.canHave(l.AnyWindow()) {
		return nil
	}
	if l.InFixedWindows() && l.byDate() && like.TimeZone != l.TimeZone {
		return nil
	}
	return like
}
