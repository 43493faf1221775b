package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

func TestARequestWithASpentBudgetIsOneStep(t *testing.T) {
	w := newBudgetWorld(t)
	w.want("all of it", false, w.decide(10, d("slots=a")))
	w.book()
	w.steps = 0
	w.want("the budget denies", true, w.decide(1, d("ip=1"), d("slots=a")))
	if w.steps != 1 || w.takes != 0 {
		t.Errorf("have %d steps and %d takes of rates alone, want 1 and 0", w.steps, w.takes)
	}
}

func TestALateChargeCountsOnceOrNotAtAll(t *testing.T) {
	w := newBudgetWorld(t)
	w.late = enforce.ErrOutOfTime
	w.wantStatus(w.decide(7, d("user=ann")), true, enforce.StoreDegraded, 0)
	w.late = nil
	w.wantUsed("api|user=ann", 0)

	w.late = enforce.ErrStoreDown
	w.want("the policy admits", false, w.decide(7, d("lax=a")))
	w.late = nil
	w.wantUsed("api|lax=a", 7)
}

func TestWhatWasAdmittedWithoutTheStoreCountsWhenItIsBack(t *testing.T) {
	w := newBudgetWorld(t)
	w.fail = enforce.ErrStoreDown
	w.want("the allowance", false, w.decide(100, d("user=ann")))
	w.fail = nil
	w.onAwait = nil
	w.want("the store does not have that yet", true, w.decide(100, d("user=ann")))
	w.wantUsed("api|user=ann", 100)
}

func TestWithoutTheStoreNoDenialIsPermanent(t *testing.T) {
	w := newBudgetWorld(t)
	w.amend(budget.Change{Key: "api|member=ann", Limit: new(quota.Whole(1000))})
	w.fail = enforce.ErrStoreDown
	w.want("the allowance", false, w.decide(1, d("member=ann")))
	for _, customer := range []string{"member=ann", "user=bob", "wallet=bob"} {
		if s := w.wantStatus(w.decide(2000, d(customer)), true, enforce.StoreDegraded, 0); s.Never || s.Retry != time.Second {
			t.Errorf("%s: have %+v", customer, s)
		}
	}
}
