package decider

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

const dialectRules = `
domain: api
dialect: envoyproxy
descriptors:
  - {key: team, rate_limit: {unit: hour, requests_per_unit: 10000, quota: {standing_share: 1}}}
  - {key: daily, rate_limit: {unit: day, requests_per_unit: 10000, quota: {standing_share: 1}}}
  - {key: log, rate_limit: {unit: hour, requests_per_unit: 10000, quota: {standing_share: 1, algorithm: sliding_window_log}}}
  - {key: quota, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 10000, quota: {standing_share: 1}}}
  - {key: plenty, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 1000000, quota: {standing_share: 1}}}
  - {key: shadow, shadow_mode: true, rate_limit: {unit: hour, requests_per_unit: 10000, quota: {standing_share: 1}}}
  - {key: asks, rate_limit: {unit: hour, requests_per_unit: 10000, quota: {standing_share: 1, settle: false}}}
  - {key: part, rate_limit: {unit: hour, requests_per_unit: 10000, quota: {standing_share: 0.1}}}
  - {key: nothing, rate_limit: {unit: hour, requests_per_unit: 0}}
`

// tokens returns the whole tokens in the bucket of a descriptor.
func (w *world) tokens(entries string) int64 {
	w.t.Helper()
	rec, ok := w.store.Read(key(w, d(entries)))
	if !ok {
		w.t.Fatalf("%s has no record", entries)
	}
	return rec.Level.Floor()
}

// Envoy AI Gateway asks with 1 hit, and tells the cost afterwards.
func TestCostsAfterOneHitCount(t *testing.T) {
	for cost, want := range map[uint64]int{3000: 4, 50_000: 1} {
		for _, key := range []string{"team", "daily", "log", "quota", "shadow"} {
			w := newWorld(t, dialectRules, copying)
			admitted := 0
			for range 200 {
				if s := w.gateway(0, d(key+"=a")).Statuses[0]; !s.Over && !s.Shadowed {
					admitted++
					w.gateway(0, d(key+"=a", cost))
				}
			}
			if admitted != want {
				t.Errorf("%s, answers of %d: have %d admitted, want %d", key, cost, admitted, want)
			}
		}
	}
}

func TestDeniedCostsAreOnePeriodOfDebtAtMost(t *testing.T) {
	w := newWorld(t, dialectRules)
	w.want("it fits", false, w.gateway(0, d("team=a", 9000)))
	if w.takes != 1 {
		t.Errorf("an admitted request has cost %d takes", w.takes)
	}
	s := w.want("it does not fit", true, w.gateway(0, d("team=a", 3500))).Statuses[0]
	if level := w.tokens("team=a"); level != -2500 || s.Uncharged != 0 || s.Remaining != 0 || s.Retry.Round(time.Second) != 36*time.Minute {
		t.Errorf("have level %d and %+v, want -2500 and a wait until the same cost fits", level, s)
	}
	w.want("a cost of 1", true, w.gateway(0, d("team=a", 1)))
	if level := w.tokens("team=a"); level != -2500 {
		t.Errorf("a denied cost of 1 has left %d", level)
	}
	s = w.want("more than the limit", true, w.gateway(0, d("team=a", 20_000))).Statuses[0]
	if level := w.tokens("team=a"); level != -10_000 || s.Reason != enforce.BurstExceeded ||
		(s.Uncharged+quota.Token/2).Floor() != 12_500 {
		t.Errorf("have level %d and %+v", level, s)
	}
	w.now += time.Hour + time.Second
	w.connect(1)
	w.want("a period later", false, w.gateway(0, d("team=a")))
}

func TestDeniedCostsBesideOtherRules(t *testing.T) {
	w := newWorld(t, dialectRules)
	w.gateway(0, d("asks=a", 9000))
	w.want("settle: false denies", true, w.gateway(2000, d("asks=a"), d("team=a")))
	w.want("a limit of 0 denies", true, w.gateway(2000, d("nothing=a"), d("team=b")))
	w.gateway(0, d("quota=a", 9000))
	w.want("another quota admits", false, w.gateway(2000, d("quota=a"), d("plenty=a")))
	for entries, want := range map[string]int64{"asks=a": 1000, "team=a": 8000, "team=b": 8000, "quota=a": -1000, "plenty=a": 998_000} {
		if have := w.tokens(entries); have != want {
			t.Errorf("%s has %d, want %d", entries, have, want)
		}
	}
}

// The region has 1000 of 10,000 tokens. A request for more is no reason for a denial, and pays once.
func TestDeniedCostsWaitForALease(t *testing.T) {
	for credit, over := range map[uint64]bool{1999: true, 2000: false} {
		w := newWorld(t, dialectRules)
		w.onAwait = func(k quota.Key) error {
			w.onAwait = nil
			w.grant(k, 1, 1, 2, quota.Whole(credit))
			return nil
		}
		dec := w.want("a lease comes", over, w.gateway(0, d("part=a", 3000)))
		if level := w.tokens("part=a"); !dec.Waited || level != int64(credit)-2000 {
			t.Errorf("credit %d: have level %d and %+v", credit, level, dec)
		}
		if u := w.tracker.Collect(quota.MicrosOf(w.now)); len(u) != 1 || (u[0].Admitted+1).Floor() != 3000 {
			t.Errorf("credit %d: the coordinator receives %+v", credit, u)
		}
	}
}

// The store gets new rules while the request waits, so the request is planned again.
func TestADeniedCostCountsOnceAcrossAnEdit(t *testing.T) {
	w := newWorld(t, dialectRules)
	w.onAwait = func(quota.Key) error {
		w.onAwait = nil
		w.adopt(dialectRules + "  - {key: new, rate_limit: {unit: hour, requests_per_unit: 1}}\n")
		return nil
	}
	dec := w.want("no lease comes", true, w.gateway(0, d("part=a", 3000)))
	if level := w.tokens("part=a"); !dec.Waited || level != -2000 {
		t.Errorf("have level %d and %+v, want -2000 after a wait", level, dec)
	}
}

func TestDeniedCostsCountAfterTheGatewayHasGone(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	w := newWorld(t, dialectRules, func(c *Config) { c.Store = &hangsUp{Store: c.Store, cancel: cancel} })
	w.gateway(0, d("team=a", 9000))
	if _, err := w.e.Decide(ctx, w.now,
		enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("team=a", 3000)}}); err != nil {
		t.Fatal(err)
	}
	if level := w.tokens("team=a"); level != -2000 {
		t.Errorf("have %d, want -2000", level)
	}
}

// hangsUp is a store whose caller cancels at the first denial.
type hangsUp struct {
	enforce.Store
	cancel func()
}

func (h *hangsUp) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if err := ctx.Err(); err != nil {
		return enforce.TakeResult{}, err
	}
	res, err := h.Store.Take(ctx, t)
	if !res.Admitted {
		h.cancel()
	}
	return res, err
}

func TestDeniedCostsCountWhileTheStoreIsUnavailable(t *testing.T) {
	w := newWorld(t, withLocalFallback(dialectRules))
	w.fail = enforce.ErrStoreDown
	w.gateway(0, d("team=a"))
	w.now += 6 * time.Minute // 1000 tokens
	w.want("the agent's own bucket has some", false, w.gateway(0, d("team=a")))
	w.want("but not enough", true, w.gateway(0, d("team=a", 3000)))
	w.want("it is in debt", true, w.gateway(0, d("team=a")))
	w.fail = nil
	w.connect(1)
	if err := w.e.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	if len(w.charged) != 1 || w.charged[0].Tokens.Floor() != 3001 {
		t.Errorf("the store is charged %+v", w.charged)
	}
}
