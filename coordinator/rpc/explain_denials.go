package rpc

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// shownDenials is how many denials an explanation has.
const shownDenials = 10

// denialsOf returns the latest denials of the customer whom some entries name. It leaves out the entries that only
// choose a rule, like a plan: the customer may have sent another one. It does not need the lock of its view.
func denialsOf(v View, set *rules.Set, domain string, entries []rules.Entry) (all []*quoratev1.Denial) {
	keys := set.EntryKeys(domain)
	owner := slices.DeleteFunc(slices.Clone(entries), func(e rules.Entry) bool { return !keys[e.Key] })
	if len(owner) == 0 {
		owner = entries
	}
	now := UnixTime()
	for _, d := range v.Activity.Denials(v.Now, budget.Select(domain, owner).Includes, shownDenials) {
		descriptor, values := billing.Describe(d.Key)
		all = append(all, &quoratev1.Denial{
			Descriptor_: descriptor, Keys: values, Rule: d.Rule, LimitName: d.Limit, Reason: d.Reason, Region: d.Region,
			Count: d.Count, LastUs: int64(now - (v.Now - d.Last)),
		})
	}
	return all
}
