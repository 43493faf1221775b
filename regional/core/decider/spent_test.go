package decider

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
)

const accountRules = `
domain: api
dialect: envoyproxy
descriptors:
  - {key: calls, rate_limit: {unit: hour, requests_per_unit: 3, quota: {enforcement: per_region}}}
  - {key: rate, rate_limit: {unit: hour, requests_per_unit: 1000, quota: {enforcement: per_region}}}
  - {key: closed, rate_limit: {unit: hour, requests_per_unit: 0}}
  - {key: strict, rate_limit: {unit: month, requests_per_unit: 1000}}
  - {key: local, rate_limit: {unit: month, requests_per_unit: 1000, quota: {enforcement: local_first}}}
  - {key: open, rate_limit: {unit: month, requests_per_unit: 1000, quota: {on_store_failure: allow}}}
  - {key: bucket, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: token_bucket}}}
  - {key: sliding, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: sliding_window_log}}}
  - {key: soft, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 1000}}
  - {key: meter, rate_limit: {unit: month, quota: {meter: true}}}
  - {key: credit, rate_limit: {quota: {prepaid: true}}}
  - {key: localcredit, rate_limit: {quota: {prepaid: true, enforcement: local_first}}}
  - {key: capped, rate_limit: {unit: month, requests_per_unit: 1000, quota: {max_debt: 200}}}
  - {key: early, rate_limit: {unit: month, requests_per_unit: 100000, quota: {costs: before}}}
  - {key: late, rate_limit: {unit: month, requests_per_unit: 1000, quota: {costs: after}}}
`

var accountKinds = []string{"strict", "local", "open", "bucket", "sliding", "soft", "meter"}

func newAccountWorld(t *testing.T, head string) *budgetWorld {
	return newWorldOf(t, head+accountRules)
}

func keyOfKind(kind string) quota.Key { return quota.Key("api|" + kind + "=a") }

func TestCostsDecideWhetherADenialIsCharged(t *testing.T) {
	for _, kind := range accountKinds {
		for _, storeErr := range []error{nil, enforce.ErrStoreDown} {
			for costs, want := range map[string]int64{"before": 0, "after": 5600} {
				t.Run(fmt.Sprint(kind, " ", costs, " ", storeErr), func(t *testing.T) {
					w := newAccountWorld(t, "costs: "+costs)
					w.fail = storeErr
					for range 8 {
						w.gateway(1, d("closed=a"), d(kind+"=a"))
						w.gateway(1, d("closed=a"), d(kind+"=a", 700))
					}
					w.fail = nil
					w.book()
					w.wantCounted(keyOfKind(kind), want)
				})
			}
		}
	}
}

func TestLateCostsAreChargedInFullWithoutAWait(t *testing.T) {
	for _, kind := range accountKinds {
		w := newAccountWorld(t, "costs: after")
		for i := range 8 {
			if dec := w.decide(700, d("rate=a"), d(kind+"=a")); dec.Over != (i > 0) || dec.Waited {
				t.Errorf("%s, cost %d: have %+v", kind, i, dec)
			}
		}
		w.wantCounted(keyOfKind(kind), 5600)
	}
}

func TestLateCostsEmptyABalance(t *testing.T) {
	for _, kind := range []string{"credit", "localcredit"} {
		w := newAccountWorld(t, "costs: after")
		w.amend(budget.Change{Key: keyOfKind(kind), ID: "order", TopUp: quota.Whole(1000)})
		served := 0
		for ; served < 10 && !w.gateway(1, d(kind+"=a")).Over; served++ {
			if dec := w.gateway(700, d(kind+"=a")); dec.Retry > topUpGuess {
				t.Errorf("%s: have a wait of %v", kind, dec.Retry)
			}
			w.book()
		}
		if served != 2 {
			t.Errorf("%s: a balance of 1000 serves %d calls of 700, want 2", kind, served)
		}
	}
}

func TestAReservationOrAWaitIsNeverALateCost(t *testing.T) {
	w := newAccountWorld(t, "costs: after")
	for _, kind := range accountKinds {
		for _, req := range []enforce.Request{{Reserves: true}, {Waits: true}} {
			req.Domain = "api"
			req.Descriptors = []enforce.Descriptor{d("calls=a", 5), d(kind+"=a", 5)}
			if dec, err := w.e.Decide(t.Context(), w.now, req); err != nil || !dec.Over {
				t.Errorf("have %+v, %v", dec, err)
			}
		}
		w.wantCounted(keyOfKind(kind), 0)
	}
}

func TestLimitsOfOneRequestKeepTheirOwnCosts(t *testing.T) {
	w := newAccountWorld(t, "")
	for range 3 {
		w.gateway(700, d("late=a"), d("early=a"), d("meter=a"), d("soft=a"))
	}
	for kind, want := range map[string]int64{"late": 2100, "early": 700, "meter": 2100, "soft": 2100} {
		w.wantCounted(keyOfKind(kind), want)
	}
}

func TestMaxDebtCapsALateCost(t *testing.T) {
	for _, ds := range [][]enforce.Descriptor{{d("capped=a", 5000)}, {d("capped=a", 5000), d("closed=a")}} {
		w := newAccountWorld(t, "costs: after")
		if have := w.gateway(1, ds...).Statuses[0].Uncharged; have != quota.Whole(3800) {
			t.Errorf("have %v uncharged, want 3800", have)
		}
		w.wantCounted("api|capped=a", 1200)
	}
}

func TestOnlyMaxDebtCapsASettlement(t *testing.T) {
	w := newAccountWorld(t, "")
	for kind, want := range map[string]int64{"strict": 5000, "bucket": 5000, "sliding": 5000, "capped": 1200} {
		w.settleReserved(kind+"=a", 0, 0, 5000)
		w.wantCounted(keyOfKind(kind), want)
	}
}

func TestTheDialectUsesUpOnlyTheRestOfABudget(t *testing.T) {
	for _, kind := range []string{"strict", "local", "capped"} {
		w := newAccountWorld(t, "")
		for _, step := range []struct{ hits, want uint64 }{{1, 1}, {700, 701}, {1, 702}, {700, 1000}, {700, 1000}} {
			w.gateway(0, d(kind+"=a", step.hits))
			w.reporter.Nudge(usage.All)
			w.book()
			if have := w.books.Usage(keyOfKind(kind)).Used; have != quota.Whole(step.want) {
				t.Errorf("%s has used %v, want %d", kind, have, step.want)
			}
		}
		w.wantStatus(w.gateway(0, d(kind+"=a", 0)), true, enforce.GlobalExhausted, 0)
	}
}

func TestTheDialectCountsADeniedCostAgainstAllBudgetsWithoutABill(t *testing.T) {
	for _, kind := range []string{"strict", "local", "open", "bucket", "sliding"} {
		for _, denier := range []string{"closed=a", "calls=a", "rate=spent"} {
			t.Run(kind+" "+denier, func(t *testing.T) {
				w := newAccountWorld(t, "")
				w.gateway(1000, d("rate=spent"))
				for _, want := range []int64{400, 800, 1000} {
					w.want("another limit", true, w.gateway(400, d(denier), d(kind+"=a"), d("meter=a"), d("soft=a")))
					w.wantCounted(keyOfKind(kind), want)
				}
				w.want("the next request", true, w.gateway(1, d(kind+"=a")))
				for kind, billed := range w.billed([]string{kind, "meter", "soft"}) {
					if billed != 0 {
						t.Errorf("%s is billed %v", kind, billed)
					}
				}
				w.wantCounted("api|soft=a", 0)
			})
		}
	}
}

func TestABudgetForfeitsNothingInAnOutageOrAPartition(t *testing.T) {
	for name, fault := range map[string]func(*budgetWorld){
		"outage": func(w *budgetWorld) { w.fail = enforce.ErrStoreDown },
		"partition": func(w *budgetWorld) {
			w.now += time.Minute
			w.read()
		},
	} {
		for _, kind := range []string{"strict", "local"} {
			t.Run(name+" "+kind, func(t *testing.T) {
				w := newAccountWorld(t, "")
				fault(w)
				w.want("a rate limit", true, w.gateway(700, d("calls=a"), d(kind+"=a")))
				w.fail = nil
				w.wantCounted(keyOfKind(kind), 0)
			})
		}
	}
}

// Beside a limit of 0, the agent does not read the budget, so only the books know the balance.
func TestTheDialectTakesNothingFromACustomerWithABalance(t *testing.T) {
	for _, others := range [][]enforce.Descriptor{nil, {d("closed=a")}} {
		for _, kind := range []string{"credit", "localcredit", "strict", "local"} {
			t.Run(fmt.Sprint(kind, " ", len(others)), func(t *testing.T) {
				w := newAccountWorld(t, "")
				w.amend(budget.Change{Key: keyOfKind(kind), ID: "order", TopUp: quota.Whole(500)})
				w.want("more than plan and balance", true, w.gateway(2000, append(others, d(kind+"=a"))...))
				w.wantCounted(keyOfKind(kind), 0)
				w.want("the whole balance", false, w.decide(500, d(kind+"=a")))
			})
		}
	}
}

// A region has a part of a strict window, and a late cost may be far larger.
func TestASlidingWindowCountsAWholeLateCost(t *testing.T) {
	const window = "{unit: hour, requests_per_unit: 10000, quota: {algorithm: sliding_window_log, standing_share: 0.1}}"
	for head, mode := range map[string]enforce.Mode{"": enforce.ConsumeOnly, "costs: after": 0, "dialect: envoyproxy": 0} {
		w := newWorld(t, head+"\ndomain: api\ndescriptors: [{key: team, rate_limit: "+window+"}]")
		req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("team=a", 25_000)}, Mode: mode}
		if dec, err := w.e.Decide(t.Context(), w.now, req); err != nil || dec.Statuses[0].Uncharged != 0 {
			t.Errorf("%q: have %+v, %v", head, dec, err)
		}
		w.now += 59 * time.Minute
		w.connect(1)
		w.grant(key(w, d("team=a")), 1, 1, 1, quota.Whole(9000))
		w.want(head+": with the whole limit", true, w.gateway(0, d("team=a", 0)))
		w.now += 2 * time.Minute
		w.connect(1)
		w.want(head+": after the window", false, w.gateway(0, d("team=a", 0)))
	}
}

func TestADeniedReservationOrWaitUsesNothingUp(t *testing.T) {
	w := newAccountWorld(t, "")
	for _, req := range []enforce.Request{{Reserves: true}, {Waits: true}} {
		req.Domain = "api"
		req.Descriptors = []enforce.Descriptor{d("local=a", 2000)}
		if dec, err := w.e.Decide(t.Context(), w.now, req); err != nil || !dec.Over {
			t.Errorf("have %+v, %v", dec, err)
		}
	}
	w.wantCounted("api|local=a", 0)
}

func TestADeniedCostCountsOnceIfTheRulesChangeDuringItsWait(t *testing.T) {
	w := newAccountWorld(t, "")
	w.onAwait = func(quota.Key) error {
		w.onAwait = nil
		w.book()
		w.version = w.e.Adoption().Version
		w.adopt(accountRules + "  - {key: new}\n")
		return nil
	}
	if dec := w.gateway(1, d("calls=a"), d("late=a", 700)); !dec.Waited {
		t.Errorf("have %+v", dec)
	}
	w.wantCounted("api|late=a", 700)
}

func TestADeniedCostCountsWholeIfTheRegionIsRemovedDuringItsWait(t *testing.T) {
	w := newAccountWorld(t, "")
	w.onAwait = func(quota.Key) error {
		w.onAwait = nil
		w.version = w.e.Adoption().Version
		w.shares = quota.Shares{{Region: "us", Weight: 1}}
		w.adopt(accountRules)
		return nil
	}
	if dec := w.gateway(1, d("calls=a"), d("late=a", 700)); dec.Statuses[1].Reason != enforce.UnknownRegion {
		t.Errorf("have %+v", dec)
	}
	w.wantCounted("api|late=a", 700)
}

// cancellableStore refuses calls whose context has ended, as Redis's client does.
type cancellableStore struct{ enforce.Store }

func (s cancellableStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if err := ctx.Err(); err != nil {
		return enforce.TakeResult{}, err
	}
	return s.Store.Take(ctx, t)
}

// decideAfterHangUp decides a request whose caller is gone.
func (w *budgetWorld) decideAfterHangUp(ds ...enforce.Descriptor) error {
	w.e.cfg.Store = cancellableStore{w.e.cfg.Store}
	ctx, hangUp := context.WithCancel(w.t.Context())
	hangUp()
	_, err := w.e.Decide(ctx, w.now, enforce.Request{Domain: "api", Descriptors: ds, FromEnvoy: true})
	return err
}

func TestALateCostOutlivesItsCaller(t *testing.T) {
	for name, fault := range map[string]func(*budgetWorld){
		"healthy":     func(*budgetWorld) {},
		"store down":  func(w *budgetWorld) { w.fail = enforce.ErrStoreDown },
		"late answer": func(w *budgetWorld) { w.late = enforce.ErrStoreDown },
	} {
		for _, kind := range accountKinds {
			for _, others := range [][]enforce.Descriptor{nil, {d("calls=a")}} {
				t.Run(fmt.Sprint(name, " ", kind, " ", len(others)), func(t *testing.T) {
					w := newAccountWorld(t, "costs: after")
					fault(w)
					for range 4 {
						if err := w.decideAfterHangUp(append(others, d(kind+"=a", 700))...); err != nil {
							t.Fatal(err)
						}
					}
					w.fail = nil
					w.late = nil
					w.book()
					w.wantCounted(keyOfKind(kind), 2800)
				})
			}
		}
	}
}

func TestNoAccountCountsACheckWhoseCallerIsGone(t *testing.T) {
	for _, kind := range accountKinds {
		t.Run(kind, func(t *testing.T) {
			w := newAccountWorld(t, "costs: before")
			_ = w.decideAfterHangUp(d(kind + "=a")) // nobody reads the answer
			w.wantCounted(keyOfKind(kind), 0)
		})
	}
}

func TestAHangUpCancelsACheckButNotALateCost(t *testing.T) {
	w := newAccountWorld(t, "costs: after")
	if err := w.decideAfterHangUp(d("rate=a"), d("early=a", 700)); !errors.Is(err, context.Canceled) {
		t.Errorf("the check has the error %v", err)
	}
	if err := w.decideAfterHangUp(d("rate=a", 700)); err != nil {
		t.Fatal(err)
	}
	w.wantCounted("api|early=a", 0)
	if have := w.decide(1, d("rate=a")).Statuses[0].Remaining; have != 299 {
		t.Errorf("have %d left, want 299", have)
	}
}

func TestOnlyAnOperatorsBlockKeepsALateCostFree(t *testing.T) {
	now := int64(newAccountWorld(t, "").wall() / quota.Second)
	ban := quota.Block{Key: "api|rate=a#ban", Until: now + 600}
	for name, c := range map[string]struct {
		blocks []quota.Block
		want   int64
	}{
		"ban":                     {[]quota.Block{ban}, 2100},
		"ban and an ended block":  {[]quota.Block{ban, {Key: "api|rate=a", Until: now - 1}}, 2100},
		"block":                   {[]quota.Block{{Key: "api|rate=a"}}, 0},
		"ban and a shorter block": {[]quota.Block{ban, {Key: "api|rate=a", Until: now + 60}}, 0},
		"ban and another's block": {[]quota.Block{ban, {Key: "api|calls=a"}}, 0},
	} {
		for _, kind := range accountKinds {
			t.Run(name+" "+kind, func(t *testing.T) {
				w := newAccountWorld(t, "costs: after")
				w.block(c.blocks...)
				for _, hits := range []uint32{1, 700, 700, 700} {
					dec := w.gateway(hits, d("rate=a"), d(kind+"=a"), d("early=a"), d("calls=a", 1))
					if !dec.Over || dec.Statuses[0].Reason != enforce.Blocked {
						t.Fatalf("have %+v", dec)
					}
				}
				w.wantCounted(keyOfKind(kind), c.want)
				w.wantCounted("api|early=a", 0)
				w.block()
				w.want("the calls are unspent", false, w.decide(3, d("calls=a")))
			})
		}
	}
}
