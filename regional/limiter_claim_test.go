package regional

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// claimingStore has its buckets in memory, and its claims in Redis.
type claimingStore struct {
	*memory.Store
	redis *redisbucket.Store
	calls atomic.Int64
}

func (s *claimingStore) Claim(ctx context.Context, name, by string, age, life time.Duration) (time.Duration, error) {
	s.calls.Add(1)
	return s.redis.Claim(ctx, name, by, age, life)
}

func TestACostlyWaitGetsItsTurnBesideCheapOnesAtAnotherAgent(t *testing.T) {
	buckets, err := memory.WithRules("here", `
domain: shop
descriptors:
- {key: tokens, rate_limit: {unit: second, requests_per_unit: 1000, quota: {standing_share: 1}}}`)
	if err != nil {
		t.Fatal(err)
	}
	redis, err := redisbucket.New(redisbucket.Config{URL: redistest.Run(t).URL(), Region: "here", Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = redis.Close() })
	store := &claimingStore{Store: buckets, redis: redis}
	cheap := limiter(t, aloneOn(t, store), "tokens", "partner")
	costly := limiter(t, aloneOn(t, store), "tokens", "partner")
	if err := cheap.WaitN(t.Context(), 1000); err != nil || store.calls.Load() > 0 {
		t.Fatalf("a request that need not wait: have %v, and %d calls for claims", err, store.calls.Load())
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	var workers sync.WaitGroup
	var cheapTurns atomic.Int64
	for range 2 {
		workers.Go(func() {
			for cheap.WaitN(ctx, 100) == nil {
				cheapTurns.Add(1)
			}
		})
	}
	for turn := range 3 {
		began := time.Now()
		if err := costly.WaitN(ctx, 1000); err != nil {
			t.Errorf("turn %d: %v", turn, err)
		}
		t.Logf("turn %d took %v; one queue takes 1.2 s", turn, time.Since(began))
	}
	cancel()
	workers.Wait()
	if turns := cheapTurns.Load(); turns == 0 {
		t.Error("the cheap calls got no turn")
	}
}
