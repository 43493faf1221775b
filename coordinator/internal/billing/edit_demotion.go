package billing

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// With `shape` or `on_disconnect: hold`, a limit of a day or more is a rate limit. An edit that adds such an option
// looks harmless, but the limit starts at zero, and its usage is no longer billed. So it strands every account with
// usage, not only those with a record.

// demotions has, by a budget's class, a sentence about the option that turns it into a rate limit.
type demotions map[string]string

// demotedBudgets returns the budgets of each rule that gains a rate limit of a day or more. It does not compare names,
// because the same edit may change them. The caller must check whether an account still has a budget.
func demotedBudgets(old, next *rules.Set) demotions {
	before := map[string]*rules.Rule{}
	for _, r := range old.Rules() {
		before[r.ID] = r
	}
	all := demotions{}
	for _, r := range next.Rules() {
		was := before[r.ID]
		now := longRateLimits(r)
		if was == nil || len(now) <= len(longRateLimits(was)) {
			continue
		}
		option := "on_disconnect: hold"
		if now[0].Shape {
			option = "shape"
		}
		for i := range was.Limits {
			if l := &was.Limits[i]; l.IsBudget() {
				all[l.Class()] = fmt.Sprintf("`%s` turns a budget of %s into a rate limit, which forgets its usage and "+
					"is not billed; remove the option to keep the budget", option, r.ID)
			}
		}
	}
	return all
}

// longRateLimits returns the limits of a rule that only an option keeps from being budgets.
func longRateLimits(r *rules.Rule) (all []*rules.Limit) {
	for i := range r.Limits {
		if l := &r.Limits[i]; !l.IsBudget() && l.Rate.Per >= quota.MicrosOf(24*time.Hour) {
			all = append(all, l)
		}
	}
	return all
}

// advice returns each sentence once.
func (d demotions) advice() []string { return slices.Compact(slices.Sorted(maps.Values(d))) }
