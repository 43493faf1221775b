package planner

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/fsm"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestCommandsOfTheLongestKeysFitTheLog(t *testing.T) {
	longest := strings.Repeat("k", protoconv.MaxKeyBytes)
	tick := budget.Command{Now: 1}
	bk := budget.Booking{}
	for i := range 300 {
		tick.Close = append(tick.Close, quota.Key(longest))
		bk.Wishes.Exceptions = append(bk.Wishes.Exceptions, usage.Allowance{Name: longest, Tokens: quota.Tokens(i)})
	}
	trim(&bk)
	closed := 0
	for i, p := range append(splitCommand(tick), budget.Command{Bookings: []budget.Booking{bk}}) {
		closed += len(p.Close)
		if _, err := fsm.Encode(ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: p}}}); err != nil {
			t.Errorf("posting %d: %v", i, err)
		}
	}
	if closed != len(tick.Close) || len(bk.Wishes.Exceptions) == 0 {
		t.Errorf("%d keys are closed and %d wishes are left", closed, len(bk.Wishes.Exceptions))
	}
}
