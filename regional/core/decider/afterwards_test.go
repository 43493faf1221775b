package decider

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

const afterwardsRules = `
domain: api
descriptors:
  - key: team
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1}}
  - key: other
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1}}
  - key: asks
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, settle: false}}
  - key: bounded
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, max_debt: 100}}
  - key: window
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, algorithm: fixed_window}}
  - key: log
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, algorithm: sliding_window_log}}
`

// gateway asks as Envoy does.
func (w *world) gateway(hits uint32, ds ...enforce.Descriptor) enforce.Decision {
	w.t.Helper()
	dec, err := w.e.Decide(context.Background(), w.now,
		enforce.Request{Domain: "api", Hits: hits, Descriptors: ds, LooksFirst: true})
	if err != nil {
		w.t.Fatal(err)
	}
	return dec
}

// A team has 1000 tokens an hour, and each answer costs 600. envoyproxy/ratelimit admits two.
func TestCostsAfterALookAlwaysCount(t *testing.T) {
	for _, key := range []string{"team", "window", "log"} {
		w := newWorld(t, afterwardsRules, copying)
		admitted := 0
		for range 10 {
			if !w.gateway(0, d(key+"=a", 0)).Over {
				admitted++
				w.gateway(0, d(key+"=a", 600))
			}
		}
		if admitted != 2 {
			t.Errorf("%s: have %d admitted, want 2", key, admitted)
		}
	}
}

func TestCostsAfterALookAreADebt(t *testing.T) {
	w := newWorld(t, afterwardsRules)
	w.want("nobody has looked yet: a request like any other", true, w.gateway(0, d("team=a", 1001)))
	w.want("it has taken nothing", false, w.gateway(0, d("team=a", 0)))
	w.want("its cost fits", false, w.gateway(0, d("team=a", 900)))
	s := w.want("more than what is left", true, w.gateway(0, d("team=a", 2100))).Statuses[0]
	if s.Remaining != 0 || s.Uncharged != 0 || s.Retry.Round(time.Second) != 2*time.Hour {
		t.Errorf("have %+v", s)
	}
	w.want("a look", true, w.gateway(0, d("team=a", 0)))
	w.want("a cost of the whole request", true, w.gateway(1000, d("team=a")))
	w.want("a look", true, w.gateway(0, d("team=a", 0)))
	if r := w.gateway(0, d("team=a", 0)).Retry.Round(time.Second); r != 3*time.Hour {
		t.Errorf("a look has to wait for %v", r)
	}
	w.want("a request that states no cost takes nothing", true, w.gateway(0, d("team=a")))
	if r := w.gateway(0, d("team=a", 0)).Retry.Round(time.Second); r != 3*time.Hour {
		t.Errorf("after it, a look has to wait for %v", r)
	}
	w.want("another rule", true, w.gateway(0, d("other=a", 1001)))
	w.want("which nobody has looked at", false, w.gateway(0, d("other=a", 1000)))

	w.want("max_debt bounds the debt", false, w.gateway(0, d("bounded=a", 0)))
	if s := w.want("max_debt bounds the debt", true, w.gateway(0, d("bounded=a", 1500))).Statuses[0]; s.Uncharged != quota.Whole(400) {
		t.Errorf("have %+v", s)
	}

	w.now += 3*time.Hour + time.Second
	w.connect(1)
	w.want("the debt is paid", false, w.gateway(0, d("team=a", 0)))
	w.now += time.Hour
	w.connect(1)
	w.want("full again", true, w.gateway(0, d("team=a", 5000)))
	w.want("the last look is too old, so that took nothing", false, w.gateway(0, d("team=a", 999)))
}

// An upload is asked for by its size, and that of an empty one is 0. So a few zeros are no looks: large uploads that
// are denied take nothing.
func TestFewLooksAreNone(t *testing.T) {
	for key, want := range map[string]enforce.Status{
		"team": {Over: true, Retry: 12 * time.Minute}, "asks": {Remaining: 400},
	} {
		w := newWorld(t, afterwardsRules)
		w.gateway(0, d(key+"=somebody", 0))
		for range 1000 {
			w.gateway(0, d(key+"=a", 600))
		}
		s := w.gateway(0, d(key+"=a", 0)).Statuses[0]
		if s.Over != want.Over || s.Remaining != want.Remaining || s.Retry.Round(time.Minute) != want.Retry {
			t.Errorf("%s: have %+v", key, s)
		}
	}
}

// A gateway may begin to charge afterwards.
func TestLooksThatBeginLate(t *testing.T) {
	w := newWorld(t, afterwardsRules)
	w.gateway(0, d("team=somebody", 0))
	for range 5000 {
		w.gateway(0, d("team=a", 1))
	}
	for range 2000 {
		w.gateway(0, d("team=b", 0))
		w.gateway(0, d("team=b", 1))
	}
	if s := w.gateway(0, d("team=b", 0)).Statuses[0]; s.Retry < 59*time.Minute {
		t.Errorf("1000 of 2000 charges were not counted: %+v", s)
	}
}

// 2 dollars a day, asked for in millionths.
func TestHitsPerRequest(t *testing.T) {
	w := newWorld(t, `
domain: api
descriptors:
  - {key: customer, rate_limit: {unit: day, requests_per_unit: 2, quota: {standing_share: 1, hits_per_request: 1000000}}}
`, copying)
	if s := w.want("1.25 dollars", false, w.decide(1, d("customer=a", 1_250_000))).Statuses[0]; s.Remaining != 0 {
		t.Errorf("have %+v", s)
	}
	w.want("another dollar is too much", true, w.decide(1, d("customer=a", 1_000_000)))
	w.want("0.75 are left", false, w.decide(1, d("customer=a", 750_000)))
	w.want("and no more", true, w.decide(1, d("customer=a", 1)))
	if s := w.want("3 are never there", true, w.decide(1, d("customer=b", 3_000_000))).Statuses[0]; !s.Never {
		t.Errorf("have %+v", s)
	}
}

// An estimate of 10 for answers of 600 must not let a team have 60 times its limit.
func TestSettlementsAlwaysCount(t *testing.T) {
	for _, key := range []string{"team", "window"} {
		w := newWorld(t, afterwardsRules)
		admitted := 0
		for range 10 {
			if !w.decide(0, d(key+"=a", 10)).Over {
				admitted++
				w.afterwards(10, 600, d(key+"=a"))
			}
		}
		if admitted != 2 {
			t.Errorf("%s: have %d admitted, want 2", key, admitted)
		}
	}
}
