package budget

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check/bookkeeper"
)

// stay is a time that Ann spends on one of soldPlans.
type stay struct {
	plan          string
	cost          int
	isInFirstHour bool
}

// stays plays them in one running period. Their entries wait to be reported.
type stays struct{ *history }

func newStays(t *testing.T, cluster quota.ClusterVersion) *stays {
	h := &history{world: newShop(t, cluster, soldPlanRules()), limits: map[int64]bool{}}
	h.postChanges(Change{Key: annsCounter, Limit: new(usage.None)})
	h.close()
	return &stays{h}
}

func soldPlan(name string) bookkeeper.Plan {
	return soldPlans[slices.IndexFunc(soldPlans, func(p bookkeeper.Plan) bool { return p.Name == name })]
}

func (s *stays) play(all ...stay) {
	for _, next := range all {
		s.now += quota.Second
		if !next.isInFirstHour {
			s.now += firstHour
		}
		s.post(Command{Now: began + s.now})
		s.plan = soldPlan(next.plan)
		s.call(next.cost)
	}
}

func (s *stays) reportInOrder() {
	for _, e := range s.unreported {
		s.bookEntry(e)
	}
	s.unreported = nil
}

// end reports what is left in random order, closes the period, and returns its line and the book-keeper's.
func (s *stays) end() (have, want bookkeeper.Line) {
	s.close()
	return s.have[len(s.have)-1], s.want[len(s.want)-1]
}

func TestThePlanOfAPeriod(t *testing.T) {
	for name, tc := range map[string]struct {
		stays   []stay
		plan    string
		overage int64
	}{
		"a downgrade in the first hour":     {[]stay{{"pro", 40, true}, {"free", 0, true}}, "free", 0},
		"overage in the first hour":         {[]stay{{"payg", 500, true}, {"free", 0, true}}, "payg", 500},
		"a first hour under two plans":      {[]stay{{"free", 9, true}, {"pro", 35, true}, {"free", 0, true}}, "pro", 4},
		"equal plans":                       {[]stay{{"pro", 5, false}, {"team", 50, false}}, "team", 15},
		"equal plans, the other way":        {[]stay{{"team", 5, false}, {"pro", 50, false}}, "pro", 15},
		"an upgrade to a plan that denies":  {[]stay{{"pro", 60, false}, {"business", 20, false}}, "business", 0},
		"an upgrade that covers too little": {[]stay{{"pro", 95, false}, {"business", 0, false}}, "pro", 55},
		"from a plan that denies":           {[]stay{{"free", 8, false}, {"payg", 5, false}}, "payg", 5},
	} {
		s := newStays(t, quota.NewestVersion)
		s.play(tc.stays...)
		if have, _ := s.end(); have.Plan != tc.plan || have.Overage != tc.overage {
			t.Errorf("%s: have %+v, want %s with an overage of %d", name, have, tc.plan, tc.overage)
		}
	}
}

func TestAPeriodThatSpansTheUpgradeKeepsItsPlan(t *testing.T) {
	for cost, want := range map[int]string{60: "business", 95: "pro"} {
		s := newStays(t, quota.DefaultsVersion)
		s.play(stay{"pro", cost, false})
		s.reportInOrder()
		s.upgradeTo(quota.NewestVersion)
		s.play(stay{"business", 1, false})
		if have, _ := s.end(); have.Plan != want {
			t.Errorf("after %d under Pro: have %+v, want %s", cost, have, want)
		}
	}
}

// Ann has Pro on January 20 under version 15, and PAYG from the 25th under version 16. She has no charges yet, so her
// new billing date moves the start of the period.
func TestAPlanFromBeforeTheUpgradeCountsInAPeriodThatMoves(t *testing.T) {
	for date, want := range map[int]string{17: "pro", 22: "payg"} {
		s := &stays{&history{world: newShop(t, quota.DefaultsVersion, soldPlanRules()), limits: map[int64]bool{}}}
		s.postChanges(Change{Key: annsCounter, Limit: new(usage.None)})
		s.now += 8 * day
		s.play(stay{"pro", 0, false})
		s.reportInOrder()
		s.upgradeTo(quota.NewestVersion)
		s.now += 5 * day
		s.play(stay{"payg", 0, false})
		s.reportInOrder()
		s.setDate(annsCounter, rules.DateOf(time.Date(2027, 1, date, 0, 0, 0, 0, time.UTC)))
		s.play(stay{"payg", 30, false})
		if start := utc(s.books.Usage(annsCounter).Window.Start); start.Day() != date {
			t.Fatalf("the period starts at %v, want day %d", start, date)
		}
		if have, _ := s.end(); have.Plan != want {
			t.Errorf("from day %d: have %+v, want %s", date, have, want)
		}
	}
}

// sequencesOf returns all sequences of n plans.
func sequencesOf(n int) (all [][]string) {
	if n == 0 {
		return [][]string{nil}
	}
	for _, before := range sequencesOf(n - 1) {
		for _, p := range soldPlans {
			all = append(all, append(slices.Clone(before), p.Name))
		}
	}
	return all
}

// Each sequence has random costs, ends its first hour at a random place, and is reported in random order.
func TestEverySequenceOfPlansHasTheBookKeepersLine(t *testing.T) {
	r := rand.New(rand.NewPCG(uint64(*worlds), 3))
	const periodsPerCustomer = 25
	var s *stays
	for n, plans := range slices.Concat(sequencesOf(1), sequencesOf(2), sequencesOf(3), sequencesOf(4)) {
		if n%periodsPerCustomer == 0 {
			s = newStays(t, quota.NewestVersion)
			s.rand = r
		}
		early := r.IntN(len(plans) + 1)
		var all []stay
		for i, plan := range plans {
			all = append(all, stay{plan, []int{0, 3, 9, 35, 60, 120}[r.IntN(6)], i < early})
		}
		s.play(all...)
		have, want := s.end()
		if have != want {
			t.Fatalf("%v:\nhave %+v\nwant %+v", all, have, want)
		}
		if err := hidesOverage(all, soldPlan(have.Plan)); err != nil {
			t.Fatalf("%v: %v", all, err)
		}
	}
}

// hidesOverage returns an error if usage beyond a plan with overage is stated under a plan that does not include it.
func hidesOverage(all []stay, stated bookkeeper.Plan) error {
	used := map[bookkeeper.Plan]int64{}
	for _, s := range all {
		used[soldPlan(s.plan)] += int64(s.cost)
	}
	for plan, cost := range used {
		if plan.ServesOverage && cost > plan.Limit && !stated.ServesOverage && cost > stated.Limit {
			return fmt.Errorf("%d under %s are stated under %s", cost, plan.Name, stated.Name)
		}
	}
	return nil
}
