package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A hint depends on its account, the rules, temporary limits and the time, and a store can lose it. The planner sends
// it when it knows of a change. As a safety net, sweeps also resend all hints that matter once in each refreshEvery.
// Nothing else triggers such a refresh, so that tests still find a change that the planner has missed.

// refreshEvery bounds how long a healthy region keeps a wrong hint that matters.
const refreshEvery = 6 * 3600 * quota.Second

// isRefreshDue reports whether the sweep of a shard that begins now resends its hints. The shards take turns at equal
// intervals. Their moments follow from the time of the books, so an election does not postpone them.
func (s *sweeper) isRefreshDue(b *Books, shard int) bool {
	phase := refreshEvery / usage.Shards * quota.Micros(shard)
	lastCycle := (s.at[shard] + phase) / refreshEvery
	cycle := (b.now + phase) / refreshEvery
	return s.at[shard] > 0 && cycle > lastCycle
}

// hintMatters reports whether a region that lacks an account's hint would misjudge it by more than the usual lag.
func hintMatters(b *Books, a *account) bool {
	if a.customerOrZero().Record != nil || a.hintsInheritedDate() {
		return true
	}
	used, _ := a.withHolds(&b.accountContext, a.chosen)
	return a.limit.IsLocalFirstBudget() && used > a.funded()/usage.HintSteps
}
