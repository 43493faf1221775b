//go:build !race

package decider

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/core/demand"
	"github.com/quorate/quorate/regional/enforce"
)

// Not under the race detector, where a sync.Pool forgets things on purpose.
func TestADecisionFromPrefetchedTokensAllocatesNothing(t *testing.T) {
	w := newWorld(t, busyRules, copying)
	w.second(5000, d("user=a"), d("two=b"))
	w.seen = make([]demand.Observation, 0, 1000)
	req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=a"), d("two=b")}}
	var dec enforce.Decision
	ctx := context.Background()
	for !dec.Prefetched {
		if w.now += time.Millisecond; w.takes > 10_000 {
			t.Fatal("nothing is prefetched")
		}
		if err := w.e.DecideInto(ctx, w.now, req, &dec); err != nil {
			t.Fatal(err)
		}
	}
	if n := testing.AllocsPerRun(5, func() { _ = w.e.DecideInto(ctx, w.now, req, &dec) }); n != 0 || !dec.Prefetched {
		t.Errorf("%v allocations, from prefetched tokens: %v", n, dec.Prefetched)
	}
}
