package redisbucket

import (
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// unsplitEntry is an entry that may include usage from before a downgrade: see budget_plans.lua.
type unsplitEntry struct {
	budget.Entry
	larger budget.LargerPlans
}

// splitByPlan returns the entries of a batch.
func splitByPlan(entries []unsplitEntry) []budget.Entry {
	if len(entries) == 0 {
		return nil
	}
	all := make([]budget.Entry, 0, len(entries))
	for _, e := range entries {
		all = e.larger.AppendSplit(all, e.Entry)
	}
	return all
}

// parseLargerPlans parses pairs of a limit and its usage. ok is false if the text is corrupt.
func parseLargerPlans(text string) (plans budget.LargerPlans, ok bool) {
	if text == "" {
		return nil, true
	}
	plans = budget.LargerPlans{}
	words := strings.Fields(text)
	for ; len(words) >= 2; words = words[2:] {
		limit, limitErr := strconv.ParseUint(words[0], 10, 53)
		usage, usageErr := strconv.ParseUint(words[1], 10, 53)
		if limitErr != nil || usageErr != nil {
			return nil, false
		}
		plans[quota.Tokens(limit)] = quota.Tokens(usage)
	}
	return plans, len(words) == 0
}
