package world

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/vclock"
	"github.com/quorate/quorate/sim/workload"
)

// A key without standing shares is served from its first request on, if its first
// lease comes within cold_start_wait.
func TestTheFirstRequestOfAKeyWaitsForItsLease(t *testing.T) {
	for _, tt := range []struct {
		reason           string
		oneWay           quota.Micros
		admitted, waited bool
	}{
		{"the coordinator is near", 20_000, true, true},
		{"farther away than the wait is long", 600_000, false, true},
	} {
		p := quiet(20, "burst: 40, standing_share: 0")
		p.Faults.Network.Delay = tt.oneWay
		p.Faults.Log.Commit = 5000
		// One burst of requests, after the regions have their sessions.
		p.Load = []Load{{Region: p.Regions[0].Name, Cost: 1, Curve: workload.Curve{Points: []workload.Point{
			{At: 0}, {At: 10 * time.Second}, {At: 10 * time.Second, PerSecond: 40},
			{At: 10*time.Second + 200*time.Millisecond, PerSecond: 40}, {At: 10*time.Second + 200*time.Millisecond},
		}}}}
		r, err := Run(p, 1, Options{})
		if err != nil {
			t.Fatal(err)
		}
		k := r.Keys[0]
		if k.Offered == 0 {
			t.Fatalf("%s: nobody asked", tt.reason)
		}
		if have := k.Admitted == k.Offered; have != tt.admitted {
			t.Errorf("%s: admitted %v of %v", tt.reason, k.Admitted, k.Offered)
		}
		if have := r.Counts["requests that waited for a first lease"] > 0; have != tt.waited {
			t.Errorf("%s: waited: have %v, want %v", tt.reason, have, tt.waited)
		}
	}
}

// Without a standing share, each of these rare requests needs a new lease, for which its caller has no time.
func TestAHastyCallerIsOwedALeaseForTheRetry(t *testing.T) {
	for delay, wantBroken := range map[quota.Micros]bool{20 * millisecond: false, 400 * millisecond: true} {
		p := nearby("unit: minute, requests_per_unit: 5, quota: {standing_share: 0}", 2, 1)
		p.Faults.Network.Delay = delay
		p.Deadline = 20 * millisecond
		p.Heal = p.Start
		p.Duration = 3600 * quota.Second
		p.Final = []Load{{Region: "eu", Curve: workload.Steady(0.008), Cost: 1}}
		r, err := Run(p, 1, Options{})
		if err != nil || (len(r.Violations) > 0) != wantBroken {
			t.Errorf("%v from the coordinators: have %v, %v", delay.Duration(), r.Violations, err)
		}
	}
}

func TestWaitsDoNotRefillABucketAheadOfASlowClock(t *testing.T) {
	w := begun(t, quiet(20, ""))
	a := w.regions[0].agents[0]
	a.mono = vclock.NewClock(0, -4900)
	c := &caller{now: a.now()}
	for _, a.region.down = range []bool{false, true} {
		w.pass(quota.Second)
		a.addWait(c, quota.Second.Duration())
	}
	if c.now != a.now() {
		t.Errorf("the request is at %v, and its agent at %v", c.now, a.now())
	}
}
