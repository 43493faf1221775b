package rpc

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxDenials is how many denials an explanation includes, besides the latest one of each further region.
const maxDenials = 10

// denialsOf returns the latest denials of the customer identified by entries. It ignores entries that only select a
// rule, such as a plan, because the customer may have sent a different one. It does not need the view's lock.
func denialsOf(v View, set *rules.Set, domain string, entries []rules.Entry) (all []*quoratev1.Denial) {
	keys := set.EntryKeys(domain)
	owner := slices.DeleteFunc(slices.Clone(entries), func(e rules.Entry) bool { return !keys[e.Key] })
	if len(owner) == 0 {
		owner = entries
	}
	now := UnixTime()
	listed := map[string]bool{} // by region
	for _, d := range v.Activity.Denials(v.Now, budget.Select(domain, owner).Includes, math.MaxInt) {
		if len(all) >= maxDenials && listed[d.Region] {
			continue
		}
		listed[d.Region] = true
		descriptor, values := billing.Describe(d.Key)
		all = append(all, &quoratev1.Denial{
			Descriptor_: descriptor, Keys: values, Rule: d.Rule, LimitName: d.Limit, Reason: d.Reason, Region: d.Region,
			Count: d.Count, LastUs: int64(now - (v.Now - d.Last)), AgeUs: new(int64(max(0, v.Now-d.Last))),
		})
	}
	return all
}
