package rules

import "slices"

// Origin says which limit of older rules counted a group of a limit's keys.
type Origin struct {
	Rule  *Rule
	Limit *Limit
	Keys  KeyGroup
	// Partial says that Keys are only some of the limit's keys, like those of a tenant whose override was removed.
	Partial bool
	// OldRule and OldLimit are nil if the older rules did not count these keys.
	OldRule  *Rule
	OldLimit *Limit
}

// OriginsIn divides the keys of each limit by what counted them in old. It ignores the limits of single keys. Groups
// can overlap, but each key is in at least one with its true origin.
//
// It reports whether it has visited all groups. It gives up on the rare rules that would take seconds to compare.
func (s *Set) OriginsIn(old *Set, visit func(Origin)) (complete bool) {
	t := tracer{longValues: true}
	t.visit = func(r, oldRule *Rule, keys tracedKeys) {
		for i := range r.Limits {
			l := &r.Limits[i]
			o := Origin{Rule: r, Limit: l, Keys: KeyGroup(keys.pattern), Partial: keys.some}
			was := oldRule.limitCalled(l.Name)
			if was == nil || was.Window != l.Window || !was.canHave(l.AnyWindow()) {
				visit(o)
				continue
			}
			o.OldRule = oldRule
			o.OldLimit = was
			o.splitByGeneration(visit)
		}
	}
	return t.run(s, old)
}

// splitByGeneration visits the group, and each part of it that has another origin because of its generation.
func (o Origin) splitByGeneration(visit func(Origin)) {
	whole := o.unlessRenewed()
	visit(whole)
	for _, later := range slices.Concat(o.Limit.generation.later, o.OldLimit.generation.later) {
		keys, overlaps := KeyGroup(later.keys.text).Within(o.Keys)
		if !overlaps {
			continue
		}
		part := o
		part.Keys = keys
		part.Partial = true
		part = part.unlessRenewed()
		if part.OldLimit != whole.OldLimit {
			visit(part)
		}
	}
}

// unlessRenewed clears the old limit if the keys have a new generation, because they are then new keys.
func (o Origin) unlessRenewed() Origin {
	if o.Limit.generation.of(string(o.Keys)) != o.OldLimit.generation.of(string(o.Keys)) {
		o.OldRule = nil
		o.OldLimit = nil
	}
	return o
}
