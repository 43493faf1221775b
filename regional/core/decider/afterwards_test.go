package decider

import (
	"context"
	"testing"

	"github.com/quorate/quorate/regional/enforce"
)

const afterwardsRules = `
domain: api
descriptors:
  - key: team
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1}}
  - key: window
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, algorithm: fixed_window}}
  - key: log
    rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 1, algorithm: sliding_window_log}}
`

// gateway asks as Envoy does.
func (w *world) gateway(hits uint32, ds ...enforce.Descriptor) enforce.Decision {
	w.t.Helper()
	dec, err := w.e.Decide(context.Background(), w.now,
		enforce.Request{Domain: "api", Hits: hits, Descriptors: ds, FromEnvoy: true})
	if err != nil {
		w.t.Fatal(err)
	}
	return dec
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
	for _, key := range []string{"team", "window", "log"} {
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
