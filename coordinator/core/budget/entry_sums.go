package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// summed returns one entry for each key of a batch, with its holds added and its refunds taken off.
func summed(entries []usage.Entry) []usage.Entry {
	isApart := func(e usage.Entry) bool { return e.IsRefund() || e.IsHold() }
	if !slices.ContainsFunc(entries, isApart) && !hasSplitEntry(entries) {
		return entries
	}
	var sums []usage.Entry
	indexes := make(map[quota.Key]int, len(entries))
	for _, e := range entries {
		i, has := indexes[e.Key]
		if !has {
			indexes[e.Key] = len(sums)
			sums = append(sums, e)
			continue
		}
		sum := &sums[i]
		sum.Net = usage.Add(sum.Net, e.Net)
		if !e.Form().Replaces(e, sum.NamesPlan(), sum.Latest) {
			continue
		}
		sum.Latest = e.Latest
		if e.NamesPlan() {
			sum.Chosen = e.Chosen
			sum.Plan = e.Plan
		}
	}
	return sums
}

// hasSplitEntry reports whether a batch has an entry that was split by plan: see OtherPlans.
func hasSplitEntry(entries []usage.Entry) bool {
	for i := 1; i < len(entries); i++ {
		if !entries[i].HasPlanOf(entries[i-1]) && entries[i].Key == entries[i-1].Key {
			return true
		}
	}
	return false
}
