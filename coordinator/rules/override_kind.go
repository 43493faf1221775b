package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Kept returns the indexes of the rule's limits that still apply alongside the override. r may be nil. Since
// quota.InvoiceVersion, an override with a period under a day replaces only rate limits. A longer one replaces only
// limits of a day or more, or the rate limits if there are none. Meters always apply.
func (o Override) Kept(r *Rule, cluster quota.ClusterVersion) (limits []int) {
	if r == nil || !overridesKeepOtherKinds(cluster) {
		return nil
	}
	for i := range r.Limits {
		if o.keeps(r, &r.Limits[i]) {
			limits = append(limits, i)
		}
	}
	return limits
}

func (o Override) keeps(r *Rule, l *Limit) bool {
	switch {
	case l.meter:
		return true
	case o.per < quota.MicrosOf(day):
		return l.IsBudget()
	case l.hasLongPeriod():
		return false
	}
	for i := range r.Limits {
		if r.Limits[i].hasLongPeriod() {
			return true
		}
	}
	return false
}

// hasLongPeriod reports whether the limit is enforced over a day or more.
func (l *Limit) hasLongPeriod() bool { return !l.meter && l.Rate.Per >= quota.MicrosOf(day) }

// ExplainKept returns a line that lists the limits selected by Kept, or nil if there are none.
func (o Override) ExplainKept(r *Rule, cluster quota.ClusterVersion) (lines []string) {
	var kept []string
	for _, i := range o.Kept(r, cluster) {
		kept = append(kept, r.Limits[i].String())
	}
	if len(kept) == 0 {
		return nil
	}
	return []string{
		fmt.Sprintf("it replaces only limits of the same kind, so this still applies: %s", strings.Join(kept, "; ")),
	}
}

// KeepingLimits returns the IDs of the rules that accept o and still apply a limit alongside it.
func (s *Set) KeepingLimits(o Override, cluster quota.ClusterVersion) (ids []string) {
	for _, r := range s.Rules() {
		if !r.NoOverride && len(o.Kept(r, cluster)) > 0 {
			ids = append(ids, r.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
