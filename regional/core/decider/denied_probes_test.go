package decider

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const probedRules = `
domain: api
descriptors:
  - {key: rate, rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1}}}
  - {key: small, rate_limit: {unit: hour, requests_per_unit: 1000, quota: {enforcement: per_region, burst: 100}}}
  - key: window
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, algorithm: fixed_window}}
  - key: log
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, algorithm: sliding_window_log}}
  - {key: strict, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}}
  - key: local
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
  - {key: bucket, rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: token_bucket}}}
  - {key: sliding, rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: sliding_window_log}}}
`

var probedKinds = []string{"rate", "window", "log", "strict", "local", "bucket", "sliding"}

func (w *world) probe(entries string) enforce.Decision {
	w.t.Helper()
	return w.gateway(0, d(entries, 0))
}

func (w *budgetWorld) pass(d time.Duration) {
	w.now += d
	w.connect(1)
	w.book()
}

func TestAGatewayThatProbesIsStoppedWithoutCosts(t *testing.T) {
	for _, kind := range probedKinds {
		for cost, want := range map[uint64]int{600: 2, 5000: 1} {
			w := newWorldOf(t, probedRules)
			var warned []string
			w.e.cfg.UndeclaredCost = func(r *rules.Rule) { warned = append(warned, r.ID) }
			served := 0
			for range 10 {
				if !w.probe(kind + "=a").Over {
					served++
					w.gateway(0, d(kind+"=a", cost))
				}
				w.pass(time.Second)
			}
			if served != want || !slices.Equal(slices.Compact(warned), []string{"api/" + kind}) {
				t.Errorf("%s, calls of %d: have %d served and warnings of %q, want %d", kind, cost, served, warned, want)
			}
		}
	}
}

func TestADeniedCostTakesNothingWhoeverProbes(t *testing.T) {
	for _, kind := range probedKinds {
		w := newWorldOf(t, probedRules)
		w.gateway(0, d(kind+"=acme", 100))
		w.probe(kind + "=globex")
		w.probe(kind + "=acme")
		w.want(kind+": too much", true, w.gateway(0, d(kind+"=acme", 950)))
		w.book()
		w.want(kind+": another customer's probe", false, w.probe(kind+"=globex"))
		w.want(kind+": a probe of another protocol", false, w.decide(0, d(kind+"=acme", 0)))
		w.want(kind+": all that is left", false, w.gateway(0, d(kind+"=acme", 900)))
	}
}

func TestProbesWaitUntilTheDeniedCostsWouldHaveRefilled(t *testing.T) {
	for _, row := range []struct {
		reason string
		costs  []uint64
		want   time.Duration
	}{
		{"a cost above the burst", []uint64{250}, 15 * time.Minute},
		{"parallel calls add up", []uint64{250, 250, 200}, 42 * time.Minute},
		{"one period at most", []uint64{900, 900, 90_000}, time.Hour},
	} {
		w := newWorldOf(t, probedRules)
		for _, cost := range row.costs {
			w.gateway(0, d("small=a", cost))
		}
		dec := w.probe("small=a")
		if s := w.wantStatus(dec, true, enforce.GlobalExhausted, 0); dec.Retry != row.want || s.Never {
			t.Errorf("%s: have %+v, want a wait of %v", row.reason, dec, row.want)
		}
		w.pass(row.want - time.Second)
		w.want(row.reason+": a second early", true, w.probe("small=a"))
		w.pass(time.Second)
		w.want(row.reason, false, w.probe("small=a"))
	}
}

func TestTheProbesOfABudgetPassAgain(t *testing.T) {
	for name, ends := range map[string]func(*budgetWorld){
		"the cost fits": func(w *budgetWorld) {
			w.amend(budget.Change{Key: "api|local=a", ID: "order", TopUp: quota.Whole(5000)})
		},
		"another is admitted": func(w *budgetWorld) { w.decide(10, d("local=a")) },
		"the period ends":     func(w *budgetWorld) { w.pass(31 * 24 * time.Hour) },
	} {
		w := newWorldOf(t, probedRules)
		w.gateway(0, d("local=a", 5000))
		w.pass(20 * 24 * time.Hour)
		w.want(name+": before", true, w.probe("local=a"))
		ends(w)
		w.want(name, false, w.probe("local=a"))
	}
}

func TestOnlyACostThatMayBeLateStopsProbes(t *testing.T) {
	for name, deny := range map[string]func(*budgetWorld){
		"another protocol": func(w *budgetWorld) { w.decide(5000, d("rate=a")) },
		"another limit":    func(w *budgetWorld) { w.gateway(500, d("rate=a"), d("small=a")) },
		"CHECK": func(w *budgetWorld) {
			w.decideRequest(enforce.Request{
				Domain: "api", Descriptors: []enforce.Descriptor{d("rate=a", 5000)}, Mode: enforce.CheckOnly, FromEnvoy: true,
			})
		},
	} {
		w := newWorldOf(t, probedRules)
		deny(w)
		w.want(name, false, w.probe("rate=a"))
	}
	w := newWorldOf(t, "costs: before"+probedRules)
	for _, kind := range probedKinds {
		w.gateway(0, d(kind+"=a", 5000))
		w.want(kind+" under costs: before", false, w.probe(kind+"=a"))
	}
}

// A cost of 1 is never spent, and a bucket always has a fraction of a token for the probe.
func TestACostOfOneStopsProbesUnderCostsAfter(t *testing.T) {
	w := newWorldOf(t, "costs: after"+probedRules)
	w.e.cfg.UndeclaredCost = func(r *rules.Rule) { t.Errorf("%s is reported", r.ID) }
	w.gateway(0, d("small=a", 100))
	w.pass(time.Second)
	w.want("a fraction is left", false, w.probe("small=a"))
	w.want("its cost", true, w.gateway(0, d("small=a", 1)))
	w.want("the next probe", true, w.probe("small=a"))
}

func TestACostThatTheDialectHasCountedNeedNotFitAgain(t *testing.T) {
	w := newWorldOf(t, `
domain: api
dialect: envoyproxy
descriptors: [{key: strict, rate_limit: {unit: month, requests_per_unit: 1000}}]
`)
	w.onAwait = nil
	w.wantStatus(w.gateway(0, d("strict=a", 600)), true, enforce.LeaseEmpty, 0)
	w.book()
	w.want("400 are left", false, w.probe("strict=a"))
	w.want("the cost has counted", true, w.gateway(0, d("strict=a", 401)))
}
