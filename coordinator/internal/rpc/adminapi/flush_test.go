package adminapi_test

import (
	"context"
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

func TestAnAnnouncementEndsAfterTwoSecondsOrHalfOfTheDeadline(t *testing.T) {
	for name, tc := range map[string]struct{ collectDelay, deadline, want time.Duration }{
		"the regions answer":     {collectDelay: 900 * time.Millisecond, deadline: time.Hour, want: 1800 * time.Millisecond},
		"a region hangs":         {collectDelay: time.Hour, deadline: time.Hour, want: 2 * time.Second},
		"the caller cannot wait": {collectDelay: time.Hour, deadline: time.Second, want: time.Second / 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), tc.deadline)
			defer cancel()
			start := time.Now()
			adminapi.Announce(ctx, &rpctest.StubBooks{CollectDelay: tc.collectDelay}, usage.All)
			if have := time.Since(start); have != tc.want {
				t.Errorf("%s: it has taken %v, want %v", name, have, tc.want)
			}
		})
	}
}
