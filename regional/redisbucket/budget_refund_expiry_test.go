package redisbucket

import (
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
)

func TestTheRefundOfAnExpiredChargeFreesNothing(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	var reference budget.Lines
	shard := budget.ShardOf("ann")
	seal := func(id uint64) {
		reference.Seal(budget.Only(shard), 0, id)
		repeat(t, func() error {
			_, _, err := s.budgets.Seal(t.Context(), budget.Only(shard), 0, id)
			return err
		})
	}
	seal(1)
	table := []budget.Answer{{Shard: shard, To: 1, Last: 1, Mark: budget.Mark{Classes: []uint32{budget.ClassID("c")}}}}
	reference.Apply(0, table)
	succeed(t, s.budgets.Apply(t.Context(), table))

	a := budget.Ask{Key: "ann", Class: "c", Cost: 100, Need: 100, Limit: 100, Made: 1, LocalFirst: true}
	reference.Take(0, []budget.Ask{a})
	mustTake(t, s.budgets, a)
	seal(2)
	a.Cost, a.Need = -90, 0
	reference.Take(0, []budget.Ask{a})
	mustTake(t, s.budgets, a)

	a.Cost, a.Need = 101, 101
	a.Expires = 1
	if v := reference.Take(1, []budget.Ask{a})[0]; v.Fits || v.Used != 0 {
		t.Errorf("the reference has %+v, want a denial and no usage", v)
	}
	if v := mustTake(t, s.budgets, a)[0]; v.Fits || v.Used != 0 {
		t.Errorf("Redis has %+v, want a denial and no usage", v)
	}
}
