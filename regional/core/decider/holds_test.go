package decider

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

const holdKey = "api|org=a"

// newHoldWorld returns a world with a plan of 1,000 a month, which has further settings.
func newHoldWorld(t *testing.T, settings string) *budgetWorld {
	const rule = "{key: org, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, %s}}}"
	return newWorldOf(t, "{domain: api, descriptors: ["+fmt.Sprintf(rule, settings)+"]}")
}

func (w *budgetWorld) wantHeld(held, charged uint64) {
	w.t.Helper()
	w.reporter.Nudge(usage.All)
	w.book()
	u := w.books.Usage(holdKey)
	if u.Held != quota.Whole(held) || u.Period().Charged != quota.Whole(charged) {
		w.t.Errorf("%v are held and %v charged, want %d and %d", u.Held, u.Period().Charged, held, charged)
	}
}

func TestASettlementReleasesItsHoldAndChargesItsCostOnce(t *testing.T) {
	for _, settings := range []string{"enforcement: strict", "enforcement: local_first", "overage: true"} {
		for name, fault := range map[string]func(*budgetWorld){
			"healthy":         func(*budgetWorld) {},
			"store down":      func(w *budgetWorld) { w.fail = enforce.ErrStoreDown },
			"late answer":     func(w *budgetWorld) { w.late = enforce.ErrStoreDown },
			"unknown outcome": func(w *budgetWorld) { w.e.cfg.Store = forgetfulStore{w.e.cfg.Store} },
		} {
			for _, actual := range []uint64{0, 100, 5000} {
				t.Run(fmt.Sprint(settings, ", ", name, ", ", actual), func(t *testing.T) {
					w := newHoldWorld(t, settings)
					w.reserve(200, 0, d("org=a"))
					settlement := w.reserve(400, actual, d("org=a"))
					w.wantHeld(600, 0)
					fault(w)
					w.mustAdmit(settlement)
					w.fail = nil
					w.book()
					w.wantHeld(200, actual)
				})
			}
		}
	}
}

func TestALateSettlementReleasesNothing(t *testing.T) {
	w := newHoldWorld(t, "")
	w.e.cfg.HoldFor = 8 * time.Second
	settlement := w.reserve(400, 100, d("org=a"))
	w.now += 9 * time.Second
	w.mustAdmit(settlement)
	w.wantHeld(400, 100) // until the leader lets it expire
}

func TestAHoldLastsItsTimeByTheClockOfTheBooks(t *testing.T) {
	const holdFor = 8 * quota.Second
	for _, leaderLag := range []quota.Micros{0, -8 * quota.Second, -50 * quota.Second, 20 * quota.Second} {
		w := newHoldWorld(t, "")
		w.e.cfg.HoldFor = holdFor.Duration()
		w.leaderLag = leaderLag
		w.wantHeld(0, 0)
		later := max(w.wall(), w.wall()-leaderLag)
		settlement := w.reserve(400, 100, d("org=a"))
		if lasts := settlement.Accounts[0].Until - later; lasts < holdFor || lasts > holdFor+quota.Second {
			t.Errorf("the leader is %v behind: the hold lasts %v", leaderLag.Duration(), lasts.Duration())
		}
		w.wantHeld(400, 0)
		w.mustAdmit(settlement)
		w.wantHeld(0, 100)
	}
}

func TestTheFirstHoldOfAnIdleAgentLastsItsTimeByTheClockOfTheBooks(t *testing.T) {
	const holdFor = 8 * quota.Second
	for _, leaderLag := range []quota.Micros{0, -20 * quota.Second, 20 * quota.Second} {
		w := newHoldWorld(t, "")
		w.e.cfg.HoldFor = holdFor.Duration()
		w.leaderLag = leaderLag
		w.wantHeld(0, 0)
		w.now += time.Hour
		later := max(w.wall(), w.wall()-leaderLag)
		settlement := w.reserve(400, 100, d("org=a"))
		if lasts := settlement.Accounts[0].Until - later; lasts < holdFor || lasts > holdFor+quota.Second {
			t.Errorf("the leader is %v behind: the hold lasts %v", leaderLag.Duration(), lasts.Duration())
		}
	}
}

func TestASettlementByDescriptorsReleasesOnlyAfterAReservation(t *testing.T) {
	w := newHoldWorld(t, "")
	w.decide(500, d("org=a"))
	w.reserve(400, 0, d("org=a"))
	w.wantHeld(400, 500)

	settlement, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("org=a")}}, 400,
		100)
	w.mustAdmit(settlement)
	w.wantHeld(400, 200)
	settlement.AfterReserve = true
	w.mustAdmit(settlement)
	w.wantHeld(0, 300)
}

func TestTheResponseToASettlementHasWhatIsLeft(t *testing.T) {
	for _, isReported := range []bool{false, true} {
		w := newHoldWorld(t, "")
		settlement := w.reserve(400, 100, d("org=a"))
		if isReported {
			w.wantHeld(400, 0)
		}
		if have := w.mustAdmit(settlement).Statuses[0].Remaining; have != 900 {
			t.Errorf("reported %t: have %d remaining, want 900", isReported, have)
		}
	}
}

// Three calls reserve 900 of the 1,000 that a customer has, and each then costs 10 or its estimate.
func TestADenialThatOnlyHoldsCauseIsBrief(t *testing.T) {
	const monthly = "unit: month, quota: {algorithm: fixed_window, "
	for name, tc := range map[string]struct {
		limit string
		topUp uint64
	}{
		"a plan":               {limit: "requests_per_unit: 1000, " + monthly},
		"a plan and a balance": {limit: "requests_per_unit: 100, " + monthly, topUp: 900},
		"a prepaid balance":    {limit: "quota: {prepaid: true, ", topUp: 1000},
	} {
		for _, enforcement := range []string{"strict", "local_first"} {
			for _, isBooked := range []bool{false, true} {
				t.Run(fmt.Sprint(name, ", ", enforcement, ", booked ", isBooked), func(t *testing.T) {
					const doc = "{domain: api, descriptors: [{key: org, rate_limit: {%s enforcement: %s}}}]}"
					w := newWorldOf(t, fmt.Sprintf(doc, tc.limit, enforcement))
					if tc.topUp > 0 {
						w.amend(budget.Change{Key: holdKey, ID: "order", TopUp: quota.Whole(tc.topUp)})
					}
					w.checkDenialsByHolds(isBooked)
				})
			}
		}
	}
}

func (w *budgetWorld) checkDenialsByHolds(isBooked bool) {
	var settlements []enforce.Request
	for _, actual := range []uint64{10, 300, 300} {
		settlements = append(settlements, w.reserve(300, actual, d("org=a")))
	}
	wantHeld := func(hits uint32, want bool) {
		w.t.Helper()
		if isBooked {
			w.book()
		}
		s := w.decide(hits, d("org=a")).Statuses[0]
		isBrief := s.Retry == time.Second && !s.Never && !s.TooLarge
		if !s.Over || (s.Reason == enforce.QuotaHeld) != want || isBrief != want {
			w.t.Errorf("a cost of %d: have %+v", hits, s)
		}
	}
	wantHeld(300, true)
	wantHeld(1000, true)
	wantHeld(1001, false)
	w.mustAdmit(settlements[1])
	wantHeld(700, true)
	wantHeld(701, false)
	w.mustAdmit(settlements[2])
	w.mustAdmit(settlements[0])
	wantHeld(391, false)
	w.want("what is left", false, w.decide(390, d("org=a")))
}

func TestAStrictBudgetAdmitsTheCallRightAfterASettlement(t *testing.T) {
	w := newHoldWorld(t, "enforcement: strict")
	for range 4 {
		settlement := w.reserve(240, 240, d("org=a"))
		w.book()
		w.mustAdmit(settlement)
	}
	w.wantHeld(0, 960)
}

// The batch that takes the request's want to the leader was sealed before the settlement, by another agent. That agent
// then has the release booked, so this one does not see the hint that would end its refusal. The leader
// has changed meanwhile, so the request must ask for its allowance again.
func TestARefusalDoesNotOutlastTheReleaseThatItHasMissed(t *testing.T) {
	w := newHoldWorld(t, "enforcement: strict")
	settlement := w.reserve(900, 100, d("org=a"))
	w.book()
	w.lines.Seal(usage.All, usage.All, 77)
	w.mustAdmit(settlement)
	own := w.reporter
	other := allowance.NewReporter(own.Config)
	w.onAwait = func(quota.Key) error {
		for _, reporter := range []*allowance.Reporter{own, other} {
			w.reporter = reporter
			w.reporter.Nudge(usage.All)
			w.round()
			w.planner = budget.NewPlanner()
		}
		w.reporter = own
		w.onAwait = func(quota.Key) error { w.book(); return nil }
		return nil
	}
	w.want("the next call", false, w.decide(900, d("org=a")))
}

func TestOverageIsServedButLiftsNoRateLimit(t *testing.T) {
	w := newWorldOf(t, `domain: api
descriptors:
  - key: org
    rate_limits:
      - {name: plan, unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, overage: true}}
      - {name: fast, unit: minute, requests_per_unit: 30, quota: {enforcement: per_region}}
`)
	w.want("beyond the plan", false, w.decide(25, d("org=a")))
	w.want("beyond the rate limit", true, w.decide(25, d("org=a")))
	w.wantCounted("api|org=a#plan", 25)
	if have := w.books.Usage("api|org=a#plan").Period().TotalOverage().Tokens; have != quota.Whole(15) {
		t.Errorf("have an overage of %v, want 15", have)
	}
}
