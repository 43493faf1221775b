package budget

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	annsCounter = quota.Key("shop|user=ann##counter+calls")
	ofCalls     = "algorithm: fixed_window, counter: calls"
)

// planRules returns a document with monthly plans, which are written like "free=100 pro=1000".
func planRules(block, plans string) string {
	var all []string
	for plan := range strings.FieldsSeq(plans) {
		name, n, _ := strings.Cut(plan, "=")
		if strings.Contains(name, "*") {
			name += ", share_threshold: true"
		}
		limit := fmt.Sprintf("{unit: month, requests_per_unit: %s, quota: {%s}}", n, block)
		all = append(all, fmt.Sprintf("{key: plan, value: %s, descriptors: [{key: user, rate_limit: %s}]}", name, limit))
	}
	return "{domain: shop, descriptors: [" + strings.Join(all, ", ") + "]}"
}

// newProWorld returns a world in which Ann has used 3,000 under the plan pro.
func newProWorld(t *testing.T, version quota.ClusterVersion, block, plans string) *world {
	w := newWorldAt(t, version, 1, planRules(block, plans), "eu", "us")
	w.pass(quota.Second)
	w.wantSpentUnderPro(3000, 3000)
	w.pass(quota.Second)
	return w
}

func (w *world) wantSpentUnderPro(asked, want int) {
	w.t.Helper()
	if have := w.site("eu").spend(asked, 500, customer("plan=pro,user=ann")...); have != want {
		w.t.Errorf("Ann spends %d, want %d", have, want)
	}
}

func (w *world) editPlans(block, plans string) {
	w.edit(planRules(block, plans))
	w.reload()
	finishEdit(w.t, w.books)
	w.reload()
}

func (w *world) limitAnnsPro(requests int64) {
	w.limits = []quota.KeyLimit{{Key: "shop|plan=pro|user=ann", Requests: requests, Per: 30 * day}}
	w.follow()
	w.reload()
}

func (w *world) wantPlan(lowest, highest int) {
	w.t.Helper()
	a := w.books.account(annsCounter)
	if shown := w.books.Usage(annsCounter).Limit; a.safePlan() != tokens(lowest) || shown != tokens(highest) {
		w.t.Errorf("Ann's plan has %v to %v, want %d to %d", a.safePlan(), shown, lowest, highest)
	}
}

func TestAnEditOfAPlanReachesItsCustomers(t *testing.T) {
	named := map[string]int{"one of two equals": 500, "and then the other": 200, "disabled": 0, "and enabled lower": 50}
	for name, c := range map[string]struct {
		plans []string
		// These are for an account that knows only the limit of its plan. named has them if the name says more.
		lowest, highest int
	}{
		"lowered":             {[]string{"pro=9000", "pro=3010"}, 3010, 3010},
		"raised":              {[]string{"pro=9000", "pro=20000"}, 20000, 20000},
		"raised and lowered":  {[]string{"pro=9000", "pro=20000", "pro=50"}, 50, 50},
		"another one lowered": {[]string{"pro=9000 team=8000", "pro=9000 team=50"}, 9000, 9000},
		"swapped":             {[]string{"pro=9000 team=500", "pro=500 team=9000"}, 500, 500},
		"one of two equals":   {[]string{"pro=9000 team=9000", "pro=500 team=9000"}, 500, 9000},
		"and then the other":  {[]string{"pro=9000 team=9000", "pro=9000 team=5000", "pro=200 team=5000"}, 200, 5000},
		"and rolled back":     {[]string{"pro=9000 team=9000", "pro=500 team=9000", "pro=9000 team=9000"}, 9000, 9000},
		"removed":             {[]string{"pro=9000", ""}, 100, 9000},
		"disabled":            {[]string{"pro=9000", "pro=0"}, 100, 9000},
		"and enabled lower":   {[]string{"pro=9000", "pro=0", "pro=50"}, 50, 100},
		"split off":           {[]string{"p*=9000", "p*=9000 pro=500"}, 500, 9000},
	} {
		for _, version := range []quota.ClusterVersion{quota.ServingVersion, quota.NewestVersion} {
			t.Run(fmt.Sprint(name, " at ", version), func(t *testing.T) {
				w := newProWorld(t, version, ofCalls, "free=100 "+c.plans[0])
				for _, plans := range c.plans[1:] {
					w.editPlans(ofCalls, "free=100 "+plans)
				}
				if limit, isExact := named[name]; isExact && version == quota.NewestVersion {
					c.lowest = limit
					c.highest = limit
				}
				w.wantPlan(c.lowest, c.highest)
				w.wantFitAfterOneRound(annsCounter, max(0, c.lowest-3000))
			})
		}
	}
}

func TestAPlanIsLoweredTogetherWithARename(t *testing.T) {
	for _, was := range []string{"algorithm: fixed_window", "algorithm: fixed_window, counter: old"} {
		w := newProWorld(t, quota.NewestVersion, was, "free=100 pro=9000")
		w.editPlans(ofCalls, "free=100 pro=3010")
		w.wantPlan(3010, 3010)
		w.pass(2 * quota.Second)
		w.wantSpentUnderPro(9000, 10)
	}
}

func TestALoweredBucketKeepsWhatHasRefilled(t *testing.T) {
	w := newProWorld(t, quota.NewestVersion, "counter: calls", "free=100 pro=9000")
	w.skip(5 * day)
	w.pass(2 * quota.Second)
	w.editPlans("counter: calls", "free=100 pro=2000")
	w.pass(quota.Second)
	w.wantSpentUnderPro(9000, 500)
}

func TestATemporaryLimitOfAPlanStartsAndEnds(t *testing.T) {
	w := newProWorld(t, quota.NewestVersion, ofCalls, "free=100 pro=9000")
	w.limitAnnsPro(3010)
	w.pass(quota.Second)
	w.wantSpentUnderPro(9000, 10)
	w.limitAnnsPro(1_000_000)
	w.pass(quota.Second)
	w.wantSpentUnderPro(5000, 5000)
	w.limits = nil
	w.follow()
	w.pass(quota.Second)
	w.wantSpentUnderPro(9000, 990)
}

func TestATemporaryLimitOfAPlanHoldsForANewCustomer(t *testing.T) {
	w := newWorld(t, 1, planRules(ofCalls, "free=10000 pro=90000"), "eu", "us")
	w.pass(quota.Second)
	w.limitAnnsPro(10)
	w.skip(hour)
	w.pass(3 * quota.Second)
	w.wantNoRounds()
	w.wantSpentUnderPro(9000, 10)
}

func TestALateEntryNeitherRestoresAnOldLimitNorCostsBalance(t *testing.T) {
	for _, c := range []struct {
		version quota.ClusterVersion
		other   string
		highest int
	}{
		{quota.ServingVersion, "free=100", 500}, {quota.ServingVersion, "team=9000", 9000},
		{quota.NewestVersion, "team=9000", 500},
	} {
		plans := c.other
		w := newProWorld(t, c.version, ofCalls, plans+" pro=9000")
		w.mustAmend(Change{Key: annsCounter, ID: "order", TopUp: tokens(7)})
		late := w.check(40, customer("plan=pro,user=ann")...)
		w.site("us").cut = true
		w.cfg.Adopted = map[string]uint64{"us": w.cfg.Version}
		w.editPlans(ofCalls, plans+" pro=500")
		w.skip(2 * keepFormerLimits)
		w.pass(2 * quota.Second)
		late.Made = began + w.now
		w.site("us").take(late)
		w.cfg.Adopted = nil
		w.books.Follow(w.cfg)
		w.pass(2 * quota.Second)
		w.site("us").cut = false
		w.pass(3 * quota.Second)

		w.wantPlan(500, c.highest)
		if u := w.books.Usage(annsCounter); u.Used != tokens(3040) || u.Customer.Balance != tokens(7) {
			t.Errorf("%s: %v are used, and the balance is %v", plans, u.Used, u.Customer.Balance)
		}
		w.skip(2 * keepFormerLimits)
		w.pass(2 * quota.Second)
		if kept := w.books.Snapshot().FormerLimits; len(kept) > 0 {
			t.Errorf("%s: the books still have %v", plans, kept)
		}
	}
}

func TestTheNextRequestEndsTheDoubtWhileAnotherRegionLags(t *testing.T) {
	w := newProWorld(t, quota.ServingVersion, ofCalls, "pro=9000 team=9000")
	w.cfg.Adopted = map[string]uint64{"us": w.cfg.Version}
	w.editPlans(ofCalls, "pro=9000 team=500")
	w.pass(3 * quota.Second)
	w.wantPlan(500, 9000)
	w.wantNoRounds()
	w.wantSpentUnderPro(1000, 1000)
	w.wantPlan(9000, 9000)
}

func TestTheDoubtEndsAlthoughTheLeadersClockIsAhead(t *testing.T) {
	w := newProWorld(t, quota.NewestVersion, ofCalls, "free=9000 pro=27000")
	w.ahead = 50 * quota.Second
	w.editPlans(ofCalls, "free=3000 pro=9000")
	w.pass(3 * quota.Second)
	w.wantSpentUnderPro(7000, 6000)
	w.wantPlan(9000, 9000)
}

func TestAnUpgradeFindsPlansThatWereLoweredBeforeIt(t *testing.T) {
	for from := quota.BudgetVersion; from < quota.StrictVersion; from++ {
		t.Run(fmt.Sprint(from), func(t *testing.T) {
			w := newProWorld(t, from, ofCalls, "free=100 pro=9000")
			w.editPlans(ofCalls, "free=100 pro=3010")
			w.wantPlan(9000, 9000)
			w.upgradeTo(quota.NewestVersion)
			w.pass(2 * quota.Second)
			w.wantPlan(100, 9000)
			w.wantSpentUnderPro(9000, 10)
		})
	}
}
