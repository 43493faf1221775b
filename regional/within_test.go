package regional

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/waiting"
)

// The rules of alone: a user has 10 a second and a burst of 3.
func TestDecideWithin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := alone(t)
		ask := func(user string, hits uint64, most time.Duration) (enforce.Decision, time.Duration) {
			began := time.Now()
			d, err := a.decideWithin(t.Context(), enforce.Request{
				Domain: "shop", Descriptors: []Descriptor{{Entries: []Entry{{Key: "user", Value: user}}, Hits: &hits}},
			}, most)
			if err != nil {
				t.Error(err)
			}
			return d, time.Since(began)
		}
		for _, c := range []struct {
			why    string
			hits   uint64
			most   time.Duration
			over   bool
			waited time.Duration
		}{
			{"there is enough", 3, time.Second, false, 0},
			{"it may go after a moment", 1, time.Second, false, 100 * time.Millisecond},
			{"the wait is too short", 2, 199 * time.Millisecond, true, 0},
			{"it can never go", 4, time.Second, true, 0},
			{"the denials took nothing", 1, 101 * time.Millisecond, false, 100 * time.Millisecond},
		} {
			if d, waited := ask("ann", c.hits, c.most); d.Over != c.over || waited.Round(10*time.Millisecond) != c.waited || len(d.Statuses) != 1 {
				t.Errorf("%s: have %+v after %v", c.why, d, waited)
			}
		}

		// 5 at once: 3 go, one each 100 ms after that.
		var all sync.WaitGroup
		var mu sync.Mutex
		admitted, denied := 0, 0
		for range 8 {
			all.Go(func() {
				d, _ := ask("bob", 1, 250*time.Millisecond)
				mu.Lock()
				defer mu.Unlock()
				if d.Over {
					denied++
				} else {
					admitted++
				}
				if d.Over && (d.Retry <= 0 || len(d.Statuses) != 1) {
					t.Errorf("a denial without a reason: %+v", d)
				}
			})
		}
		all.Wait()
		if admitted != 5 || denied != 3 {
			t.Errorf("have %d admitted, %d denied", admitted, denied)
		}

		gone, cancel := context.WithCancel(t.Context())
		time.AfterFunc(10*time.Millisecond, cancel)
		_, err := a.decideWithin(gone, enforce.Request{Domain: "shop", Descriptors: []Descriptor{{Entries: []Entry{{Key: "user", Value: "bob"}}}}}, time.Second)
		if !errors.Is(err, context.Canceled) {
			t.Errorf("the caller has gone: have %v", err)
		}
	})
}

// Of many requests for a used-up key, those that the limit cannot serve in time are answered at once.
func TestAWaitWithoutAChanceIsNotHeld(t *testing.T) {
	for algorithm, mostHeld := range map[string]int32{"token_bucket": 3, "sliding_window_log": 0, "fixed_window": 12} {
		synctest.Test(t, func(t *testing.T) {
			store, err := storeWithRules("here", "domain: ai\ndescriptors:\n- {key: k, rate_limit: {unit: minute, requests_per_unit: 8, quota: {standing_share: 1, algorithm: "+algorithm+"}}}")
			if err != nil {
				t.Fatal(err)
			}
			a := settlingAgent(t, &slowStore{store, time.Millisecond}) // all arrive before the first has its answer
			time.Sleep(2*time.Minute + 40*time.Second)
			postJSON(t, a, "/v1/check", checkBody("k", 8))
			var all sync.WaitGroup
			var held, admitted atomic.Int32
			for range 200 {
				all.Go(func() {
					began := time.Now()
					if postJSON(t, a, "/v1/check", `{"domain":"ai","descriptors":[{"k":"x"}],"wait_ms":29000}`).Status == http.StatusOK {
						admitted.Add(1)
					}
					if time.Since(began) > time.Second {
						held.Add(1)
					}
				})
			}
			all.Wait()
			if held.Load() > mostHeld || admitted.Load() != min(mostHeld, 8) {
				t.Errorf("%s: %d were held, and %d admitted", algorithm, held.Load(), admitted.Load())
			}
		})
	}
}

func TestARequestThatFindsNoPlaceIsAnsweredAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := alone(t)
		for i := range waiting.Places {
			if _, err := a.room.Enter(strconv.Itoa(i)); err != nil {
				t.Fatal(err)
			}
		}
		began := time.Now()
		for key, admits := range map[string]int{"user": 3, "smooth": 1} {
			body := `{"domain":"shop","descriptors":[{"` + key + `":"x"}],"wait_ms":5000}`
			for range admits {
				if r := postJSON(t, a, "/v1/check", body); r.Status != http.StatusOK {
					t.Errorf("%s need not wait: have %+v", key, r)
				}
			}
			if r := postJSON(t, a, "/v1/check", body); r.Status != http.StatusTooManyRequests || !strings.Contains(r.Detail, "at most 4096") || time.Since(began) > 0 {
				t.Errorf("%s: have %+v after %v", key, r, time.Since(began))
			}
		}
	})
}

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

// A gateway that fails open admits a request whose denial comes after its timeout.
func TestAWaitEndsBeforeItsCallersTimeout(t *testing.T) {
	const timeout = 250 * time.Millisecond
	for _, tt := range []struct {
		why, share string
		isBehind   bool
	}{
		{"the limit is used up", "1", false},
		{"the limit is used up, and another request waits", "1", true},
		{"the share is used up", "0.5", false},
		{"the share is used up, and another request waits", "0.5", true},
	} {
		t.Run(tt.why, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := agentWithoutTokens(t, tt.share)
				var head sync.WaitGroup
				defer head.Wait()
				if tt.isBehind {
					head.Go(func() { postJSON(t, a, "/v1/check", waitFor20s) })
					time.Sleep(time.Second)
				}

				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				descriptor := Descriptor{Entries: []Entry{{Key: "k", Value: "x"}}}
				req := enforce.Request{Domain: "ai", Descriptors: []Descriptor{descriptor}}
				began := time.Now()
				d, err := a.decideWithin(ctx, req, 2*time.Second)
				if took := time.Since(began); err != nil || !d.Over || took > timeout*3/4 {
					t.Errorf("have over=%t and the error %v after %v", d.Over, err, took)
				}
			})
		})
	}
}

// agentWithoutTokens returns an agent in which k=x has spent a standing share of 8 a minute.
func agentWithoutTokens(t *testing.T, share string) *Agent {
	t.Helper()
	store, err := storeWithRules("here", `
domain: ai
descriptors:
- {key: k, rate_limit: {unit: minute, requests_per_unit: 8, quota: {standing_share: `+share+`}}}`)
	if err != nil {
		t.Fatal(err)
	}
	a := settlingAgent(t, store)
	time.Sleep(2 * time.Minute)
	for range 8 {
		postJSON(t, a, "/v1/check", checkBody("k", 1))
	}
	return a
}

func TestAnAddressWithItsOwnRuleDoesNotWaitBehindItsNeighbours(t *testing.T) {
	const doc = `{domain: api, descriptors: [
  {key: ip, rate_limit: {unit: second, requests_per_unit: 1, quota: {enforcement: per_region}}},
  {key: ip, value: "2001:db8::5", rate_limit: {unlimited: true}}]}`
	synctest.Test(t, func(t *testing.T) {
		store, err := storeWithRules("here", doc)
		if err != nil {
			t.Fatal(err)
		}
		a := aloneOn(t, store)
		time.Sleep(time.Minute)
		wait := func(address string) time.Duration {
			source, network := rules.SourceOf("ip", normal.Address, address, normal.IPv6Bits)
			from := Descriptor{Entries: []Entry{{Key: "ip", Value: network}}, Sources: []rules.Source{source}}
			req := enforce.Request{Domain: "api", AnyOrder: true, Descriptors: []Descriptor{from}}
			began := time.Now()
			if d, err := a.decideWithin(t.Context(), req, 2500*time.Millisecond); err != nil || d.Over {
				t.Errorf("%s: have %+v, %v", address, d, err)
			}
			return time.Since(began)
		}
		var neighbours sync.WaitGroup
		for _, address := range []string{"2001:db8::1", "2001:db8::2", "2001:db8::3"} {
			neighbours.Go(func() { wait(address) })
			synctest.Wait()
		}
		if waited := wait("2001:db8::5"); waited > 0 {
			t.Errorf("the unlimited address has waited for %v", waited)
		}
		neighbours.Wait()
	})
}
