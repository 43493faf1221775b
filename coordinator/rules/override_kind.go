package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Kept returns the indexes of a rule's limits that go on counting beside the override, in a cluster of a version. The
// rule may be nil. From quota.InvoiceVersion on, an override below a day replaces only the rates. A longer one replaces
// only the limits by the day or longer, or the rates if the rule has nothing else. Meters always count.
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
	case l.isLong():
		return false
	}
	for i := range r.Limits {
		if r.Limits[i].isLong() {
			return true
		}
	}
	return false
}

// isLong reports whether a limit denies by the day or longer.
func (l *Limit) isLong() bool { return !l.meter && l.Rate.Per >= quota.MicrosOf(day) }

// ExplainKept returns a line that names the limits of Kept, or none.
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

// KeepingLimits returns the IDs of the rules that take an override like o, and keep a limit beside it.
func (s *Set) KeepingLimits(o Override, cluster quota.ClusterVersion) (ids []string) {
	for _, r := range s.Rules() {
		if !r.NoOverride && len(o.Kept(r, cluster)) > 0 {
			ids = append(ids, r.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
