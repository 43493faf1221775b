package adminapi_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc/adminapi"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestFlushCollectsTwiceAndGivesUpOnSlowRegions(t *testing.T) {
	for collectDelay, want := range map[time.Duration]int32{100 * time.Millisecond: 2, time.Hour: 0} {
		synctest.Test(t, func(t *testing.T) {
			books := &rpctest.StubBooks{CollectDelay: collectDelay}
			start := time.Now()
			err := adminapi.Flush(t.Context(), books, usage.All)
			if have := books.Collected.Load(); err != nil || have != want || time.Since(start) > billing.FlushWithin {
				t.Errorf("have %v and %d batches after %v, want %d", err, have, time.Since(start), want)
			}
		})
	}
}
