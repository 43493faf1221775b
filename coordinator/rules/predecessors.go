package rules

import "slices"

// Predecessor is the limit that counted some keys under older rules. It is zero if none did.
type Predecessor struct {
	Rule  *Rule
	Limit *Limit
}

// PredecessorsIn returns, for each limit, what counted its keys in old. It ignores per-key limits. A key with another
// generation is a new key, so both sets must be stamped. It is for quorate's own use.
//
// ok is false for the rare rule sets that would take seconds to compare.
func (s *Set) PredecessorsIn(old *Set) (all map[*Limit]KeyCases[Predecessor], ok bool) {
	all = make(map[*Limit]KeyCases[Predecessor], len(s.Rules()))
	t := tracer{exact: true}
	t.visit = func(r, oldRule *Rule, keys tracedKeys) {
		for i := range r.Limits {
			l := &r.Limits[i]
			all[l] = append(all[l], l.predecessors(oldRule, KeySet(keys.pattern))...)
		}
	}
	return all, t.run(s, old)
}

// predecessors returns the cases for those keys of l that oldRule matched, which may be nil.
func (l *Limit) predecessors(oldRule *Rule, keys KeySet) (cases KeyCases[Predecessor]) {
	old := oldRule.limitByName(l.Name)
	if old == nil || old.Window != l.Window || !old.canHave(l.AnyWindow()) {
		return KeyCases[Predecessor]{{Keys: keys}}
	}
	counted := Predecessor{oldRule, old}
	before := old.generation.cases().Within(keys)
	after := l.generation.cases().Within(keys)
	if slices.Equal(before, after) {
		return KeyCases[Predecessor]{{keys, counted}}
	}
	for _, is := range after {
		for _, was := range before.Within(is.Keys) {
			c := KeyCase[Predecessor]{Keys: was.Keys}
			if was.Value == is.Value {
				c.Value = counted
			}
			cases = append(cases, c)
		}
	}
	return cases.Simplified()
}
