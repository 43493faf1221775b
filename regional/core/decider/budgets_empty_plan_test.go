package decider

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// emptyPlanRules continue countedRules. Each counter has a plan of 0 beside one that gives it default allowances.
const emptyPlanRules = `
  - {key: pack, value: none, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 0,
      quota: {counter: pack, algorithm: fixed_window, notify_at: [100%]}}}]}
  - {key: pack, value: large, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 9000,
      quota: {counter: pack, algorithm: fixed_window, notify_at: [100%]}}}]}
  - {key: tier, value: none, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 0,
      quota: {counter: tier, algorithm: fixed_window, notify_at: [100%], enforcement: local_first}}}]}
  - {key: tier, value: large, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 9000,
      quota: {counter: tier, algorithm: fixed_window, notify_at: [100%], enforcement: local_first}}}]}
`

// withEmptyPlans runs a test under a strict and under a local-first counter. none and large are Ann's descriptors.
func withEmptyPlans(t *testing.T, test func(w *budgetWorld, ann quota.Key, none, large enforce.Descriptor)) {
	for _, counter := range []string{"pack", "tier"} {
		t.Run(counter, func(t *testing.T) {
			under := func(plan string) enforce.Descriptor { return d(fmt.Sprintf("%s=%s|user=ann", counter, plan)) }
			test(newBudgetWorld(t), quota.Key("api|user=ann##counter+"+counter), under("none"), under("large"))
		})
	}
}

func TestAPlanOfZeroServesABalanceAndACustomLimit(t *testing.T) {
	withEmptyPlans(t, func(w *budgetWorld, ann quota.Key, none, _ enforce.Descriptor) {
		w.amend(budget.Change{Key: ann, ID: "trial", TopUp: quota.Whole(100)})
		w.wantStatus(w.decide(70, none), false, enforce.WithinLease, 30)
		w.wantStatus(w.decide(31, none), true, enforce.GlobalExhausted, 30)
		w.wantStatus(w.decide(30, none), false, enforce.WithinLease, 0)
		w.book()
		w.wantStatus(w.decide(1, none), true, enforce.ZeroLimit, 0)
		if p := w.books.Usage(ann).Period(); p.Paid != quota.Whole(100) || p.Charged != p.Paid || p.Plan != "none" {
			w.t.Errorf("have %+v", p)
		}

		w.amend(budget.Change{Key: ann, Limit: new(quota.Whole(500))})
		if dec := w.decide(400, none); dec.Over {
			w.t.Errorf("under a custom limit: have %+v", dec)
		}
	})
}

func TestAPlanOfZeroGetsNoAllowanceOfAnotherPlan(t *testing.T) {
	withEmptyPlans(t, func(w *budgetWorld, ann quota.Key, none, large enforce.Descriptor) {
		if dec := w.look(none); !dec.Over {
			w.t.Errorf("a dry run: have %+v", dec)
		}
		w.wantStatus(w.decide(1, none), true, enforce.ZeroLimit, 0)

		w.wantStatus(w.decide(10, large), false, enforce.WithinLease, 8990)
		w.wantUsed(ann, 10)
		w.wantStatus(w.decide(1, none), true, enforce.ZeroLimit, 0)
	})
}

func TestAPlanOfZeroDeniesWithoutTheStore(t *testing.T) {
	withEmptyPlans(t, func(w *budgetWorld, _ quota.Key, none, _ enforce.Descriptor) {
		w.fail = errors.New("the store is down")
		for range 2 {
			if dec := w.decide(1, none); !dec.Over {
				w.t.Errorf("have %+v", dec)
			}
		}
	})
}

func TestARefusalUnderAPlanOfZeroIsAnEvent(t *testing.T) {
	withEmptyPlans(t, func(w *budgetWorld, ann quota.Key, none, _ enforce.Descriptor) {
		for range 3 {
			w.decide(5, none)
			w.book()
		}
		events := slices.Collect(w.books.Events().Since(0))
		if len(events) != 1 || events[0].Key != ann || events[0].Needed != quota.Whole(5) {
			w.t.Errorf("have %+v", events)
		}
	})
}
