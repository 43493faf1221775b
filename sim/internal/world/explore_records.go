package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

var _ = explorerActivity(draw.BudgetRecords, (*explorer).amend, 2*quota.Second, 8*quota.Second)

// amend sets or removes the custom limit of a key. The account of an override can have none.
func (x *explorer) amend() {
	l := x.w.leaders[len(x.w.leaders)-1]
	k := x.w.keys[x.anyKey()]
	if l.memory == nil || !k.Override.IsZero() {
		return
	}
	x.w.count("custom limits of budgets")
	if x.rand.IntN(6) == 0 {
		l.amend(budget.Change{Key: k.account, Remove: true})
		return
	}
	byRule := uint64(k.limit.Burst.Floor())
	low := quota.Whole(x.rand.Uint64N(2 + byRule/10))
	high := quota.Whole(x.rand.Uint64N(3 * byRule))
	l.amend(budget.Change{Key: k.account, Limit: new(draw.OneOf(x.rand, budget.None, low, high, high))})
}

// removeRecords puts all keys back on their rules, for the checks that expect the rules' shares.
func (x *explorer) removeRecords() {
	for _, k := range x.keys {
		x.w.leaders[len(x.w.leaders)-1].amend(budget.Change{Key: x.w.keys[k].account, Remove: true})
	}
}
