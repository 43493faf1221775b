package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Keeps reports whether a limit of a rule goes on counting beside the override, in a cluster of a version. From
// quota.InvoiceVersion on, an override replaces only its own kind: one below a day the rates, and a longer one the
// limits by the day or longer. Meters always count.
func (o Override) Keeps(l *Limit, cluster quota.ClusterVersion) bool {
	switch {
	case cluster < quota.InvoiceVersion:
		return false
	case l.meter:
		return true
	case o.per < quota.MicrosOf(day):
		return l.IsBudget()
	}
	return l.Rate.Per < quota.MicrosOf(day)
}

// Kept returns the indexes of the limits that go on counting beside the override. The rule may be nil.
func (o Override) Kept(r *Rule, cluster quota.ClusterVersion) (limits []int) {
	for i := 0; r != nil && i < len(r.Limits); i++ {
		if o.Keeps(&r.Limits[i], cluster) {
			limits = append(limits, i)
		}
	}
	return limits
}

// ExplainKept returns a line that names the limits of Kept, or none.
func (o Override) ExplainKept(r *Rule, cluster quota.ClusterVersion) (lines []string) {
	var kept []string
	for _, i := range o.Kept(r, cluster) {
		kept = append(kept, r.Limits[i].String())
	}
	if len(kept) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("it replaces only its own kind, so this still counts: %s", strings.Join(kept, "; "))}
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
