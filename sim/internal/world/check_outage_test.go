package world

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

const judgedRuns = "runs with Redis faults that are judged without a tolerance"

// outagePlan has three regions, 80 ms from the leader. us has several agents, and its store fails from the start of the
// load until the end.
func outagePlan(limit string, agents int, lasts quota.Micros) Plan {
	p := nearby(limit, 3, 1)
	p.Regions[0].Agents = agents
	p.Faults.Network.Delay = 40 * millisecond
	p.Features = []string{draw.EagerRenewals.Name}
	p.Start = 10 * quota.Second
	p.Duration = p.Start + lasts
	p.Events = []Event{{At: p.Start, Kind: plan.Outage, Region: "us"}}
	return p
}

// flap replaces the outage of a plan by many.
func flap(p *Plan, down, up quota.Micros) {
	p.Events = nil
	for at := p.Start; at < p.Duration; at += down + up {
		p.Events = append(p.Events,
			Event{At: at, Kind: plan.Outage, Region: "us"}, Event{At: at + down, Kind: plan.Back, Region: "us"})
	}
}

func TestTheBoundOfLocalFirstHoldsThroughAnOutage(t *testing.T) {
	p := outagePlan("unit: second, requests_per_unit: 10, quota: {enforcement: local_first}", 2, 60*quota.Second)
	p.Load = nil
	for _, r := range p.Regions {
		p.Load = append(p.Load, Load{Region: r.Name, Curve: workload.Steady(30)})
	}
	keeps(t, p, 1)
}

// addClients adds some keys, and returns the number of the first.
func addClients(p *Plan, n int) (first int) {
	first = len(p.Keys)
	for i := range n {
		p.Keys = append(p.Keys, Key{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: fmt.Sprint(first + i)}}})
	}
	return first
}

// finish runs a world to its end, and returns by how many requests callers have exceeded the first key.
func finish(t *testing.T, w *World) (r Report, over int64) {
	t.Helper()
	r = w.run()
	for _, v := range r.Violations {
		t.Errorf("%s is broken at %v: %s", v.Promise, v.At.Duration(), v.What)
	}
	k := w.keys[0]
	if s := w.served[k.key]; s != nil {
		over = looseLimit{Capacity: k.limit.Capacity}.overshoot(s.admissions, 0).Floor()
	}
	return r, over
}

// percentDenied returns how much of what some keys have asked for was wrongly denied.
func percentDenied(keys []findings.KeyReport) float64 {
	var wrong, offered quota.Tokens
	for _, k := range keys {
		wrong += k.WrongDenials
		offered += k.Offered
	}
	return 100 * float64(wrong) / float64(offered)
}

func TestOvershootDoesNotGrowWithAnOutageItsFlapsOrTheAgents(t *testing.T) {
	for _, tt := range []struct {
		name, limit        string
		agents             int
		perSecond          float64
		down, up, deadline quota.Micros
		mostOver, leastGot int64
	}{
		{name: "no share", limit: "requests_per_unit: 2", agents: 4, perSecond: 8, mostOver: 4, leastGot: 30},
		{name: "twelve agents", limit: "requests_per_unit: 4", agents: 12, perSecond: 48, mostOver: 13, leastGot: 60},
		{
			name: "callers who cannot wait", limit: "requests_per_unit: 4", agents: 12, perSecond: 48,
			deadline: 20 * millisecond, mostOver: 14, leastGot: 40,
		},
		{
			name: "long flaps", limit: "requests_per_unit: 20", agents: 4, perSecond: 60,
			down: 3 * quota.Second, up: 3 * quota.Second, mostOver: 10, leastGot: 200,
		},
		{
			name: "short flaps", limit: "requests_per_unit: 20", agents: 4, perSecond: 60,
			down: 900 * millisecond, up: 300 * millisecond, mostOver: 10, leastGot: 200,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := outagePlan("unit: second, "+tt.limit, tt.agents, 30*quota.Second)
			p.Deadline = tt.deadline
			if tt.down > 0 {
				flap(&p, tt.down, tt.up)
			}
			for _, region := range []string{"us", "eu", "ap"} {
				p.Load = append(p.Load, Load{Region: region, Curve: workload.Steady(tt.perSecond)})
			}
			r, over := finish(t, begun(t, p))
			if got := r.Keys[0].Admitted.Floor(); over > tt.mostOver || got < tt.leastGot {
				t.Errorf("have %d requests, %d too many; want at least %d, and at most %d too many",
					got, over, tt.leastGot, tt.mostOver)
			}
			if r.Counts[judgedRuns] != 1 {
				t.Error("the promise Outage has not judged the run")
			}
		})
	}
}

// addNewcomers adds 20 clients who send one request each, from some time on. It returns the number of the first.
func addNewcomers(p *Plan, from time.Duration) (first int) {
	first = addClients(p, 20)
	for k := first; k < len(p.Keys); k++ {
		at := from + time.Duration(k-first)*350*time.Millisecond
		p.Load = append(p.Load, Load{Region: "us", Key: k, Curve: workload.Burst(1, at, time.Millisecond)})
	}
	return first
}

// The steady clients are active before the outage, so they hold leases. A short outage cannot hide its first seconds in
// an average.
func TestClientsWithinTheirLimitsAreServedWithoutTheStore(t *testing.T) {
	const monthly = "{name: quota, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}}"
	situations := []struct {
		name     string
		regions  int
		outage   quota.Micros
		hasQuota bool
	}{
		{name: "a minute", regions: 3, outage: 60 * quota.Second},
		{name: "8 seconds", regions: 3, outage: 8 * quota.Second},
		{name: "one region", regions: 1, outage: 8 * quota.Second},
		{name: "with a quota", regions: 3, outage: 8 * quota.Second, hasQuota: true},
	}
	for _, tt := range []struct {
		name, limit, override string
		perSecond             float64 // 60 % of the limit
		clients               int
		mostDenied            float64 // arrivals are random, and three in a row are more than a tally of two hits
	}{
		{name: "below one hit", limit: "unit: minute, requests_per_unit: 10", perSecond: 0.1, clients: 15, mostDenied: 5},
		{name: "no share", limit: "unit: second, requests_per_unit: 2", perSecond: 1.2, clients: 3, mostDenied: 1},
		{name: "twice the share", limit: "unit: minute, requests_per_unit: 600", perSecond: 6, clients: 1, mostDenied: 1},
		{
			name: "a large override", limit: "unit: second, requests_per_unit: 2", override: "400/second",
			perSecond: 240, clients: 1, mostDenied: 1,
		},
	} {
		for _, in := range situations {
			if in.hasQuota && tt.override != "" {
				continue // a request cannot override one of several limits
			}
			t.Run(tt.name+"/"+in.name, func(t *testing.T) {
				t.Parallel()
				const before = 6 * quota.Second
				p := outagePlan(tt.limit, 4, before+in.outage)
				p.Regions = p.Regions[:in.regions]
				p.Events[0].At += before
				p.Deadline = quota.Second
				if in.hasQuota {
					const rule = "{domain: shop, descriptors: [{key: user, rate_limits: [{name: rate, %s}, %s]}]}"
					p.Rules[0].Text = fmt.Sprintf(rule, tt.limit, monthly)
				}
				steady := addClients(&p, tt.clients)
				for k := steady; k < len(p.Keys); k++ {
					p.Load = append(p.Load, Load{Region: "us", Key: k, Curve: workload.Steady(tt.perSecond)})
				}
				if tt.override != "" {
					p.Keys[steady].Override, _ = rules.ParseOverride(tt.override)
					p.Duration = min(p.Duration, p.Start+20*quota.Second)
				}
				newcomers := addNewcomers(&p, before.Duration())
				r := keeps(t, p, 1)
				if have := percentDenied(r.Keys[steady:newcomers]); have > tt.mostDenied {
					t.Errorf("%.1f %% of steady clients' requests are denied, want at most %v", have, tt.mostDenied)
				}
				if have := percentDenied(r.Keys[newcomers:]); have != 0 {
					t.Errorf("%.1f %% of new clients are denied", have)
				}
			})
		}
	}
}

func TestARegionWithoutStoreAndCoordinatorsServesItsShare(t *testing.T) {
	for limit, perSecond := range map[string]float64{"requests_per_unit: 100": 10, "requests_per_unit: 10": 0.5} {
		p := outagePlan("unit: second, "+limit, 4, 60*quota.Second)
		p.Events = append(p.Events, Event{At: p.Start - quota.Second, Kind: plan.Cut, Region: "us"})
		p.Load = []Load{{Region: "us", Curve: workload.Steady(perSecond)}}
		if have := percentDenied(keeps(t, p, 1).Keys); have > 15 {
			t.Errorf("%s: %.1f %% are denied", limit, have)
		}
	}
}

// drain asks each agent of a region for some hits, until it denies them.
func (w *World) drain(region string, hits uint32) {
	for _, a := range w.region(region).agents {
		for w.admits(a, hits) {
		}
	}
}

// admits asks an agent for hits of the first key, and waits for its answer.
func (w *World) admits(a *agent, hits uint32) (admitted bool) {
	var isAnswered bool
	a.decide(w.requestFor(0, hits), func(d enforce.Decision, ok bool) {
		isAnswered = true
		admitted = ok && !d.Over
	})
	for !isAnswered {
		w.pass(millisecond)
	}
	return admitted
}

func (w *World) requestFor(k int, hits uint32) enforce.Request {
	key := w.plan.Keys[k]
	return enforce.Request{Domain: key.Domain, Hits: hits, Descriptors: []enforce.Descriptor{{Entries: key.Entries}}}
}

// healthyWorld returns a world whose stores work, and in which time has come to the start of the load.
func healthyWorld(t *testing.T, limit string, agents int, lasts quota.Micros) *World {
	t.Helper()
	p := outagePlan(limit, agents, lasts)
	p.Events = nil
	w := begun(t, p)
	w.loop.Run(p.Start)
	return w
}

func TestAClientWhoHasSpentTheirLimitGetsNoInitialBurst(t *testing.T) {
	w := healthyWorld(t, "unit: minute, requests_per_unit: 600", 4, 10*quota.Second)
	us := w.region("us")
	w.admits(w.region("eu").agents[0], 180)
	w.admits(w.region("ap").agents[0], 180)
	for i := range 180 {
		w.admits(us.agents[i%4], 1)
	}
	us.outage(10*quota.Second, false)
	w.drain("us", 5)
	w.drain("eu", 20)
	if _, over := finish(t, w); over > 4 {
		t.Errorf("%d requests too many", over)
	}
}

func TestARestartedAgentGivesNoInitialBurst(t *testing.T) {
	w := healthyWorld(t, "unit: hour, requests_per_unit: 600", 1, 90*quota.Second)
	us := w.region("us")
	for _, region := range []string{"eu", "ap", "us"} {
		w.drain(region, 10)
	}
	us.outage(90*quota.Second, false)
	for range 3 {
		us.agents[0].kill()
		w.pass(25 * quota.Second)
		w.drain("us", 10)
	}
	r, over := finish(t, w)
	if over > 1 || r.Counts["agents given a part without their store"] == 0 {
		t.Errorf("%d requests too many, with %v", over, r.Counts)
	}
}

// Only one agent polls the store at once when it recovers, and the client asks that one for all it can get.
func TestARecoveredStoreDoesNotHandOutWhatMemoryHasSpent(t *testing.T) {
	for _, policy := range []string{"bounded", "local"} {
		limit := "unit: minute, requests_per_unit: 600, quota: {on_store_failure: " + policy + "}"
		w := healthyWorld(t, limit, 4, 70*quota.Second)
		us := w.region("us")
		us.outage(1000*quota.Second, false)
		w.pass(63 * quota.Second)
		for _, a := range us.agents {
			if !w.admits(a, 45) {
				t.Errorf("%s: %s denies its part", policy, a.name)
			}
		}
		w.admits(w.region("eu").agents[0], 180)
		w.admits(w.region("ap").agents[0], 180)
		w.pass(millisecond) // a first debt makes each agent poll at once, and only one is to find the store
		us.back()
		us.agents[0].local.RefreshSoon()
		for range 5 {
			w.pass(1)
			us.agents[0].decide(w.requestFor(0, 45), func(enforce.Decision, bool) {})
		}
		if _, over := finish(t, w); over > 0 {
			t.Errorf("%s: %d requests too many", policy, over)
		}
	}
}

// Most of the share of us is lent to eu. The client comes to us only while its store is down.
func TestFlapsAddAtMostTheBurstOfALentShare(t *testing.T) {
	p := outagePlan("unit: second, requests_per_unit: 100", 2, 70*quota.Second)
	p.Events = nil
	p.Deadline = 20 * millisecond
	p.Load = []Load{{Region: "eu", Curve: workload.Steady(200)}}
	w := begun(t, p)
	w.loop.Run(p.Start + 10*quota.Second)
	us := w.region("us")
	for range 10 {
		us.outage(2500*millisecond, false)
		w.pass(2 * quota.Second)
		w.drain("us", 5)
		w.pass(3500 * millisecond)
	}
	if _, over := finish(t, w); over > 30 {
		t.Errorf("%d requests too many, want at most the share's burst", over)
	}
}

func TestThePromiseOutageNoticesWhatLocalFullAdmits(t *testing.T) {
	p := outagePlan("unit: second, requests_per_unit: 4, quota: {on_store_failure: local_full}", 12, 10*quota.Second)
	p.Load = []Load{{Region: "us", Curve: workload.Steady(48)}}
	w := begun(t, p)
	finish(t, w)

	s := w.served[w.keys[0].key]
	asBounded := *s.limit
	asBounded.OnStoreFailure = rules.OnStoreFailureBounded
	s.limit = &asBounded
	w.checkOutages()
	if have := broken(w); have != "Outage" {
		t.Errorf("have %q broken, want Outage", have)
	}
}

// The session of us ends, and a window later the slots of its lease return to the pool. Its tally has approved requests
// from them until then.
func TestTheSlotsOfAnEndedLeaseAreNotUsedTwice(t *testing.T) {
	const window, limit = 30 * quota.Second, 120 * quota.Token
	const rule = "unit: second, unit_multiplier: 30, requests_per_unit: 120, quota: {algorithm: sliding_window_log}"
	for name, tt := range map[string]struct {
		regions int
		flaps   bool
	}{
		"the pool pays for us":                {regions: 1},
		"the store is never up for a session": {regions: 1, flaps: true},
		"the pool leases them to eu":          {regions: 2},
	} {
		t.Run(name, func(t *testing.T) {
			p := outagePlan(rule, 1, 110*quota.Second)
			p.Regions = p.Regions[:tt.regions]
			if tt.flaps {
				flap(&p, 3*quota.Second, 20*millisecond)
			}
			for i := range p.Events {
				p.Events[i].At += 20 * quota.Second
			}
			p.Load = []Load{{Region: "us", Curve: workload.Steady(12)}}
			if tt.regions > 1 {
				p.Load = append(p.Load, Load{Region: "eu", Curve: workload.Burst(400, 58*time.Second, 20*time.Second)})
			}
			w := begun(t, p)
			finish(t, w)
			const most = limit + (1+8+4)*quota.Token // an unpaid hit, the tally's burst, and a second of the rate
			if have := mostInWindow(w.served[w.keys[0].key].admissions, window); have > most || have < limit {
				t.Errorf("have %v requests in one window, want %v to %v", have, limit, most)
			}
		})
	}
}
