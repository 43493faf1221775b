package shed

import (
	"context"
	"errors"
	"testing"
	"time"
)

// sendWithin returns how soon a request that arrives now must be sent, or 0 if it cannot be shed late.
func sendWithin(a *AdmissionQueue, kind Kind, timeout time.Duration) time.Duration {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if at, ok := a.SendBy(ctx, kind); ok {
		return time.Until(at)
	}
	return 0
}

func TestOnlyChecksWithShortDeadlinesAreShedLate(t *testing.T) {
	runRig(t, redis, func(t *testing.T, r *rig) {
		r.grpc.cfg.MinWait = 5 * ms
		if have := sendWithin(r.grpc, Check, 21*ms); have != 14*ms {
			t.Errorf("before the overload: have %v", have)
		}
		r.offer(&traffic{queue: r.grpc, kind: Check, timeout: 20 * ms}, 2*capacity, time.Second)
		r.offer(&traffic{queue: r.http, kind: Check, timeout: 20 * ms}, 2*capacity, time.Second)
		time.Sleep(700 * ms)
		for reason, tt := range map[string]struct {
			queue         *AdmissionQueue
			kind          Kind
			timeout, want time.Duration
		}{
			"a short deadline":         {r.grpc, Check, 21 * ms, 7 * ms},
			"a long one":               {r.grpc, Check, time.Second, 0},
			"one below twice MinWait":  {r.grpc, Check, 9 * ms, 0},
			"one that a client chose":  {r.http, Check, 21 * ms, 0},
			"a cost must be billed":    {r.grpc, Cost, 21 * ms, 0},
			"and so must a settlement": {r.grpc, Settlement, 21 * ms, 0},
		} {
			if have := sendWithin(tt.queue, tt.kind, tt.timeout); have != tt.want {
				t.Errorf("%s: want %v, have %v", reason, tt.want, have)
			}
		}
		r.callers.Wait()
	})
}

func TestALateCheckIsReportedAsShedOnlyInAnOverload(t *testing.T) {
	runRig(t, redis, func(t *testing.T, r *rig) {
		if err := r.grpc.Late(); !errors.Is(err, context.DeadlineExceeded) || r.gate.Report().Checks != 0 {
			t.Errorf("before the overload: have %v", err)
		}
		flood := traffic{queue: r.grpc, kind: Check, timeout: 20 * ms}
		r.offer(&flood, 2*capacity, time.Second)
		time.Sleep(700 * ms)
		if err := r.grpc.Late(); !errors.Is(err, ErrOverloaded) {
			t.Errorf("have %v", err)
		}
		r.callers.Wait()
		if want, have := flood.shed()+1, r.gate.Report().Checks; have != want {
			t.Errorf("%d were shed, and %d reported", want, have)
		}
	})
}
