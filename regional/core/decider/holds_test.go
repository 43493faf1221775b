package decider

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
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
