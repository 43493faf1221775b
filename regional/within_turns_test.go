package regional

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func agentWithOneASecond(t *testing.T, quota string) *Agent {
	t.Helper()
	store, err := storeWithRules("here", `
domain: ai
descriptors:
- {key: k, rate_limit: {unit: second, requests_per_unit: 1, quota: {standing_share: 1, `+quota+`}}}`)
	if err != nil {
		t.Fatal(err)
	}
	return settlingAgent(t, store)
}

const waitFor20s = `{"domain":"ai","descriptors":[{"k":"x"}],"wait_ms":20000}`

func TestAllWhoseTurnComesInTimePass(t *testing.T) {
	for _, algorithm := range []string{"token_bucket", "leaky_bucket", "sliding_window_log"} {
		synctest.Test(t, func(t *testing.T) {
			a := agentWithOneASecond(t, "algorithm: "+algorithm)
			l, err := a.Limiter("ai", Entry{Key: "k", Value: "y"})
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			var all sync.WaitGroup
			for range 8 {
				all.Go(func() {
					if r := postJSON(t, a, "/v1/check", waitFor20s); r.Status != http.StatusOK {
						t.Errorf("%s over HTTP: have %+v", algorithm, r)
					}
				})
				all.Go(func() {
					if err := l.Wait(ctx); err != nil {
						t.Errorf("%s in Go: %v", algorithm, err)
					}
				})
				time.Sleep(50 * time.Millisecond)
			}
			all.Wait()
		})
	}
}

func TestAnAgentThatStopsHandsWaitingCallersBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := agentWithOneASecond(t, "burst: 1")
		postJSON(t, a, "/v1/check", waitFor20s)
		began := time.Now()
		var all sync.WaitGroup
		for range 8 {
			all.Go(func() {
				r := postJSON(t, a, "/v1/check", waitFor20s)
				handedBack := r.Status == http.StatusTooManyRequests && strings.Contains(r.Detail, "ask again")
				if !handedBack || time.Since(began) > 0 {
					t.Errorf("have %+v after %v", r, time.Since(began))
				}
			})
		}
		synctest.Wait()
		if err := a.Close(); err != nil {
			t.Error(err)
		}
		all.Wait()
	})
}

func TestAnAgentThatStopsKeepsTheTurnsOfAShapedLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := agentWithOneASecond(t, "algorithm: leaky_bucket, shape: true, burst: 10")
		req := Request{Domain: "ai", Descriptors: []Descriptor{{Entries: []Entry{{Key: "k", Value: "x"}}}}}
		began := time.Now()
		var all sync.WaitGroup
		for i := range 8 {
			all.Go(func() {
				d, err := a.decideWithin(t.Context(), req, 20*time.Second)
				held := time.Since(began)
				if err != nil || d.Over || held+d.Delay != time.Duration(i)*time.Second || held >= a.cfg.Drain {
					t.Errorf("caller %d: have %+v, %v after %v", i, d, err, held)
				}
			})
			synctest.Wait()
		}
		if err := a.Close(); err != nil {
			t.Error(err)
		}
		all.Wait()
	})
}
