package decider

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

const planRules = `domain: api
descriptors:
  - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - {key: banned, rate_limit: {unit: second, requests_per_unit: 0}}
  - {key: lax, rate_limit: {unit: hour, requests_per_unit: 5, quota: {on_store_failure: allow}}}
  - key: key
    rate_limits:
    - {name: use, unit: day, quota: {meter: true}}
    - {name: hour, unit: hour, requests_per_unit: 10, quota: {standing_share: 1, cold_start_wait: 0s}}
`

func TestAMeterCountsExactlyWhatIsServed(t *testing.T) {
	w := newWorldOf(t, planRules)
	w.onAwait = func(k quota.Key) error { t.Errorf("a request waits for %s", k); return nil }
	served := int64(0)
	for range 6 {
		steps := w.steps
		dec := w.decide(3, d("key=k"), d("model=large"))
		if !dec.Over {
			served += 3
		}
		if !dec.Over && w.steps != steps+1 {
			t.Errorf("a rate and two meters take %d calls", w.steps-steps)
		}
		if len(dec.Limits) > 0 || dec.Statuses[0].Limit.Name != "hour" || dec.Statuses[1].Limit != nil {
			t.Errorf("the answer shows a meter: %+v", dec)
		}
	}
	if served == 0 || served == 18 {
		t.Fatalf("the rate has served %d of 18", served)
	}
	w.decide(5, d("model=large"), d("banned=yes"))
	w.wantCounted("api|key=k#use", served)
	w.wantCounted("api|model=large", served)
}

func TestAMeterCountsBeyondEveryLimit(t *testing.T) {
	w := newWorldOf(t, planRules)
	for range 2 {
		w.want("a large cost", false, w.decide(4_000_000_000, d("model=large")))
		w.book()
	}
	w.wantCounted("api|model=large", 8_000_000_000)
}

func TestAMeterIsSettled(t *testing.T) {
	w := newWorldOf(t, planRules)
	for actual, want := range map[uint64]int64{30: 30, 250: 250} {
		entry := "model=m" + quota.Whole(actual).String()
		if dec := w.decide(100, d(entry)); !dec.Statuses[0].Charged() {
			t.Fatalf("nothing to settle: %+v", dec)
		}
		w.settleReserved(entry, w.wall(), 100, actual)
		w.wantCounted(quota.Key("api|"+entry), want)
	}
}

func TestAMeterCountsWithoutTheStore(t *testing.T) {
	w := newWorldOf(t, planRules)
	w.late = enforce.ErrStoreDown // the store has charged it, and does not say so
	w.want("a lost answer", false, w.decide(2, d("model=large")))
	w.late, w.fail = nil, enforce.ErrStoreDown
	w.want("alone", false, w.decide(30, d("model=large")))
	w.want("beside a rate", false, w.decide(400, d("model=large"), d("lax=x", 1)))
	w.want("denied", true, w.decide(5000, d("model=large"), d("banned=yes")))
	w.fail = nil
	w.now += time.Second
	w.wantCounted("api|model=large", 432)
}

func TestAMeterCountsBeforeItsLineHasATable(t *testing.T) {
	w := newWorldOf(t, planRules)
	w.lines = allowance.Lines{}
	w.want("an empty store", false, w.decide(7, d("model=large")))
	w.book()
	w.wantCounted("api|model=large", 7)
}

func TestAMeterCountsNoDryRunAndNoCallerWhoHasGone(t *testing.T) {
	w := newWorldOf(t, planRules)
	req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("model=large")}}
	if dec, err := w.e.Look(context.Background(), w.now, req); err != nil || dec.Over {
		t.Fatalf("have %+v, %v", dec, err)
	}
	gone, cancel := context.WithCancel(context.Background())
	cancel()
	_, _ = w.e.Decide(gone, w.now, req) // nobody receives the answer
	w.wantCounted("api|model=large", 0)
}

const overriddenRules = `domain: api
descriptors:
  - key: org
    rate_limits:
    - {name: hour, unit: hour, requests_per_unit: 5, quota: {standing_share: 1}}
    - {name: month, unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}
`

func TestAnOverrideReplacesOnlyItsOwnKind(t *testing.T) {
	checkOverrides(t, []overrideCase{
		{"the budget counts beside a rate", "org=a", "5000/minute", 100, false, 100},
		{"and denies", "org=a", "5000/minute", 2000, true, 0},
		{"by the number of its key", "org=low", "5000/minute", 100, true, 0},
		{"the rate denies beside a budget", "org=a", "5000/month", 100, true, 0},
		{"which replaces that of the rule", "org=a", "5000/month", 1, false, 0},
	})
}

// overrideCase is a request with an override under overriddenRules, and what it adds to the rule's own budget.
type overrideCase struct {
	name            string
	entry, override string
	hits            uint32
	over            bool
	used            int64
}

func checkOverrides(t *testing.T, cases []overrideCase) {
	lowered := quota.KeyLimit{Key: "api|org=low#month", Requests: 50, Per: rules.UnitMonth.Period()}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			w := newWorldOf(t, overriddenRules, lowered)
			asked := d(c.entry)
			asked.Override, _ = rules.ParseOverride(c.override)
			if _, l, k := w.e.Adoption().Set.Overridden("api", asked.Entries, asked.Override); !l.IsBudget() {
				w.grant(k, 1, 1, 1, l.Burst)
			}
			w.want(c.name, c.over, w.decide(c.hits, asked))
			w.wantCounted(quota.Key("api|"+c.entry+"#month"), c.used)
		})
	}
}

// wantCounted is wantUsed for charges that may wait for the next sweep.
func (w *budgetWorld) wantCounted(k quota.Key, want int64) {
	w.t.Helper()
	w.reporter.Nudge(usage.All)
	w.wantUsed(k, want)
}

// poolRules returns two rules that share a meter.
func poolRules(alternatives bool, meterSettings string) string {
	const pool = `
  - key: pool
    value: %s
    descriptors:
      - key: org
        quota_mode: %t
        rate_limits:
          - {name: plan, unit: month, requests_per_unit: %d, quota: {algorithm: fixed_window, enforcement: local_first}}
          - {name: billed, unit: month, quota: {meter: true, counter: billed, %s}}`
	return "domain: api\ndescriptors:" +
		fmt.Sprintf(pool, "included", alternatives, 1000, meterSettings) +
		fmt.Sprintf(pool, "extra", alternatives, 10000, meterSettings)
}

func (w *budgetWorld) meterOf(pool enforce.Descriptor) quota.Key {
	rule := w.e.Adoption().Set.Match("api", pool.Entries)
	return quota.Key(rule.AppendBudgetKey(nil, "api", pool.Entries, 1))
}

func TestAlternativesCountOnceInASharedMeter(t *testing.T) {
	pools := []enforce.Descriptor{d("pool=included|org=a"), d("pool=extra|org=a")}
	for name, call := range map[string]func(*budgetWorld){
		"check":          func(w *budgetWorld) { w.decide(300, pools...) },
		"after a probe":  func(w *budgetWorld) { w.decide(300, d("pool=included|org=a", 0), pools[1]) },
		"high estimate":  func(w *budgetWorld) { w.mustAdmit(w.reserve(400, 300, pools...)) },
		"exact estimate": func(w *budgetWorld) { w.mustAdmit(w.reserve(300, 300, pools...)) },
		"without accounts": func(w *budgetWorld) {
			settlement := w.reserve(100, 300, pools...)
			settlement.Accounts = nil
			settlement.AfterReserve = true
			w.mustAdmit(settlement)
		},
	} {
		for _, settings := range []string{"", "counts: final"} {
			t.Run(name+" "+settings, func(t *testing.T) {
				w := newWorldOf(t, poolRules(true, settings))
				for range 8 {
					call(w)
					w.book()
				}
				w.wantCounted(w.meterOf(pools[0]), 2400)
			})
		}
	}
}

func TestOrdinaryRulesAddUpInASharedMeter(t *testing.T) {
	w := newWorldOf(t, poolRules(false, ""))
	w.decide(300, d("pool=included|org=a"), d("pool=extra|org=a"))
	w.wantCounted(w.meterOf(d("pool=extra|org=a")), 600)
}
