package decider

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

const resilientRules = localFullRules + `
  - key: plan
    rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
  - key: tiny
    rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window, enforcement: local_first}}
  - key: member
    rate_limit: {unit: day, requests_per_unit: 0, quota: {algorithm: fixed_window, enforcement: local_first}}
  - key: closed
    rate_limit:
      unit: day
      requests_per_unit: 1000
      quota: {algorithm: fixed_window, enforcement: local_first, on_store_failure: deny}
  - {key: wallet, rate_limit: {quota: {prepaid: true, enforcement: local_first}}}
  - {key: exact, rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window}}}
  - {key: trial, shadow_mode: true, rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window}}}
`

// newResilientWorld returns a world in which requests get no rounds while they wait, as without a leader.
func newResilientWorld(t *testing.T) *budgetWorld {
	w := newWorldOf(t, resilientRules)
	w.book()
	w.onAwait = nil
	return w
}

// inquire has the leader answer the reporter's inquiry.
func (w *budgetWorld) inquire() {
	now := quota.MicrosOf(w.now)
	in := w.reporter.BeginInquiry()
	resp := w.planner.Answer(now, w.books, "eu", &in.Request)
	w.reporter.EndInquiry(now, in, &resp)
}

// wantExactly checks that a request for so much passes, and then none.
func (w *budgetWorld) wantExactly(hits uint32, entries string) {
	w.t.Helper()
	if hits > 0 {
		w.want("all of "+entries, false, w.decide(hits, d(entries)))
	}
	w.want("one more of "+entries, true, w.decide(1, d(entries)))
}

// slowStore executes each take, but gives up on it before its caller's deadline.
type slowStore struct {
	enforce.Store
	unanswered time.Duration
}

func (s slowStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	late := enforce.TakeResult{Unanswered: s.unanswered}
	if res, _ := s.Store.Take(ctx, t); res.Admitted && len(t.Budgets) > 0 {
		late.Strays = []allowance.Stray{allowance.Charge(t.Budgets, res.Budgets)}
	}
	return late, enforce.ErrOutOfTime
}

func TestAPlanSurvivesItsStoreWithoutALeader(t *testing.T) {
	for name, fault := range map[string]func(*budgetWorld){
		"down":  func(w *budgetWorld) { w.fail = enforce.ErrStoreDown },
		"slow":  func(w *budgetWorld) { w.e.cfg.Store = slowStore{w.e.cfg.Store, enforce.OutageAfter} },
		"empty": func(w *budgetWorld) { w.lines = allowance.Lines{} },
	} {
		t.Run(name, func(t *testing.T) {
			w := newResilientWorld(t)
			w.amend(budget.Change{Key: "api|wallet=ann", ID: "order-1", TopUp: quota.Whole(50)})
			w.decide(300, d("plan=ann"))
			w.decide(1000, d("plan=spent"))
			w.decide(20, d("wallet=ann"))
			w.book()
			fault(w)
			for entries, hits := range map[string]uint32{
				"plan=ann": 700, "plan=spent": 0, "wallet=ann": 30,
				"plan=new": 100, "tiny=new": 1, "wallet=new": 0, "member=new": 0, "closed=new": 0, "exact=new": 0,
			} {
				w.wantExactly(hits, entries)
			}
			w.fail = nil
			w.wantUsed("api|plan=ann", 1000)
			w.wantUsed("api|plan=new", 100)
		})
	}
}

func TestARememberedPlanResetsWithItsPeriod(t *testing.T) {
	w := newResilientWorld(t)
	w.decide(1000, d("plan=ann"))
	w.book()
	w.fail = enforce.ErrStoreDown
	w.now += 24 * time.Hour
	w.wantExactly(1000, "plan=ann")
}

func TestAnEmptyStoreStillDecidesTheRatesBesideAPlan(t *testing.T) {
	w := newResilientWorld(t)
	w.lines = allowance.Lines{}
	w.want("both have headroom", false, w.decide(10, d("plan=ann"), d("bucket=ann")))
	w.want("the rate is spent", true, w.decide(1, d("plan=ann"), d("bucket=ann")))
	w.want("the plan has too little", true, w.decide(1, d("plan=ann", 91), d("bucket=bob")))
	w.wantPassing("so its rate was not charged", 10, "bucket=bob")
	w.wantUsed("api|plan=ann", 10)
}

func TestWhatIsServedBeforeTheFirstRoundIsBilled(t *testing.T) {
	w := newResilientWorld(t)
	w.lines = allowance.Lines{}
	w.want("shadow mode", false, w.decide(7, d("trial=ann")))
	w.settleReserved("exact=ann", 0, 0, 9)
	w.wantUsed("api|trial=ann", 7)
	w.wantUsed("api|exact=ann", 9)
}

func TestAStrictBudgetGoesOnFromItsUnreportedUsage(t *testing.T) {
	w := newResilientWorld(t)
	w.decide(10, d("exact=reported"))
	w.book()
	w.decide(90, d("exact=ann"))
	w.e.cfg.Store = slowStore{w.e.cfg.Store, enforce.OutageAfter}
	w.wantExactly(0, "exact=first")
	w.inquire()
	w.wantExactly(10, "exact=ann")
	w.wantExactly(100, "exact=bob")
	w.want("what is booked leaves the allowance", false, w.decide(95, d("exact=reported")))
}

func TestOnlyLocalFirstLimitsWithHeadroomTimeOut(t *testing.T) {
	w := newResilientWorld(t)
	w.amend(budget.Change{Key: "api|wallet=ann", ID: "order-1", TopUp: quota.Whole(50)})
	w.decide(1, d("wallet=ann"))
	w.wantExactly(1000, "plan=spent")
	w.wantExactly(10, "bucket=spent")
	w.e.cfg.Store = slowStore{Store: w.e.cfg.Store}
	for entries, want := range map[string]bool{
		"plan=bob": true, "bucket=bob": true,
		"plan=spent": false, "bucket=spent": false, "wallet=ann": false, "member=bob": false, "closed=bob": false,
		"exact=bob": false, "user=bob": false,
	} {
		if dec := w.decide(1, d("plan=ann"), d(entries)); !dec.Over || dec.TimedOut != want {
			t.Errorf("beside %s: have over %v and timed out %v, want true and %v", entries, dec.Over, dec.TimedOut, want)
		}
	}
	w.wantUsed("api|plan=ann", 0)
}

func TestAnUnknownKeyTimesOutOnlyWhileItsHintMayCome(t *testing.T) {
	w := newResilientWorld(t)
	w.e.cfg.Store = slowStore{w.e.cfg.Store, enforce.OutageAfter}
	for _, want := range []bool{true, false} {
		if dec := w.decide(500, d("plan=ann")); !dec.Over || dec.TimedOut != want {
			t.Errorf("have over %v and timed out %v, want true and %v", dec.Over, dec.TimedOut, want)
		}
		w.now += time.Second
	}
	w.inquire()
	w.wantExactly(1000, "plan=ann")
}

func TestAKeyThatWasJustDeniedGetsNoFreshBurst(t *testing.T) {
	for key, regained := range map[string]int{"bucket": 2, "fixed": 0, "sliding": 0} {
		w := newResilientWorld(t)
		w.now += time.Hour
		w.read()
		w.wantPassing("with the store", 10, key+"=spent")
		w.wantPassing("with the store", 10, key+"=refunded")
		refund := d(key+"=refunded", 10)
		refund.Refund = true
		w.decide(1, refund)
		w.fail = enforce.ErrStoreDown
		w.wantPassing("without it", 0, key+"=spent")
		w.wantPassing("without it", 10, key+"=refunded")
		w.now += 13 * time.Second
		w.wantPassing("later", regained, key+"=spent")
		w.now += time.Hour
		w.wantPassing("much later", 10, key+"=spent")
	}
}
