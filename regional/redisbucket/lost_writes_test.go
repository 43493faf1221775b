package redisbucket

import (
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
)

func TestALineReportsLostWrites(t *testing.T) {
	t.Parallel()
	for _, isLost := range []bool{false, true} {
		r := newLoggingRegion(t)
		r.charge("ann", 1)
		r.do("save")
		if isLost {
			r.charge("ann", 2)
		}
		if err := r.server.Restart(true); err != nil {
			t.Fatal(err)
		}
		restricted(t, r.server)
		for _, want := range []bool{isLost, false} {
			b := r.sealAnnsLine()
			if b.First != want {
				t.Errorf("with a lost write %t: First is %t, want %t", isLost, b.First, want)
			}
			r.answer([]budget.Batch{b})
		}
	}
}

func TestACallWithoutAReceiptIsUnbilledIfItsLineGoesOn(t *testing.T) {
	t.Parallel()
	for _, want := range []error{nil, budget.ErrUnknown} {
		r := newLoggingRegion(t)
		earlier := r.sealAnnsLine()
		// It was sent clearly after the line began, to an incarnation that has ended.
		missing := receipt{store: r.store, key: r.store.head(0) + "call", incarnation: "earlier"}
		missing.sentAt = time.Now().Add(time.Minute)
		missing.continuity.pending = budget.Only(earlier.Shard)
		wantOutcome := func(when string, want error) {
			t.Helper()
			time.Sleep(recheckAfter)
			if _, err := missing.admits(t.Context(), 0, []budget.Ask{spend("ann", 1)}); !errors.Is(err, want) {
				t.Errorf("%s: have %v, want %v", when, err, want)
			}
		}
		wantOutcome("at first", budget.ErrPending)
		r.answer([]budget.Batch{earlier})
		wantOutcome("after a batch that was sealed earlier", budget.ErrPending)

		later := r.sealAnnsLine()
		a := budget.Answer{Shard: later.Shard, To: later.ID, Last: later.ID}
		if want != nil {
			missing.sentAt = time.Now()
			a.Last = 7 // a break
		}
		repeat(t, func() error { return r.store.budgets.Apply(t.Context(), []budget.Answer{a}) })
		wantOutcome("after a later batch", want)
	}
}

func TestAConnectionWhoseHandshakeStallsIsNotUsed(t *testing.T) {
	t.Parallel()
	server := redistest.Run(t)
	s := openAt(t, server.URL(), nil)
	giveTables(t, s.Budgets(), 100)
	mustTake(t, s.Budgets(), spend("bob", 1))
	chargeAfterAStall(t, s, server, s.client.Load())
}
