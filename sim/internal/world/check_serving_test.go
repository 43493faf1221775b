package world

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/workload"
)

const (
	servingRequests = "requests that the promise Serving judges"
	deniedByStore   = "denials of steady customers while their store works"
)

// smallLimits are those whose agents' parts are smallest.
var smallLimits = map[string]string{
	"10 a second":           "unit: second, requests_per_unit: 10",
	"2 a second":            "unit: second, requests_per_unit: 2",
	"240 a minute":          "unit: minute, requests_per_unit: 240",
	"60 in a fixed minute":  "unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window}",
	"240 in a fixed minute": "unit: minute, requests_per_unit: 240, quota: {algorithm: fixed_window}",
	"4 in any second":       "unit: second, requests_per_unit: 4, quota: {algorithm: sliding_window_log}",
	"240 in any minute":     "unit: minute, requests_per_unit: 240, quota: {algorithm: sliding_window_log}",
}

// servingPlan has steady customers in us, which is 160 ms from the leader. They are active for 12 seconds before its
// store fails, so they hold leases.
func servingPlan(limit string, regions, agents int, outage quota.Micros) Plan {
	p := outagePlan(limit, agents, outage+20*quota.Second)
	p.Regions = p.Regions[:regions]
	p.Faults.Network.Delay = 80 * millisecond
	p.Features = append(p.Features, draw.SteadyCustomers.Name)
	from := p.Start + 12*quota.Second
	p.Events = []Event{{At: from, Kind: plan.Outage, Region: "us"}, {At: from + outage, Kind: plan.Back, Region: "us"}}
	return p
}

func TestSteadyCustomersAreServedThroughAnOutage(t *testing.T) {
	for event, shape := range map[string]func(limit string) Plan{
		"three regions":             func(limit string) Plan { return servingPlan(limit, 3, 4, 15*quota.Second) },
		"one region, twelve agents": func(limit string) Plan { return servingPlan(limit, 1, 12, 15*quota.Second) },
		"longer than a window":      func(limit string) Plan { return servingPlan(limit, 1, 2, 80*quota.Second) },
		"flaps": func(limit string) Plan {
			p := servingPlan(limit, 3, 4, 30*quota.Second)
			flap(&p, 3*quota.Second, 3*quota.Second)
			return p
		},
	} {
		for name, limit := range smallLimits {
			t.Run(event+"/"+name, func(t *testing.T) {
				t.Parallel()
				if r := keeps(t, shape(limit), 1); r.Counts[servingRequests] < 12 {
					t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
				}
			})
		}
	}
}

// The session outlasts the outage, and the store's bucket has had room for only one second of its refill.
func TestSteadyCustomersAreServedAfterABriefOutage(t *testing.T) {
	for _, tt := range []struct{ regions, agents int }{{1, 1}, {1, 2}, {1, 4}, {3, 1}, {3, 2}} {
		for _, name := range []string{"10 a second", "2 a second"} {
			p := servingPlan(smallLimits[name], tt.regions, tt.agents, 8*quota.Second)
			if have := keeps(t, p, 1).Counts[deniedByStore]; have > 0 {
				t.Errorf("%s, %+v: %d denials", name, tt, have)
			}
		}
	}
}

// A failover ends the leases, and the outage begins before the new ones have any tokens.
func TestSteadyCustomersAreServedInAnOutageRightAfterAFailover(t *testing.T) {
	const slowRefill = "unit: minute, requests_per_unit: 20, quota: {standing_share: 0}"
	const slowWindow = "unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}"
	for limit, regions := range map[string]int{slowRefill: 3, slowWindow: 1, smallLimits["4 in any second"]: 3} {
		for i := range quota.Micros(12) {
			p := servingPlan(limit, regions, 4, 50*quota.Second)
			p.Events[0].At += i * 510 * millisecond
			p.Duration = p.Events[1].At
			w := begun(t, p)
			failoverAt := p.Events[0].At - 260*millisecond
			w.loop.At(failoverAt, func() { w.region("us").failOver(completeReplica) })
			finish(t, w)
		}
	}
}

// The session ends between two requests, and the region has no share to fall back on.
func TestSlowSteadyCustomersAreServedWhenTheirLeaseEnds(t *testing.T) {
	for i := range quota.Micros(4) {
		p := servingPlan("unit: minute, requests_per_unit: 10, quota: {standing_share: 0}", 1, 4, 70*quota.Second)
		p.Events[0].At += (40 + 3*i) * quota.Second
		if r := keeps(t, p, 1); r.Counts[servingRequests] < 2 {
			t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
		}
	}
}

// The customers hold the share of another region, whose session ends. us then surrenders tokens that no pool can keep.
func TestSteadyCustomersAreServedAfterTheirRegionHasReturnedALentShare(t *testing.T) {
	p := servingPlan("unit: second, requests_per_unit: 4, quota: {burst: 40}", 2, 4, 0)
	p.Regions[1].Weight = 5
	other := p.Regions[1].Name
	at := func(second quota.Micros) quota.Micros { return p.Start + second*quota.Second }
	p.Events = []Event{
		{At: at(100), Kind: plan.Outage, Region: other}, {At: at(108), Kind: plan.Outage, Region: "us"},
		{At: at(112), Kind: plan.Back, Region: other}, {At: at(114), Kind: plan.Back, Region: "us"},
		{At: at(124), Kind: plan.Outage, Region: "us"},
	}
	p.Duration = at(132)
	keeps(t, p, 1)
}

// No agent has seen the store of the open session die, so the region has to wait until that session expires.
func TestSteadyCustomersAreServedWhileTheLeaderRefusesASession(t *testing.T) {
	p := servingPlan("unit: second, requests_per_unit: 20, quota: {standing_share: 0}", 1, 1, 8*quota.Second)
	p.Start = p.Events[0].At
	p.Duration = p.Events[1].At
	flap(&p, 300*millisecond, 200*millisecond)
	p.Start -= 12 * quota.Second
	w := begun(t, p)
	w.loop.At(p.Events[0].At+100*millisecond, func() {
		us := w.region("us")
		us.failOver(completeReplica)
		us.agents[0].died = ""
	})
	if r, _ := finish(t, w); r.Counts[servingRequests] < 40 || r.Counts[deniedByStore] > 0 {
		t.Errorf("%d requests are judged, and %d others denied", r.Counts[servingRequests], r.Counts[deniedByStore])
	}
}

// The last report before the outage shows that the standing share is nearly spent. The lease of the whole window
// follows.
func TestALeaseJustBeforeAnOutageIsStrandedToo(t *testing.T) {
	for before := 14 * quota.Second; before <= 22*quota.Second; before += quota.Second {
		p := servingPlan(smallLimits["60 in a fixed minute"], 1, 12, 15*quota.Second)
		p.Features = []string{draw.SteadyCustomers.Name}
		p.Start = 25 * quota.Second
		p.Events[0].At = p.Start + before
		p.Events[1].At = p.Events[0].At + 15*quota.Second
		p.Duration = p.Events[1].At + quota.Second
		keeps(t, p, 1)
	}
}

// One agent has more charges open for this customer than it would while it can wait for leases.
func TestAFastSteadyCustomerIsServed(t *testing.T) {
	p := servingPlan("unit: second, requests_per_unit: 600, quota: {standing_share: 0.1}", 1, 1, 3*quota.Second)
	p.Faults.Network.Delay = 120 * millisecond
	p.Duration = p.Events[1].At + quota.Second
	if r := keeps(t, p, 1); r.Counts[servingRequests] < 800 {
		t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
	}
}

// The store is back for less than a round trip at a time. So the leader hears of the region, and no answer is stored.
// The session has to end before the shares wake, because the pool, which has most of this limit, would stop paying.
func TestSteadyCustomersAreServedWhileNoAnswerIsStored(t *testing.T) {
	const limit = "unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1}"
	p := servingPlan(limit, 1, 5, 80*quota.Second)
	flap(&p, 1500*millisecond, 150*millisecond)
	if r := keeps(t, p, 1); r.Counts[servingRequests] < 60 {
		t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
	}
}

func TestThePromiseServingNoticesDenials(t *testing.T) {
	w := begun(t, servingPlan(smallLimits["2 a second"], 1, 4, 8*quota.Second))
	w.loop.At(w.plan.Events[0].At, func() { w.net.Cut(nodeName, "us") }) // unknown to the checker
	w.run()
	if have := broken(w); have != "Serving" {
		t.Errorf("have %q broken, want Serving", have)
	}
}

// A greedy client has the only region to themselves. Neither what they have spent before an outage, nor what is
// approved during it, is theirs again in the same window.
func TestAnOutageAddsLittleToAWindow(t *testing.T) {
	for _, algorithm := range []string{"fixed_window", "sliding_window_log"} {
		for _, startsAfter := range []time.Duration{0, 12 * time.Second} {
			limit := fmt.Sprintf("unit: hour, requests_per_unit: 3600, quota: {algorithm: %s}", algorithm)
			p := servingPlan(limit, 1, 4, 60*quota.Second)
			p.Features = p.Features[:1]
			p.Load = []Load{
				{Region: "us", Cost: 100, Curve: workload.Burst(40, startsAfter, 4*time.Second)},
				{Region: "us", Curve: workload.Steady(3)},
				{Region: "us", Cost: 10, Curve: workload.Burst(400, 72*time.Second, 6*time.Second)},
			}
			const most = 3600 + 100 + 4 + 1 // the largest cost, a hit for each agent, and a second of the rate
			have := keeps(t, p, 1).Keys[0].Admitted.Floor()
			if have < 3500 || have > most-50 {
				t.Errorf("%s from %v: have %d requests, want 3,600 and hardly more", algorithm, startsAfter, have)
			}
		}
	}
}

// The store is never up for long enough to hand out its lease, which refills through all flaps.
func TestFlapsLetNoLeaseKeepWhatWasApproved(t *testing.T) {
	p := servingPlan("unit: second, requests_per_unit: 1, quota: {standing_share: 0, burst: 40}", 1, 2, 40*quota.Second)
	p.Features = p.Features[:1]
	p.Load = []Load{{Region: "us", Curve: workload.Steady(20)}}
	p.Start += 5 * quota.Second
	flap(&p, 3*quota.Second, 1200*millisecond)
	p.Start -= 5 * quota.Second
	p.Duration += 10 * quota.Second
	if r := keeps(t, p, 1); r.Counts["approvals from a tally"] < 20 {
		t.Errorf("have %d approvals", r.Counts["approvals from a tally"])
	}
}

// The region's share is the whole limit, so the key has no account, although the client spends all of it.
func TestNoUnpaidHitIsWaivedWhileItsKeyIsInUse(t *testing.T) {
	p := servingPlan("unit: second, requests_per_unit: 2, quota: {standing_share: 1}", 1, 2, 40*quota.Second)
	p.Features = p.Features[:1]
	p.Deadline = 20 * millisecond
	p.Load = []Load{{Region: "us", Curve: workload.Steady(8)}}
	if _, over := finish(t, begun(t, p)); over < 2 {
		t.Errorf("the client is only %d ahead, so no hit was unpaid", over)
	}
}

// The region has the whole window as its share, so the planner has nothing to give, and does not follow the key.
func TestAWindowThatWasSpentBeforeAnOutageStaysSpent(t *testing.T) {
	const limit = "unit: hour, requests_per_unit: 3600, quota: {algorithm: fixed_window, standing_share: 1}"
	p := servingPlan(limit, 1, 4, 60*quota.Second)
	p.Features = p.Features[:1]
	p.Load = []Load{
		{Region: "us", Cost: 100, Curve: workload.Burst(40, 0, 4*time.Second)},
		{Region: "us", Curve: workload.Step(0, 3, 14*time.Second)},
	}
	const most = 3600 + 2 + 4 + 1 // the tally's burst, a hit for each agent, and a second of the rate
	if have := keeps(t, p, 1).Keys[0].Admitted.Floor(); have < 3600 || have > most {
		t.Errorf("have %d requests, want 3,600 to %d", have, most)
	}
}

// The rate limit's part is below one hit, so it needs a remote charge or an unpaid hit while the store catches up. The
// store has to decide the quota then, of which the agent has no allowance in memory.
func TestARateLimitWithAQuotaIsServedRightAfterAnOutage(t *testing.T) {
	for _, timeout := range []quota.Micros{quota.Second, 20 * millisecond} {
		p := outagePlan("", 4, 10*quota.Second)
		p.Rules[0].Text = `{domain: shop, descriptors: [{key: user, rate_limits: [
			{name: quota, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}},
			{name: rate, unit: second, requests_per_unit: 5}]}]}`
		p.Deadline = timeout
		first := addClients(&p, 20)
		w := begun(t, p)
		w.loop.Run(p.Start + 4*quota.Second)
		us := w.region("us")
		us.back()
		w.pass(250 * millisecond) // each agent has polled
		var served int
		for i := range 20 {
			us.agents[i%4].decide(w.requestFor(first+i, 1), func(d enforce.Decision, ok bool) {
				if ok && !d.Over {
					served++
				}
			})
			w.pass(100 * millisecond)
		}
		w.pass(quota.Second)
		if served != 20 || broken(w) != "" {
			t.Errorf("with a timeout of %v: %d of 20 are served; %v", timeout.Duration(), served, w.audit.violations)
		}
	}
}

func TestACompleteReplicaKeepsTheCounters(t *testing.T) {
	for _, algorithm := range []string{"token_bucket", "fixed_window", "sliding_window_log"} {
		limit := fmt.Sprintf("unit: hour, requests_per_unit: 1000, quota: {algorithm: %s}", algorithm)
		w := healthyWorld(t, limit, 2, 60*quota.Second)
		us := w.region("us")
		served := func(requests int) (hits int) {
			for i := range requests {
				if w.admits(us.agents[i%2], 10) {
					hits += 10
				}
				w.pass(100 * millisecond)
			}
			return hits
		}
		before := served(40)
		us.failOver(completeReplica)
		w.pass(3 * quota.Second)
		after := served(50)
		total := before + after + served(40)
		if _, over := finish(t, w); after < 400 || total > 1010 || over > 0 && algorithm == "token_bucket" {
			t.Errorf("%s: %d before, %d of 500 after the failover, %d of 1,000 in all", algorithm, before, after, total)
		}
	}
}

// While the store catches up, each debt is charged at once. That must not free the slots of the agent's part.
func TestASlidingWindowsPartIsNotRenewedWhileTheStoreCatchesUp(t *testing.T) {
	const limit = "unit: second, unit_multiplier: 4, requests_per_unit: 40, " +
		"quota: {algorithm: sliding_window_log, standing_share: 0.9}"
	w := healthyWorld(t, limit, 2, 20*quota.Second)
	us := w.region("us")
	ask := func(times int) (admitted int) {
		for range times {
			req := w.requestFor(0, 2)
			req.Reserves = true // so that only the part can pay
			us.agents[0].decide(req, func(d enforce.Decision, ok bool) {
				if ok && !d.Over {
					admitted += 2
				}
			})
			w.pass(10 * millisecond)
		}
		return admitted
	}
	us.outage(6*quota.Second, false)
	w.pass(5900 * millisecond)
	if have := ask(150); have == 0 || have > 6 {
		t.Errorf("have %d hits, want the agent's part at most", have)
	}
}

func TestARetryWaitsForItsLeaseAfterAnotherLimitHasDeniedTheRequest(t *testing.T) {
	p := outagePlan("", 1, 10*quota.Second)
	p.Events = nil
	p.Rules[0].Text = `{domain: shop, descriptors: [
		{key: ip, rate_limit: {unit: second, requests_per_unit: 1, quota: {enforcement: local_first}}},
		{key: user, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: sliding_window_log}}}]}`
	w := begun(t, p)
	w.loop.Run(p.Start)
	admits := func(descriptors ...enforce.Descriptor) (admitted bool) {
		w.region("us").agents[0].decide(enforce.Request{Domain: "shop", Descriptors: descriptors},
			func(d enforce.Decision, ok bool) { admitted = ok && !d.Over })
		return admitted
	}
	ip := enforce.Descriptor{Entries: []rules.Entry{{Key: "ip", Value: "a"}}}
	user := w.requestFor(0, 1).Descriptors[0]
	if !admits(ip) || admits(ip, user) {
		t.Fatal("the limit of the address does not deny its second request")
	}
	w.pass(2 * quota.Second)
	var isServed bool
	w.region("us").agents[0].decide(enforce.Request{Domain: "shop", Descriptors: []enforce.Descriptor{ip, user}},
		func(d enforce.Decision, ok bool) { isServed = ok && !d.Over })
	w.pass(quota.Second)
	if !isServed {
		t.Error("the retry is denied, although both limits have room")
	}
}

// They have half of their slots in use when the store fails, and need the other half before the window has passed.
func TestSteadyCustomersOfAHalfUsedSlidingWindowAreServed(t *testing.T) {
	const limit = "unit: minute, requests_per_unit: 120, quota: {algorithm: sliding_window_log}"
	for _, regions := range []int{1, 3} {
		for _, after := range []quota.Micros{50 * quota.Second, 128 * quota.Second} {
			t.Run(fmt.Sprint(regions, " regions, after ", after.Duration()), func(t *testing.T) {
				t.Parallel()
				p := servingPlan(limit, regions, 4, 78*quota.Second)
				p.Load = nil
				p.Duration += after
				for i := range p.Events {
					p.Events[i].At += after
				}
				keeps(t, p, 1)
			})
		}
	}
}

// The returning store is charged with all approvals at once, so for a window it has fewer than half of its slots free.
// The second outage lasts a whole window, and begins at any time of the next three.
func TestSteadyCustomersOfASlidingWindowAreServedInASecondOutage(t *testing.T) {
	const window = 15 * quota.Second
	const limit = "unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log}"
	for pause := quota.Second; pause < 3*window; pause += 2 * quota.Second {
		t.Run(fmt.Sprint("after ", pause.Duration()), func(t *testing.T) {
			p := servingPlan(limit, 1, 4, 9*quota.Second)
			again := p.Events[1].At + pause
			p.Events = append(p.Events, Event{At: again, Kind: plan.Outage, Region: "us"})
			p.Duration = again + window + quota.Second
			keeps(t, p, 1)
		})
	}
}

// The customer who moves asks eu, from when the leader has heard of the outage.
func TestSteadyCustomersAreServedWhateverElseHappensInAnOutage(t *testing.T) {
	failTogether := func(p *Plan) {
		for _, region := range []string{"eu", "ap"} {
			p.Events = append(p.Events,
				Event{At: p.Events[0].At, Kind: plan.Outage, Region: region},
				Event{At: p.Events[1].At, Kind: plan.Back, Region: region})
		}
	}
	for event, shape := range map[string]func(p *Plan){
		"a move":            func(p *Plan) { p.Features = append(p.Features, draw.MovingCustomers.Name) },
		"all stores fail":   failTogether,
		"a custom rate":     func(p *Plan) { p.Features = append(p.Features, draw.Raise.Name, draw.MovingCustomers.Name) },
		"a raise of a rule": raiseRule,
	} {
		for name, limit := range smallLimits {
			t.Run(event+"/"+name, func(t *testing.T) {
				t.Parallel()
				p := servingPlan(limit, 3, 2, 25*quota.Second)
				shape(&p)
				r := keeps(t, p, 1)
				excused := r.Tolerances.Applied[tolerance.SecondStore.Name]
				if r.Counts[servingRequests] < 20 || excused > 1 {
					t.Errorf("%d requests are judged, and %d key-seconds excused", r.Counts[servingRequests], excused)
				}
				if slices.Contains(p.Features, draw.Raise.Name) && r.Counts["raises during an outage"] != 1 {
					t.Error("no limit was raised")
				}
			})
		}
	}
}

// raiseRule makes the plan's limit ten times as high during its outage.
func raiseRule(p *Plan) {
	p.Features = append(p.Features, draw.Raise.Name)
	raised := p.Rules[0]
	raised.Text = strings.Replace(raised.Text, "requests_per_unit: ", "requests_per_unit: 1", 1)
	p.Edited = [][]quota.Source{{raised}}
}

func TestSteadyCustomersWhoShareALimitAreServed(t *testing.T) {
	for _, algorithm := range []string{"token_bucket", "sliding_window_log"} {
		for seed := range uint64(6) { // they stay with one agent or not, and move or not
			t.Run(fmt.Sprint(algorithm, "/", seed), func(t *testing.T) {
				t.Parallel()
				p := servingPlan(smallLimits["2 a second"], 3, 2, 15*quota.Second)
				p.Rules = append(p.Rules, draw.TenantRules(algorithm))
				p.Features = []string{draw.EagerRenewals.Name, draw.SharedLimit.Name, draw.MovingCustomers.Name}
				p.Duration = p.Events[1].At + quota.Second
				if r := keeps(t, p, seed); r.Counts[servingRequests] < 200 {
					t.Errorf("the promise has judged %d requests", r.Counts[servingRequests])
				}
			})
		}
	}
}
