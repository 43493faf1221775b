package world

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
)

// fleet is a run with a monthly budget, and many agents in the region us, at a round trip of 240 ms from the leader.
type fleet struct {
	*World
	us *region
	// ask is one request's charge to that budget.
	ask usage.Check
}

func newFleet(t *testing.T, agents int) *fleet {
	p := nearby("unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window, enforcement: strict}", 2, 1)
	p.Regions[0].Agents = agents
	p.Faults.Network.Delay = 120 * millisecond
	p.Features = []string{draw.EagerRenewals.Name}
	p.Duration = 120 * quota.Second
	w := begun(t, p)
	w.pass(10 * quota.Second)
	t.Cleanup(func() {
		if len(w.audit.violations) > 0 {
			t.Errorf("have %v", w.audit.violations)
		}
	})
	us := w.region("us")
	limit, key := budgetOf(&p.Keys[0], us.agents[0].enforcer.InForce().Set)
	ask := usage.Check{Key: key, Class: limit.Class(), Limit: limit.Burst, Cost: quota.Token, Need: quota.Token}
	return &fleet{World: w, us: us, ask: ask}
}

func (f *fleet) check(a *agent) {
	user := enforce.Descriptor{Entries: f.plan.Keys[0].Entries}
	req := enforce.Request{Domain: "shop", Hits: 1, Descriptors: []enforce.Descriptor{user}}
	a.decide(req, func(enforce.Decision, bool) {})
}

// serve has each agent decide four requests a second.
func (f *fleet) serve(seconds int) {
	for range 4 * seconds {
		for _, a := range f.us.agents {
			f.check(a)
			f.pass(quota.Second / quota.Micros(4*len(f.us.agents)))
		}
	}
}

func (f *fleet) booked() int64 { return f.truth.Books().Usage(f.ask.Key).Used.Floor() }

func (f *fleet) answeredRounds() (n int) {
	for _, a := range f.us.agents {
		n += a.rounds.responses
	}
	return n
}

func TestTwentyAgentsBookOnceASecond(t *testing.T) {
	f := newFleet(t, 20)
	f.serve(3)
	before := f.answeredRounds()
	f.serve(10)
	if have := f.answeredRounds() - before; have < 9 || have > 15 {
		t.Errorf("have %d rounds in 10 seconds, want about 10", have)
	}
	f.pass(1200 * millisecond)
	if want, have := int64(13*4*20), f.booked(); have != want {
		t.Errorf("a sweep after the last request, %d of %d are booked", have, want)
	}
	f.pass(4 * quota.Second)
	if slices.ContainsFunc(f.us.agents, func(a *agent) bool { return !a.rounds.reporter.Settled() }) {
		t.Error("an idle agent still waits for a booking")
	}
}

// The other agents are idle, and the last charge waits behind the batch that the sweeper has left sealed.
func TestUsageIsBookedWithinThreeSecondsOfASweepersDeath(t *testing.T) {
	f := newFleet(t, 4)
	sweeper := f.us.agents[0]
	var sent int64
	for sent < 100 || sweeper.rounds.open == nil && sent < 200 {
		f.check(sweeper)
		sent++
		f.pass(50 * millisecond)
	}
	if sweeper.rounds.open == nil {
		t.Fatal("the only busy agent does not sweep")
	}
	f.check(sweeper)
	f.pass(millisecond)
	sweeper.lives++ // it dies, and has no successor whose first round would book everything
	f.pass(3 * quota.Second)
	if have := f.booked(); have != sent+1 {
		t.Errorf("%d of %d are booked", have, sent+1)
	}
}

// Without its store, an agent takes what it believes to be unbooked off its part of the allowance.
func TestChargesThatOthersHaveBookedDenyNothingInAnOutage(t *testing.T) {
	for name, tc := range map[string]struct {
		idle quota.Micros
		most quota.Tokens
	}{
		"under load, the last two seconds may be unbooked": {most: quota.Whole(2 * 4)},
		"after a pause, nothing is":                        {idle: 4 * quota.Second},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, 4)
			f.serve(25)
			f.pass(tc.idle)
			f.us.outage(60*quota.Second, false)
			for _, a := range f.us.agents {
				asks := []usage.Check{f.ask}
				a.rounds.reporter.TakeInMemory(a.rounds.now(), asks, false) // it asks the leader for the allowance
				f.pass(quota.Second)
				part := a.rounds.reporter.TakeInMemory(a.rounds.now(), asks, false)[0]
				if !part.Fits || part.Allowance-part.Room > tc.most {
					t.Errorf("%s would admit %v of its part of %v", a.name, part.Room, part.Allowance)
				}
			}
		})
	}
}

// watchLeases returns the number of session renewals in span, and the minimum remaining lease time.
func (f *fleet) watchLeases(span quota.Micros) (renewals int, least quota.Micros) {
	last := f.us.store.State(f.us.time())
	least = last.Deadline - last.Now
	for range span / millisecond {
		f.pass(millisecond)
		s := f.us.store.State(f.us.time())
		if s.Deadline != last.Deadline {
			renewals++
		}
		least = min(least, s.Deadline-s.Now)
		last = s
	}
	return renewals, least
}

func TestIdleAgentsShareTheirRenewals(t *testing.T) {
	f := newFleet(t, 20)
	const forAnElection = 7 * quota.Second
	if renewals, least := f.watchLeases(20 * quota.Second); renewals > 7*20 || least < forAnElection {
		t.Errorf("have %d renewals in 20 seconds, and leases with only %v left", renewals, least.Duration())
	}
	f.happen(Event{Kind: plan.Elect})
	if _, least := f.watchLeases(15 * quota.Second); least <= 0 {
		t.Error("the leases have run out in an election")
	}
}
