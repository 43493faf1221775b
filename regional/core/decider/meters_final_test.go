package decider

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

const finalRules = `domain: api
descriptors:
  - key: org
    rate_limits:
      - {name: plan, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window, enforcement: local_first}}
      - {name: billed, unit: month, quota: {meter: true, counts: final}}
  - {key: model, rate_limit: {unit: month, quota: {meter: true, counts: final, hits_per_request: 10}}}
`

// reserve admits an estimate, and returns the request that settles it.
func (w *budgetWorld) reserve(estimate uint32, actual uint64, ds ...enforce.Descriptor) enforce.Request {
	w.t.Helper()
	dec := w.mustAdmit(enforce.Request{Domain: "api", Descriptors: ds, Hits: estimate, Reserves: true})
	settlement, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: ds}, uint64(estimate), actual)
	settlement.Reserved = dec.Charges.At
	settlement.Accounts = dec.Charges.Accounts
	return settlement
}

func (w *budgetWorld) mustAdmit(req enforce.Request) enforce.Decision {
	w.t.Helper()
	dec, err := w.e.Decide(w.t.Context(), w.now, req)
	if err != nil || dec.Over {
		w.t.Fatalf("have %+v, %v", dec, err)
	}
	return dec
}

// forgetfulStore executes calls, answers too late, and cannot say afterwards what they have charged.
type forgetfulStore struct{ enforce.Store }

func (s forgetfulStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	_, _ = s.Store.Take(ctx, t)
	unknown := func(context.Context) ([]quota.Tokens, error) { return nil, allowance.ErrUnknown }
	return enforce.TakeResult{Strays: []allowance.Stray{{Checks: slices.Clone(t.Budgets), Charged: unknown}}},
		enforce.ErrStoreDown
}

func TestAFinalMeterCountsTheActualCostOnce(t *testing.T) {
	for name, fault := range map[string]func(*budgetWorld){
		"healthy":         func(*budgetWorld) {},
		"store down":      func(w *budgetWorld) { w.fail = enforce.ErrStoreDown },
		"late answer":     func(w *budgetWorld) { w.late = enforce.ErrStoreDown },
		"unknown outcome": func(w *budgetWorld) { w.e.cfg.Store = forgetfulStore{w.e.cfg.Store} },
	} {
		for _, actual := range []int64{0, 100, 400, 900} {
			t.Run(fmt.Sprint(name, " ", actual), func(t *testing.T) {
				w := newWorldOf(t, finalRules)
				w.decide(7, d("org=a"))
				w.now += time.Second
				settlement := w.reserve(400, uint64(actual), d("org=a"), d("model=m"), d("model=m"))
				w.wantCounted("api|org=a#plan", 7)
				w.wantCounted("api|org=a#billed", 7)
				w.wantCounted("api|model=m", 0)

				fault(w)
				w.mustAdmit(settlement)
				w.fail = nil
				w.book()
				w.wantCounted("api|org=a#plan", 7+actual)
				w.wantCounted("api|org=a#billed", 7+actual)
				w.wantCounted("api|model=m", 2*actual/10)
			})
		}
	}
}

// timedOutStore gives no answer to a call, which it may execute. outcome is what it says when it is asked about that.
type timedOutStore struct {
	enforce.Store
	executes bool
	outcome  error
}

func (s timedOutStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if s.executes {
		_, _ = s.Store.Take(ctx, t)
	}
	charged := func(context.Context) ([]quota.Tokens, error) { return nil, s.outcome }
	return enforce.TakeResult{Strays: []allowance.Stray{{Checks: slices.Clone(t.Budgets), Charged: charged}}},
		enforce.ErrStoreDown
}

// The agent can be killed after any round, so the meter must never be too high, not even until a refund follows.
func TestAFinalCostWithoutAnAnswerIsNeverBookedTwice(t *testing.T) {
	for name, store := range map[string]timedOutStore{
		"it ran, and its answer is pending":   {executes: true, outcome: allowance.ErrPending},
		"it ran, and the store has forgotten": {executes: true, outcome: allowance.ErrUnknown},
		"it never ran":                        {},
		"it never ran, and nobody knows":      {outcome: allowance.ErrUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorldOf(t, finalRules)
			settlement := w.reserve(400, 100, d("org=a"))
			store.Store = w.e.cfg.Store
			w.e.cfg.Store = store
			w.mustAdmit(settlement)
			for range 4 {
				w.reporter.Nudge(usage.All)
				w.book()
				if have := w.books.Usage("api|org=a#billed").Used; have > quota.Whole(100) {
					t.Fatalf("the meter has %v, and the call has cost 100", have)
				}
			}
			w.wantCounted("api|org=a#billed", 100)
		})
	}
}

// editedStore calls edit before each reply.
type editedStore struct {
	enforce.Store
	edit func()
}

func (s editedStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	defer s.edit()
	return s.Store.Take(ctx, t)
}

func TestAnEditDuringAnUnansweredSettlementBillsNothingTwice(t *testing.T) {
	for name, edited := range map[string]string{
		"the budget gets another key": strings.Replace(finalRules, "name: plan", "name: other", 1),
		"the meter gets another key":  strings.Replace(finalRules, "name: billed", "name: other", 1),
		"the meter counts estimates":  strings.ReplaceAll(finalRules, ", counts: final", ""),
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorldOf(t, finalRules)
			settlement := w.reserve(400, 100, d("org=a"))
			settlement.Accounts = nil
			settlement.AfterReserve = true
			w.version = w.e.Adoption().Version
			w.e.cfg.Store = editedStore{w.e.cfg.Store, sync.OnceFunc(func() { w.adopt(edited) })}
			w.late = enforce.ErrStoreDown
			w.mustAdmit(settlement)
			w.book()
			w.wantCounted("api|org=a#plan", 100)
			w.wantCounted("api|org=a#billed", 100)
			if have := w.books.Usage("api|org=a#other").Period().Charged; have != 0 {
				t.Errorf("the new key is charged %v too", have)
			}
			if have := w.books.Usage("api|org=a#plan").Held; have != 0 {
				t.Errorf("%v are still held", have)
			}
		})
	}
}

func TestAnEditOfCountsBeforeTheSettlementBillsNothingTwice(t *testing.T) {
	plain := strings.ReplaceAll(finalRules, ", counts: final", "")
	for _, edit := range [][2]string{{plain, finalRules}, {finalRules, plain}, {finalRules, "domain: api"}} {
		w := newWorldOf(t, edit[0])
		settlement := w.reserve(400, 100, d("org=a"))
		w.version = w.e.Adoption().Version
		w.adopt(edit[1])
		w.mustAdmit(settlement)
		w.wantCounted("api|org=a#billed", 100)
	}
}
