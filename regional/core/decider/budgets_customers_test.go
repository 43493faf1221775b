package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// amend changes a record, and lets the region learn of it.
func (w *budgetWorld) amend(c budget.Change) {
	m, now := &budget.Amendment{Changes: []budget.Change{c}}, quota.MicrosOf(w.now)
	if err := w.books.Post(w.planner.Amend(now, w.wall()-w.leaderLag, w.books, m)); err != nil {
		w.t.Fatal(err)
	}
	w.reporter.Nudge(usage.All)
	w.book()
}

func TestAnAnswerHasTheCustomersOwnLimitAndMonth(t *testing.T) {
	w := newBudgetWorld(t)
	anchor := time.UnixMicro(int64(w.wall())).UTC().AddDate(0, -2, 3)
	w.amend(budget.Change{Key: "api|user=ann", Limit: new(quota.Whole(5000)), Anchor: new(rules.DateOf(anchor))})
	s := w.wantStatus(w.decide(2000, d("user=ann")), false, enforce.WithinLease, 3000)
	if s.Limit.RequestsPerUnit != 5000 || s.Reset > 3*24*time.Hour || s.Reset < 2*24*time.Hour {
		t.Errorf("have %v, which resets in %v", s.Limit, s.Reset)
	}
	if s := w.wantStatus(w.decide(5001, d("user=ann")), true, enforce.BurstExceeded, 3000); !s.Never {
		t.Error("a cost above the plan can fit")
	}
	w.amend(budget.Change{Key: "api|user=ann", ID: "a", TopUp: quota.Whole(2500)})
	w.wantStatus(w.decide(5001, d("user=ann")), false, enforce.WithinLease, 499)
	w.wantStatus(w.decide(1001, d("user=bob")), true, enforce.BurstExceeded, 1000)
}

func TestARuleOfZeroAdmitsOnlyCustomersWithARecord(t *testing.T) {
	w := newBudgetWorld(t)
	w.amend(budget.Change{Key: "api|member=ann", Limit: new(quota.Whole(10))})
	if dec := w.decide(1, d("member=ann")); dec.Waited ||
		w.wantStatus(dec, false, enforce.WithinLease, 9).Limit.RequestsPerUnit != 10 {
		t.Errorf("have %+v", dec)
	}
	w.wantStatus(w.decide(1, d("member=bob")), true, enforce.ZeroLimit, 0)
	w.wantStatus(w.decide(0, d("member=bob", 0)), true, enforce.ZeroLimit, 0)
}

func TestAPrepaidBudgetHasItsBalance(t *testing.T) {
	w := newBudgetWorld(t)
	if s := w.wantStatus(w.decide(1, d("wallet=ann")), true, enforce.GlobalExhausted, 0); s.Never ||
		s.Retry != time.Minute {
		t.Errorf("have %+v, want a retry in a minute", s)
	}
	w.amend(budget.Change{Key: "api|wallet=ann", ID: "a", TopUp: quota.Whole(100)})
	if s := w.wantStatus(w.decide(95, d("wallet=ann")), false, enforce.WithinLease, 5); s.Limit.RequestsPerUnit != 100 {
		t.Errorf("have the limit %d", s.Limit.RequestsPerUnit)
	}
	w.wantStatus(w.decide(6, d("wallet=ann")), true, enforce.GlobalExhausted, 5)
	w.wantStatus(w.decide(5, d("wallet=ann")), false, enforce.WithinLease, 0)
	w.wantStatus(w.decide(0, d("wallet=ann", 0)), true, enforce.GlobalExhausted, 0)
}

func TestADryRunLeavesACustomerTheirPlan(t *testing.T) {
	w := newBudgetWorld(t)
	const ann = "api|user=ann##counter+plan"
	w.decide(1, d("plan=free|user=ann"))
	w.wantUsed(ann, 1)
	w.now += 3 * time.Second // so the dry run asks for a new hint
	w.look(d("plan=paid|user=ann"))
	w.book()
	if have := w.books.Usage(ann).Limit; have != quota.Whole(20) {
		t.Errorf("have the limit %v, want 20", have)
	}
}
