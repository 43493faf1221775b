package regional

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/regional/memory"
)

// claimingStore has one claim, as Redis has one for each name.
type claimingStore struct {
	*memory.Store
	// lag is how long a call takes.
	lag time.Duration

	mu          sync.Mutex
	calls       int
	holder      string
	since, ends time.Time
}

func (s *claimingStore) Claim(_ context.Context, _, by string, age, life time.Duration) (time.Duration, error) {
	time.Sleep(s.lag)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls++
	since := time.Now().Add(-age)
	if left := time.Until(s.ends); left > 0 && s.holder != by && !s.since.After(since) {
		return left, nil
	}
	if life > 0 || s.holder == by {
		s.holder = by
		s.since = since
		s.ends = time.Now().Add(life)
	}
	return 0, nil
}

// partnerStore has 100 tokens a second, and a burst of 1,000.
func partnerStore(t *testing.T) *claimingStore {
	t.Helper()
	buckets, err := storeWithRules("here", `
domain: shop
descriptors:
- {key: tokens, rate_limit: {unit: second, requests_per_unit: 100, quota: {burst: 1000, standing_share: 1}}}`)
	if err != nil {
		t.Fatal(err)
	}
	return &claimingStore{Store: buckets}
}

func tokensFor(hits uint64) Request {
	partner := Descriptor{Entries: []Entry{{Key: "tokens", Value: "partner"}}, Hits: &hits}
	return Request{Domain: "shop", Descriptors: []Descriptor{partner}}
}

func TestCheapWaitsDoNotOvertakeACostlyOne(t *testing.T) {
	for _, c := range []struct {
		why         string
		sameAgent   bool
		most, pause time.Duration // of the cheap calls
	}{
		{"at another agent", false, 30 * time.Second, 0},
		{"at another agent, below the limit", false, 30 * time.Second, 2200 * time.Millisecond},
		{"short waits at another agent", false, 100 * time.Millisecond, 50 * time.Millisecond},
		{"short waits at the same agent", true, 100 * time.Millisecond, 50 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := partnerStore(t)
			costly := aloneOn(t, store)
			cheap := costly
			if !c.sameAgent {
				cheap = aloneOn(t, store)
			}
			if d, err := costly.decideWithin(t.Context(), tokensFor(1000), time.Second); err != nil || d.Over {
				t.Fatalf("have %+v, %v", d, err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			var workers sync.WaitGroup
			for range 2 {
				workers.Go(func() {
					for ctx.Err() == nil {
						time.Sleep(c.pause)
						_, _ = cheap.decideWithin(ctx, tokensFor(100), c.most) // a worker asks again in any case
					}
				})
			}
			time.Sleep(5 * time.Second)
			for turn := range 3 {
				began := time.Now()
				d, err := costly.decideWithin(ctx, tokensFor(1000), 30*time.Second)
				if took := time.Since(began); err != nil || d.Over || took > 13*time.Second { // one queue takes 12 s
					t.Errorf("%s, turn %d: have %v, denied: %v, after %v", c.why, turn, err, d.Over, took)
				}
			}
			cancel()
			workers.Wait()
		})
	}
}

func TestAWaitThatNeedNotWaitDoesNotPayForClaims(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := partnerStore(t)
		store.lag = time.Millisecond
		l := limiter(t, aloneOn(t, store), "tokens", "partner")
		began := time.Now()
		for range 500 {
			if err := l.Wait(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		took := time.Since(began)
		time.Sleep(time.Second)
		if _, err := l.Allow(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		store.mu.Lock()
		defer store.mu.Unlock()
		if took > 0 || store.calls != 1 {
			t.Errorf("want no time, and one look in the background; have %v and %d calls", took, store.calls)
		}
	})
}

func TestAWaitBehindOthersLearnsThatItCanNeverFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := aloneOn(t, partnerStore(t))
		var ahead sync.WaitGroup
		for range 2 {
			ahead.Go(func() {
				if d, err := a.decideWithin(t.Context(), tokensFor(1000), 30*time.Second); err != nil || d.Over {
					t.Errorf("have %+v, %v", d, err)
				}
			})
			synctest.Wait()
		}
		for hits, want := range map[uint64]bool{1000: false, 1001: true} {
			d, err := a.decideWithin(t.Context(), tokensFor(hits), time.Second)
			if err != nil || !d.Over || never(d) != want {
				t.Errorf("%d hits: have %+v, %v", hits, d, err)
			}
		}
		ahead.Wait()
	})
}

// slowClaims takes a millisecond for each claim.
type slowClaims struct {
	Store
	begun atomic.Int64
}

func (s *slowClaims) Claim(context.Context, string, string, time.Duration, time.Duration) (time.Duration, error) {
	s.begun.Add(1)
	time.Sleep(time.Millisecond)
	return 0, nil
}

func TestThousandsOfClaimsTakeFewConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const waits = 2000
		store := new(slowClaims)
		c := newClaims(store)
		var leftOut atomic.Int64
		for range waits {
			go func() {
				if _, err := c.claim("key", 0, time.Second); err != nil {
					leftOut.Add(1)
				}
			}()
		}
		synctest.Wait()
		if store.begun.Load() != maxClaimCalls || leftOut.Load() != waits-maxClaims {
			t.Errorf("%d calls are under way, and %d claims are left out at once", store.begun.Load(), leftOut.Load())
		}
		time.Sleep(claimTimeout)
		if store.begun.Load() != maxClaims {
			t.Errorf("%d claims were sent, want %d", store.begun.Load(), maxClaims)
		}
	})
}
