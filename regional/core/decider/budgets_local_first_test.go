package decider

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

func TestALocalFirstBudgetIsSpentToTheLastTokenWithoutAWait(t *testing.T) {
	for name, silence := range map[string]time.Duration{"connected": 0, "without coordinators": time.Minute} {
		t.Run(name, func(t *testing.T) {
			w := newBudgetWorld(t)
			w.onAwait = nil
			w.now += silence
			w.read()
			w.want("a dry run above the allowance", false, w.look(d("local=ann", 900)))
			if s := w.wantStatus(w.decide(900, d("local=ann")), false, enforce.WithinLease, 100); s.Partial {
				t.Error("the answer leaves out what is left")
			}
			w.want("a dry run above what is left", true, w.look(d("local=ann", 101)))
			w.wantStatus(w.decide(101, d("local=ann")), true, enforce.GlobalExhausted, 100)
			w.wantStatus(w.decide(0, d("local=ann", 0)), false, enforce.WithinLease, 100)
			w.wantStatus(w.decide(100, d("local=ann")), false, enforce.WithinLease, 0)
			w.wantStatus(w.decide(0, d("local=ann", 0)), true, enforce.GlobalExhausted, 0)
			w.wantStatus(w.decide(50, with(t, "50/month", "local=bob")), false, enforce.WithinLease, 0)
			w.wantStatus(w.decide(1, with(t, "50/month", "local=bob")), true, enforce.GlobalExhausted, 0)
			w.wantUsed("api|local=ann", 1000)
		})
	}
}

func TestASettlementFreesHeadroomInALocalFirstBudgetWithoutCoordinators(t *testing.T) {
	w := newBudgetWorld(t)
	w.now += time.Minute
	w.read()
	w.want("the estimate", false, w.decide(1000, d("local=ann")))
	req, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("local=ann")}}, 1000,
		300)
	if _, err := w.e.Decide(t.Context(), w.now, req); err != nil {
		t.Fatal(err)
	}
	w.wantStatus(w.decide(700, d("local=ann")), false, enforce.WithinLease, 0)
	w.wantUsed("api|local=ann", 1000)
}

func TestALocalFirstBudgetIsStrictWithoutItsHints(t *testing.T) {
	w := newBudgetWorld(t)
	w.fail = enforce.ErrStoreDown
	w.want("the allowance", false, w.decide(60, d("local=ann")))
	w.wantStatus(w.decide(60, d("local=ann")), true, enforce.StoreDegraded, 0)

	w = newBudgetWorld(t)
	w.want("all of it", false, w.decide(1000, d("local=ann")))
	w.book()
	w.lines = allowance.Lines{}
	w.wantStatus(w.decide(1, d("local=ann")), true, enforce.GlobalExhausted, 0)
}

// overtakenStore lets a rival spend the rate limits just before each take without budgets.
type overtakenStore struct{ enforce.Store }

func (s overtakenStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if len(t.Budgets) == 0 {
		_, _ = s.Store.Take(ctx, t)
	}
	return s.Store.Take(ctx, t)
}

func TestARequestThatARateDeniesHoldsNothingOfAPlan(t *testing.T) {
	w := newResilientWorld(t)
	w.lines = allowance.Lines{}
	w.e.cfg.Store = overtakenStore{w.e.cfg.Store}
	w.want("the rival has the rate", true, w.decide(10, d("plan=ann"), d("bucket=ann")))
	w.wantExactly(100, "plan=ann")
	w.wantUsed("api|plan=ann", 100)
}
