package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// KeyOfLimit returns the key that a temporary limit or a custom rate has after the edit. That key contains the name of
// the limit that it replaces, so it changes when the edit renames that limit.
func (e *Edit) KeyOfLimit(k quota.Key) quota.Key {
	id, err := DecodeKey(k)
	if err != nil {
		return k
	}
	before := e.old.counting(id.Domain, id.Parts)
	after := e.new.counting(id.Domain, id.Parts)
	if before == nil || after == nil {
		return k
	}
	replaced := before.limitNamed(id.Limit)
	if replaced == nil {
		return k
	}
	successor := e.successorOf(replaced, before, after)
	if successor == nil {
		return k
	}
	return quota.Key(appendLimit([]byte(EntriesOf(k)), successor.Name))
}

// successorOf returns the limit of the rule after that continues l, a limit of the rule before, or nil. That is the
// budget that has its accounts, or else the limit with its name, or else the only one that can have taken its place.
func (e *Edit) successorOf(l *Limit, before, after *Rule) *Limit {
	for _, budget := range after.budgetLimits() {
		if !budget.meter && (budget.class == l.class || budget.class == e.moves.To(l.class)) {
			return budget
		}
	}
	if same := after.limitNamed(l.Name); same != nil {
		return same
	}
	removed := before.similarLimitsNotIn(after, l)
	added := after.similarLimitsNotIn(before, l)
	if len(removed) != 1 || len(added) != 1 {
		return nil
	}
	return added[0]
}

func (r *Rule) limitNamed(name string) *Limit {
	i := slices.IndexFunc(r.Limits, func(l Limit) bool { return l.Name == name })
	if i < 0 {
		return nil
	}
	return &r.Limits[i]
}

// similarLimitsNotIn returns the limits of r that count like l, and whose names the other rule lacks.
func (r *Rule) similarLimitsNotIn(other *Rule, l *Limit) (all []*Limit) {
	for i := range r.Limits {
		candidate := &r.Limits[i]
		if candidate.meter == l.meter && candidate.countsLike(l) && other.limitNamed(candidate.Name) == nil {
			all = append(all, candidate)
		}
	}
	return all
}
