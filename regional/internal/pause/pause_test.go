package pause

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyChecksJustAfterAPauseWait(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct {
		reason                string
		pause, after, timeout time.Duration
		want                  time.Duration
	}{
		{"no pause", 0, 0, time.Second, 0},
		{"a hiccup", 100 * ms, 0, time.Second, 0},
		{"a short pause", 399 * ms, 0, time.Second, 50 * ms},
		{"before the next beat", 2 * time.Second, 0, time.Minute, 250 * ms},
		{"while the backlog is read", time.Hour, 500 * ms, time.Minute, 250 * ms},
		{"a short timeout keeps most of its time", 2 * time.Second, 0, 20 * ms, 5 * ms},
		{"afterwards", 2 * time.Second, 1200 * ms, time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			var paused atomic.Int64
			d := NewDetector(func() time.Duration { return time.Since(start) + time.Duration(paused.Load()) })
			go d.Run(t.Context())
			synctest.Wait()
			d.AwaitCancellation(t.Context())
			time.Sleep(time.Second + ms)
			paused.Store(int64(tt.pause))
			time.Sleep(tt.after)

			ctx, cancel := context.WithTimeout(t.Context(), tt.timeout)
			defer cancel()
			began := time.Now()
			d.AwaitCancellation(ctx)
			if have := time.Since(began); have != tt.want {
				t.Errorf("%s: the check waits for %v, want %v", tt.reason, have, tt.want)
			}
		})
	}
}

func TestAnIdleDetectorBeatsRarelyAndStillNoticesAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var paused, readings atomic.Int64
		d := NewDetector(func() time.Duration {
			readings.Add(1)
			return time.Since(start) + time.Duration(paused.Load())
		})
		go d.Run(t.Context())
		synctest.Wait()
		d.AwaitCancellation(t.Context())
		time.Sleep(time.Minute + time.Millisecond)
		readings.Store(0)
		time.Sleep(10 * time.Second)
		if have := readings.Load(); have != 10 {
			t.Errorf("have %d beats in 10 s, want 10", have)
		}

		paused.Store(int64(3 * time.Second))
		began := time.Now()
		d.AwaitCancellation(t.Context())
		if have := time.Since(began); have != maxWait {
			t.Errorf("the check waits for %v, want %v", have, maxWait)
		}
	})
}
