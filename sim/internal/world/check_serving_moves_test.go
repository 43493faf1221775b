package world

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/workload"
)

// During an outage of the largest region, eu pays for the customers of us with its share. Then us fails, which holds
// little. Most free slots are in the share of the largest region, and no lease can bring them to eu.
func TestACustomerWhoMovesIsServedFromTheShareOfAThirdRegion(t *testing.T) {
	const limit = `unit: second, unit_multiplier: 15, requests_per_unit: 40,
		quota: {algorithm: sliding_window_log, standing_share: 0.9}`
	p := servingPlan(limit, 3, 2, 0)
	p.Features = append(p.Features, draw.MovingCustomers.Name)
	p.Regions[0].Weight = 1
	p.Regions[1].Weight = 1
	p.Regions[2].Weight = 4
	largest := p.Regions[2].Name
	at := func(second quota.Micros) quota.Micros { return p.Start + second*quota.Second }
	p.Events = []Event{
		{At: at(1), Kind: plan.Outage, Region: largest}, {At: at(10), Kind: plan.Back, Region: largest},
		{At: at(12), Kind: plan.Outage, Region: "us"},
	}
	p.Duration = at(32)
	if r := keeps(t, p, 1); r.Counts[servingRequests] < 60 {
		t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
	}
}

// The customer holds the share of eu, and moves there. The sessions of both regions end, in either order.
func TestACustomerWhoMovesIsServedWhileBothStoresAreDown(t *testing.T) {
	for earlier := -4 * quota.Second; earlier <= 8*quota.Second; earlier += 1500 * millisecond {
		t.Run(fmt.Sprint("eu fails ", earlier.Duration(), " earlier"), func(t *testing.T) {
			t.Parallel()
			p := servingPlan(smallLimits["2 a second"], 2, 2, 20*quota.Second)
			p.Regions[1].Weight = 2
			p.Rules = append(p.Rules, draw.TenantRules("token_bucket"))
			p.Features = append(p.Features, draw.SharedLimit.Name, draw.MovingCustomers.Name)
			p.Events = append(p.Events, Event{At: p.Events[0].At - earlier, Kind: plan.Outage, Region: "eu"})
			p.Duration = p.Events[1].At
			for seed := range uint64(4) { // the users of the tenant move or not
				keeps(t, p, seed)
			}
		})
	}
}

// The customer holds the large share of eu, and moves there. They spend the initial burst of its agents while that
// share is lent, and need its tally after their lease has ended.
func TestACustomerWhoHasSpentALentShareIsServedAfterItWakes(t *testing.T) {
	for earlier := -6 * quota.Second; earlier <= 6*quota.Second; earlier += 2 * quota.Second {
		t.Run(fmt.Sprint("eu fails ", earlier.Duration(), " earlier"), func(t *testing.T) {
			t.Parallel()
			const limit = "unit: second, requests_per_unit: 4, quota: {standing_share: 0.9, burst: 40}"
			p := servingPlan(limit, 2, 2, 22*quota.Second)
			p.Regions[0].Weight = 1
			p.Regions[1].Weight = 5
			p.Features = append(p.Features, draw.MovingCustomers.Name)
			failsAt := p.Events[0].At - earlier
			p.Events = append(p.Events,
				Event{At: failsAt, Kind: plan.Outage, Region: "eu"},
				Event{At: failsAt + 13*quota.Second, Kind: plan.Back, Region: "eu"},
				Event{At: failsAt + 15*quota.Second, Kind: plan.Outage, Region: "eu"})
			p.Duration = p.Events[1].At
			for seed := range uint64(3) {
				keeps(t, p, seed)
			}
		})
	}
}

// After a brief outage, us surrenders a nearly full lease, which follows the customer to eu. The store of eu fails
// for a while, and then that of us again.
func TestACustomerWhoseLeaseHasFollowedThemIsServedInTheNextOutage(t *testing.T) {
	for _, next := range []quota.Micros{54, 64} {
		p := servingPlan("unit: second, requests_per_unit: 1, quota: {standing_share: 0, burst: 40}", 3, 2, 0)
		p.Features = append(p.Features, draw.MovingCustomers.Name)
		at := func(second quota.Micros) quota.Micros { return p.Start + second*quota.Second }
		p.Events = []Event{
			{At: at(30), Kind: plan.Outage, Region: "us"}, {At: at(34), Kind: plan.Back, Region: "us"},
			{At: at(38), Kind: plan.Outage, Region: "eu"}, {At: at(next - 3), Kind: plan.Back, Region: "eu"},
			{At: at(next), Kind: plan.Outage, Region: "us"},
		}
		p.Duration = at(next + 15)
		if r := keeps(t, p, 1); r.Counts[servingRequests] < 15 {
			t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
		}
	}
}

// The client asks for 6 of 10 a second, and the store recovers with a whole window of approvals. If these counted from
// the recovery, the next window would need 180 of 150 slots.
func TestApprovalsLeaveASlidingWindowInTimeAfterARecovery(t *testing.T) {
	const limit = `unit: second, unit_multiplier: 15, requests_per_unit: 150,
		quota: {algorithm: sliding_window_log, standing_share: 0.1}`
	p := servingPlan(limit, 2, 2, 16*quota.Second)
	p.Features = p.Features[:1]
	p.Load = []Load{{Region: "us", Curve: workload.Step(0, 6, 5*time.Second)}}
	p.Duration = p.Events[1].At + 20*quota.Second
	r := keeps(t, p, 1)
	if k := r.Keys[0]; k.Offered-k.Admitted > 5*quota.Token {
		t.Errorf("%v of %v are admitted", k.Admitted, k.Offered)
	}
}

// The store of eu fails before the region has its first rules, so its agents are not ready.
func TestNoCustomerMovesToARegionWithoutRules(t *testing.T) {
	p := servingPlan(smallLimits["10 a second"], 3, 1, 15*quota.Second)
	p.Features = append(p.Features, draw.MovingCustomers.Name)
	p.Events = append(p.Events,
		Event{At: 0, Kind: plan.Outage, Region: "eu"}, Event{At: p.Events[1].At, Kind: plan.Back, Region: "eu"})
	if r := keeps(t, p, 1); r.Counts[servingRequests] < 200 {
		t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
	}
}

// The client has a lease of most of the window in us, and then asks only eu. The recall of that lease is waiting when
// the store recovers. Only the agent that gets it finds the store at once, and the others have most of the approvals.
func TestAClientWhoMovesGetsNoWindowTwice(t *testing.T) {
	for _, algorithm := range []string{"fixed_window", "sliding_window_log"} {
		for _, outage := range []time.Duration{9 * time.Second, 30 * time.Second} {
			const limit = "unit: minute, unit_multiplier: 2, requests_per_unit: 1200, quota: {algorithm: %s}"
			p := servingPlan(fmt.Sprintf(limit, algorithm), 3, 4, quota.MicrosOf(outage))
			p.Faults.Network.Delay = 10 * millisecond
			p.Features = p.Features[:1]
			p.Load = []Load{
				{Region: "us", Curve: workload.Burst(300, 10*time.Second, 2*time.Second)},
				{Region: "eu", Curve: workload.Step(0, 60, 12*time.Second)},
				{Region: "eu", Cost: 10, Curve: workload.Burst(200, 12*time.Second+outage, 10*time.Second)},
			}
			w := begun(t, p)
			w.loop.At(p.Events[1].At-1, func() {
				for _, a := range w.region("us").agents[1:] {
					a.watching.set = false
					a.watching.in(1400 * millisecond)
				}
			})
			r, _ := finish(t, w)
			have, approved := r.Keys[0].Admitted.Floor(), r.Counts["approvals from another region's tally"]
			if have > 1200+20 || approved < 20 {
				t.Errorf("%s, %v: have %d requests and %d approvals, want about 1,200", algorithm, outage, have, approved)
			}
		}
	}
}

func TestServingExcusesOnlyTheImmediateRepeatOfADenial(t *testing.T) {
	const interval = 200 * millisecond
	for _, tt := range []struct {
		reason        string
		waited, later quota.Micros
		want          string
	}{
		{"the next request", 150 * millisecond, 50 * millisecond, ""},
		{"the one after it", 150 * millisecond, 50*millisecond + interval, "Serving"},
		{"the repeat of a repeat", 0, 50 * millisecond, "Serving"},
	} {
		w := begun(t, servingPlan(smallLimits["2 a second"], 2, 1, quota.Second))
		w.tolerances.Happen(tolerance.StoreOutage)
		c := &steadyCustomer{region: w.region("us"), interval: interval}
		c.noteDenial(w.loop.Now() - tt.waited)
		w.loop.Run(w.loop.Now() + tt.later)
		c.judge(c.region.agents[0], w.loop.Now(), false)
		if have := broken(w); have != tt.want {
			t.Errorf("%s: have %q broken, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestServingExcusesTheRepeatOfAnothersDenialOnlyUnderASharedLimit(t *testing.T) {
	for sharesLimit, want := range map[bool]string{true: "", false: "Serving"} {
		w := begun(t, servingPlan(smallLimits["2 a second"], 2, 1, quota.Second))
		w.tolerances.Happen(tolerance.StoreOutage)
		denied := &steadyCustomer{region: w.region("us"), interval: quota.Second}
		other := &steadyCustomer{region: w.region("us"), interval: quota.Second}
		if sharesLimit {
			denied.sharers = []*steadyCustomer{denied, other}
		}
		denied.noteDenial(w.loop.Now() - 150*millisecond)
		other.judge(other.region.agents[0], w.loop.Now(), false)
		if have := broken(w); have != want {
			t.Errorf("sharing %v: have %q broken, want %q", sharesLimit, have, want)
		}
	}
}

// Each customer has had their one charge that outlasts its wait.
func TestServingExcusesOnlyTheFirstSecondOfADistantMove(t *testing.T) {
	const far, near = 120 * millisecond, 40 * millisecond
	for _, tt := range []struct {
		reason             string
		asks               string
		limits             int
		delay, after, took quota.Micros
		want               string
	}{
		{"they have just moved", "eu", 2, far, 200 * millisecond, longestWait, ""},
		{"a second later", "eu", 2, far, quota.Second, longestWait, "Serving"},
		{"at home", "us", 2, far, 200 * millisecond, longestWait, "Serving"},
		{"one limit", "eu", 1, far, 200 * millisecond, longestWait, "Serving"},
		{"near the leader", "eu", 2, near, 200 * millisecond, longestWait, "Serving"},
		{"without a wait", "eu", 2, far, 200 * millisecond, 0, ""},
	} {
		p := servingPlan(smallLimits["2 a second"], 2, 1, quota.Second)
		p.Faults.Network.Delay = tt.delay
		w := begun(t, p)
		w.tolerances.Happen(tolerance.StoreOutage)
		sentAt := w.loop.Now() - tt.took
		c := &steadyCustomer{region: w.region("us"), outlasted: 1}
		c.request.Descriptors = make([]enforce.Descriptor, tt.limits)
		c.region.knownDownAt = sentAt - tt.after
		c.judge(w.region(tt.asks).agents[0], sentAt, false)
		if have := broken(w); have != tt.want {
			t.Errorf("%s: have %q broken, want %q", tt.reason, have, tt.want)
		}
	}
}
