package rules

import "slices"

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
			oldLimit := oldRule.limitByName(l.Name)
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
