package redisbucket

import (
	"math/rand/v2"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

func TestTheLogOfSweepsEqualsTheReference(t *testing.T) {
	ctx := t.Context()
	s := openAt(t, shared.URL(), nil)
	random := rand.New(rand.NewPCG(1, 1))
	var reference allowance.SweepLog
	for step := range 300 {
		every := quota.Micros(random.IntN(2)) * day // so the time that the test takes decides nothing
		have, err := s.budgets.ClaimSweep(ctx, every)
		succeed(t, err)
		want := reference.Claim(0, every)
		if !want.Granted {
			want.Age = max(1, have.Age)
		}
		if have != want {
			t.Fatalf("step %d: have %+v, want %+v", step, have, want)
		}

		number := want.Begun - 1 + random.Uint64N(3)
		booked := usage.Set(random.Uint64())
		reference.Finish(number, booked)
		succeed(t, s.budgets.FinishSweep(ctx, number, booked))
		if random.IntN(30) == 0 {
			reference = allowance.SweepLog{}
			succeed(t, s.commands().Set(ctx, s.head(0)+"sweeps", "garbage", 0).Err())
		}
	}
}
