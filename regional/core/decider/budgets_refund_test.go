package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

func TestTheCallAfterASettlement(t *testing.T) {
	for name, tc := range map[string]struct {
		key  string
		hits uint32
		over bool
	}{
		"local-first, and it fits":     {key: "local=ann", hits: 980},
		"local-first, and it does not": {key: "local=ann", hits: 981, over: true},
		"strict, and it fits":          {key: "user=ann", hits: 980},
		"strict, and it does not":      {key: "user=ann", hits: 981, over: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorldOf(t, countedRules)
			reserved := w.wall()
			w.want("the estimate", false, w.decide(600, d(tc.key)))
			w.book()
			w.settleReserved(tc.key, reserved, 600, 20)
			if s := w.decide(tc.hits, d(tc.key)).Statuses[0]; s.Over != tc.over || s.Retry == time.Second {
				t.Errorf("have over %v with a retry after %v", s.Over, s.Retry)
			}
		})
	}
}

func TestARequestWaitsForARefundToABalance(t *testing.T) {
	for kind, topUp := range map[string]uint64{"credit": 2000, "localcredit": 2000, "local": 1000, "strict": 1000} {
		w := newAccountWorld(t, "costs: before")
		w.amend(budget.Change{Key: keyOfKind(kind), ID: "order", TopUp: quota.Whole(topUp)})
		settlement := w.reserve(1300, 0, d(kind+"=a"))
		w.book()
		if dec := w.decide(1800, d(kind+"=a")); !dec.Over {
			t.Errorf("%s: before the refund, have %+v", kind, dec)
		}
		w.mustAdmit(settlement)
		if dec := w.decide(2100, d(kind+"=a")); dec.Retry < topUpGuess {
			t.Errorf("%s: for more than the refund frees, have %+v", kind, dec)
		}
		if dec := w.decide(1800, d(kind+"=a")); dec.Over {
			t.Errorf("%s: after the refund, have %+v", kind, dec)
		}
	}
}

// Ann has used 900 of 1,000 and reserves 400, so her balance pays 300. The reversal claims these.
func TestAReversedTopUpKeepsItsRefund(t *testing.T) {
	for name, c := range map[string]struct {
		reversed, nextTopUp, actual uint64
		left                        uint32
	}{
		"all of the refund is claimed":     {reversed: 300, actual: 150},
		"a part of the top-up was left":    {reversed: 500, actual: 150},
		"the refund exceeds the claim":     {reversed: 500, actual: 40, left: 60},
		"she has topped up again":          {reversed: 500, nextTopUp: 200, actual: 150, left: 200},
		"and the refund exceeds the claim": {reversed: 500, nextTopUp: 200, actual: 40, left: 260},
	} {
		t.Run(name, func(t *testing.T) {
			w := newResilientWorld(t)
			w.amend(budget.Change{Key: "api|plan=ann", ID: "order", TopUp: quota.Whole(c.reversed)})
			w.decide(900, d("plan=ann"))
			reserved := w.wall()
			w.want("the reservation", false, w.decide(400, d("plan=ann")))
			w.book()
			w.now += time.Second
			w.amend(budget.Change{Key: "api|plan=ann", ID: "chargeback", TopUp: -quota.Whole(c.reversed)})
			if c.nextTopUp > 0 {
				w.amend(budget.Change{Key: "api|plan=ann", ID: "next order", TopUp: quota.Whole(c.nextTopUp)})
			}
			w.settleReserved("plan=ann", reserved, 400, c.actual)
			w.wantExactly(c.left, "plan=ann")
			w.wantUsed("api|plan=ann", 1000)
		})
	}
}

func TestNoRefundIsRecoveredWithoutItsReservation(t *testing.T) {
	w := newWorldOf(t, `domain: api
descriptors:
  - key: org
    rate_limits:
      - {name: plan, unit: month, requests_per_unit: 9000000, quota: {algorithm: sliding_window_log}}
      - {name: all, unit: month, quota: {meter: true}}
`)
	w.decide(50_000, d("org=a"))
	w.wantCounted("api|org=a#plan", 50_000)

	// Each call makes four copies, and reservations get none beyond 4,096.
	const protectedCalls = 1024
	early := w.reserve(400, 1, d("org=a"))
	alsoEarly := w.reserve(400, 1, d("org=a"))
	for range protectedCalls + 100 {
		w.now += time.Microsecond
		w.mustAdmit(w.reserve(400, 1, d("org=a")))
	}
	w.mustAdmit(early) // these refunds still get copies
	w.mustAdmit(alsoEarly)

	w.lines = allowance.Lines{}
	for range 5 {
		w.now += 2 * time.Second
		w.reporter.Nudge(usage.All)
		w.book()
	}
	w.wantCounted("api|org=a#plan", 50_000+protectedCalls+1)
	w.wantCounted("api|org=a#all", 50_000+protectedCalls+1)
}
