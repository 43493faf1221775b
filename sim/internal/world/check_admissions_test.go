package world

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/workload"
)

func TestARegionMayOnlyRoundUpWhatIsReserved(t *testing.T) {
	const second, minute = quota.Second, 60 * quota.Second
	capacity := func(millionths quota.Tokens, per quota.Micros) quota.Capacity {
		return quota.Capacity{Rate: quota.Rate{Tokens: millionths, Per: per}, Burst: quota.Token}
	}
	for _, tt := range []struct {
		used, reserved quota.Capacity
		want           bool
	}{
		{capacity(1, second), capacity(2, minute), true},
		{capacity(1, second), capacity(0, minute), false},
		{capacity(2, second), capacity(60, minute), false},
		{capacity(60, minute), capacity(1, second), true},
		{capacity(61, minute), capacity(1, second), false},
		{capacity(3, minute), capacity(2, minute), false},
	} {
		if have := isWithinReserved(tt.used, tt.reserved); have != tt.want {
			t.Errorf("%v within %v: have %v", tt.used, tt.reserved, have)
		}
	}
}

// eu has lent its share to us, and then gets no answers. Its syncs keep its session alive until the share has woken.
func TestAWokenShareStaysAwakeThroughAFailover(t *testing.T) {
	p := quiet(100, "")
	p.Timing = quota.DefaultTiming()
	p.Timing.WakeAfter = 22 * time.Second
	p.Duration = 45 * quota.Second
	p.Load = []Load{{Region: "us", Curve: workload.Steady(200)}}
	w := begun(t, p)
	w.pass(5 * quota.Second)
	eu := w.region("eu")
	w.net.Cut(nodeName, "eu")
	w.tolerances.Happen(tolerance.Partition)
	w.pass(24 * quota.Second)
	w.net.Cut("eu", nodeName)
	eu.store.Drop(w.session(eu).ID) // as a late answer does, so that the next charge clears the lease
	if !w.admits(eu.agents[0], 1) {
		t.Fatal("the share has not woken")
	}
	eu.failOver(completeReplica)
	eu.agents[0].local.RefreshSoon()
	w.pass(100 * millisecond)
	isAdmitted := w.admits(eu.agents[0], 1)
	if a := w.truth.Account(w.keys[0].key); !isAdmitted || a.Reserved("eu").Covers(a.Share("eu")) {
		t.Fatalf("admitted is %v, and the ledger counts %v; want a request on a lent share", isAdmitted, a.Reserved("eu"))
	}
	if _, over := finish(t, w); over > 0 {
		t.Errorf("%d requests too many", over)
	}
}
