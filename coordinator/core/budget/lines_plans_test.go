package budget

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// prepaidWorld returns a world with the plans free (1,000) and pro (50,000), in which ann has a balance of 5,000.
func prepaidWorld(t *testing.T, settings string) (*world, *site) {
	w := newWorld(t, 1, twoPlans("a", settings, settings), "eu")
	w.pass(quota.Second)
	if err := w.amend(Change{Key: w.askUnder("pro", 0).Key, ID: "order", TopUp: tokens(5000)}); err != nil {
		t.Fatal(err)
	}
	w.site("eu").spend(100, 100, customer("plan=pro,user=ann")...)
	w.pass(2 * quota.Second)
	return w, w.site("eu")
}

func (w *world) askUnder(plan string, cost int) usage.Check {
	return w.check(cost, customer("plan="+plan+",user=ann")...)
}

func TestADowngradeChargesNoEarlierUsageToTheBalance(t *testing.T) {
	inMemory := func(s *site, a usage.Check) allowance.Outcome {
		a.Need = 0
		return s.reporter.TakeInMemory(s.w.now, []usage.Check{a}, true)[0]
	}
	loseData := func(s *site) { s.lines = new(allowance.Lines) }
	for name, path := range map[string]struct {
		settings string
		decide   func(*site, usage.Check) allowance.Outcome
		then     func(*site)
	}{
		"strict":           {"counter: c", (*site).decide, func(*site) {}},
		"local-first":      {localPlans, (*site).decide, func(*site) {}},
		"recovered copies": {localPlans, (*site).decide, loseData},
		"flushed":          {localPlans, inMemory, func(*site) {}},
		"recovered flush": {localPlans, inMemory, func(s *site) {
			_ = s.reporter.SaveToStore(t.Context(), s.w.now)
			loseData(s)
		}},
		"handed over": {localPlans, inMemory, func(s *site) {
			s.storeDown = true
			s.restartAgent()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w, eu := prepaidWorld(t, path.settings)
			large := w.askUnder("pro", 3000)
			large.Purpose = usage.Reservation
			refund := w.askUnder("pro", -500)
			refund.Purpose = usage.Adjustment
			w.pass(step)
			small := w.askUnder("free", 7)
			small.Purpose = usage.Reservation
			for _, a := range []usage.Check{large, small, refund} {
				if o := path.decide(eu, a); !o.Fits {
					t.Fatalf("%v is denied: %+v", a.Cost, o)
				}
			}
			path.then(eu)
			w.pass(6 * quota.Second)
			a := w.books.account(small.Key)
			if a.period.Charged != tokens(2607) || a.period.Paid != 0 || a.chosen != small.Chosen {
				t.Errorf("have %+v under the plan %v, want 2607 charged and nothing paid under free", a.period, a.chosen)
			}
		})
	}
}

func TestAnEntryIsSplitByPlan(t *testing.T) {
	type used struct{ plan, net quota.Tokens }
	for name, tc := range map[string]struct{ added, want []used }{
		"an upgrade":        {[]used{{10, 1}, {20, 2}}, []used{{20, 3}}},
		"two downgrades":    {[]used{{30, 1}, {20, 2}, {10, 4}, {10, 4}}, []used{{30, 1}, {20, 2}, {10, 8}}},
		"back and forth":    {[]used{{20, 1}, {10, 2}, {20, 4}, {10, 8}}, []used{{20, 7}, {10, 8}}},
		"a whole refund":    {[]used{{20, 5}, {10, 2}, {20, -5}}, []used{{10, 2}}},
		"a misnamed refund": {[]used{{20, 5}, {10, 2}, {10, -4}}, []used{{20, 3}, {10, 0}}},
		"too many plans": {
			[]used{{50, 1}, {40, 1}, {30, 1}, {20, 1}, {10, 1}}, []used{{50, 1}, {40, 1}, {30, 2}, {10, 1}},
		},
	} {
		var es allowance.Entries
		for _, u := range tc.added {
			a := usage.Check{Key: "ann", Chosen: u.plan, Made: 1}
			es.Add(0, a.Entry(u.net), 0)
		}
		var have []used
		for _, e := range es.List() {
			have = append(have, used{e.Chosen, e.Net})
		}
		if !slices.Equal(have, tc.want) || es.Slots != len(tc.want) {
			t.Errorf("%s: have %v in %d slots, want %v", name, have, es.Slots, tc.want)
		}
		if sums := summed(es.List()); len(sums) != 1 || sums[0].Chosen != es.ByKey["ann"].Chosen {
			t.Errorf("%s: the planner sees %v", name, sums)
		}
	}
}
