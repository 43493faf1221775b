package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

var _ = workloadActivity(draw.BudgetRecords, (*budgetWorkload).amend, 2*quota.Second, 8*quota.Second)

// amend sets or removes the custom limit of a key. The account of an override can have none.
func (wl *budgetWorkload) amend() {
	l := wl.w.leaders[len(wl.w.leaders)-1]
	k := wl.w.keys[wl.anyKey()]
	if l.memory == nil || !k.Override.IsZero() {
		return
	}
	wl.w.count("custom limits of budgets")
	if wl.rand.IntN(6) == 0 {
		l.amend(budget.Change{Key: k.account, Remove: true})
		return
	}
	byRule := uint64(k.limit.Burst.Floor())
	low := quota.Whole(wl.rand.Uint64N(2 + byRule/10))
	high := quota.Whole(wl.rand.Uint64N(3 * byRule))
	l.amend(budget.Change{Key: k.account, Limit: new(draw.OneOf(wl.rand, budget.None, low, high, high))})
}

// removeRecords puts all keys back on their rules, for the checks that expect the rules' shares.
func (wl *budgetWorkload) removeRecords() {
	for _, k := range wl.keys {
		wl.w.leaders[len(wl.w.leaders)-1].amend(budget.Change{Key: wl.w.keys[k].account, Remove: true})
	}
}
