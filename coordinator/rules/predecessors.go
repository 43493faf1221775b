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
	old := oldRule.limitByKeyName(l.KeyName())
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

// Origin identifies the limit that applied to a group of keys under an older rule set.
type Origin struct {
	Rule  *Rule
	Limit *Limit
	Keys  KeyGroup
	// Partial is true if Keys is a subset of the limit's keys, like those of a tenant whose override was removed.
	Partial bool
	// OldRule and OldLimit are nil if the older rules did not count these keys.
	OldRule  *Rule
	OldLimit *Limit
}

// OriginsIn groups the keys of each limit by the limit that applied to them in old, ignoring per-key limits. Groups may
// overlap, but every key is in at least one group with its true origin.
//
// It reports whether it visited all groups. It gives up on the rare rule sets that would take seconds to compare.
func (s *Set) OriginsIn(old *Set, visit func(Origin)) (complete bool) {
	t := tracer{longValues: true}
	t.visit = func(r, oldRule *Rule, keys tracedKeys) {
		for i := range r.Limits {
			l := &r.Limits[i]
			o := Origin{Rule: r, Limit: l, Keys: KeyGroup(keys.pattern), Partial: keys.partial}
			oldLimit := oldRule.limitByKeyName(l.KeyName())
			if oldLimit == nil || oldLimit.Window != l.Window || !oldLimit.canHave(l.AnyWindow()) {
				visit(o)
				continue
			}
			o.OldRule = oldRule
			o.OldLimit = oldLimit
			o.splitByGeneration(visit)
		}
	}
	return t.run(s, old)
}

// splitByGeneration visits the group, then each subgroup whose generation gives it a different origin.
func (o Origin) splitByGeneration(visit func(Origin)) {
	whole := o.clearIfReset()
	visit(whole)
	for _, exception := range slices.Concat(o.Limit.generation.exceptions, o.OldLimit.generation.exceptions) {
		keys, overlaps := KeyGroup(exception.keys.text).Within(o.Keys)
		if !overlaps {
			continue
		}
		part := o
		part.Keys = keys
		part.Partial = true
		part = part.clearIfReset()
		if part.OldLimit != whole.OldLimit {
			visit(part)
		}
	}
}

// clearIfReset clears the old limit if the keys have a new generation, because they are then new keys.
func (o Origin) clearIfReset() Origin {
	if o.Limit.generation.of(string(o.Keys)) != o.OldLimit.generation.of(string(o.Keys)) {
		o.OldRule = nil
		o.OldLimit = nil
	}
	return o
}
