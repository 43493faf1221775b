package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// newImportWorld returns a world in which Ann has used 990,000, has a balance of 5, and has named no plan.
func newImportWorld(t *testing.T, block string) *world {
	w := newWorld(t, 1, planRules(block, "free=10000 pro=1000000"), "eu")
	w.pass(quota.Second)
	c := Change{Key: annsCounter}
	c.Brought.Used = tokens(990_000)
	c.Brought.Balance = tokens(5)
	w.mustAmend(c)
	w.pass(2 * quota.Second)
	w.site("eu").cut = true
	return w
}

func TestABalanceHidesNoUsageFromALargerPlan(t *testing.T) {
	for _, storeDown := range []bool{false, true} {
		for plan, left := range map[string]int{"free": 5, "pro": 10_005} {
			t.Run(fmt.Sprint(plan, ", store down: ", storeDown), func(t *testing.T) {
				w := newImportWorld(t, ofCalls+", enforcement: local_first")
				admits := func(plan string, cost int) bool {
					a := w.check(cost, customer("plan="+plan+",user=ann")...)
					a.Fallback.LocalFirst = true
					return w.site("eu").take(a).Fits
				}
				admits("free", 6) // the agent's cache gets a verdict under the small plan
				w.site("eu").storeDown = storeDown
				if admits(plan, left+1) || !admits(plan, left) {
					t.Errorf("the region does not admit exactly %d", left)
				}
			})
		}
	}
}

func TestAStrictBudgetShowsWhatIsLeftUnderTheRequestsPlan(t *testing.T) {
	w := newImportWorld(t, ofCalls)
	for plan, want := range map[string]int{"free": 5, "pro": 10_005} {
		a := w.check(0, customer("plan="+plan+",user=ann")...)
		o := w.site("eu").take(a)
		if have := o.Terms.Total(a.Limit) - o.Used; have != tokens(want) {
			t.Errorf("%s: %v are left, want %d", plan, have, want)
		}
	}
}
