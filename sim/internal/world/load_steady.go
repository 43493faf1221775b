package world

import (
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// This file plays the customers whom the promise Serving judges, and the operator who raises their limits.

// fastestCustomer bounds the cost of a run. Under a higher limit, only one of the customers is played.
const fastestCustomer = 50 * millisecond

// steadyCustomer sends a single hit at each interval.
type steadyCustomer struct {
	// region is where they are at home, and asks where they send their requests now.
	region, asks *region
	request      enforce.Request
	name         string
	// key is that of their first descriptor.
	key      quota.Key
	interval quota.Micros
	// hasNoSpare says that one of their limits is a window, or so small that its tally has only two hits.
	hasNoSpare bool
	// isSticky says that they ask only the first agent of a region. Otherwise they ask any.
	isSticky bool
	// moves says that they go to another region once the leader knows that their store is down, and return after it.
	moves bool
	// servedSince is when their first request was admitted, or 0. A denial by a working store sets it back: a limit that
	// is too small for its regions denies without any outage, and the agent repeats such a denial for a moment.
	servedSince quota.Micros
	// judged counts their requests under the promise, and outlasted those that were denied after their whole wait.
	judged, outlasted int
	// deniedAt is when a request was last denied after a wait. The agent repeats that denial for up to a second.
	deniedAt quota.Micros
	// sharers are the customers who share a limit with them. The agent repeats its denial to all of these.
	sharers []*steadyCustomer
}

var (
	_ = activity(draw.SteadyCustomers, (*World).beginSteadyCustomers)
	_ = activity(draw.SharedLimit, (*World).beginSharingCustomers)
)

// beginSteadyCustomers starts customers of the plan's first rule: one who stays with an agent, one who does not, and
// perhaps one who moves.
func (w *World) beginSteadyCustomers() {
	isPlain := func(k *key) bool { return k.Override.IsZero() && k.account == "" }
	first := slices.IndexFunc(w.keys, isPlain)
	if first < 0 {
		return
	}
	k := w.keys[first]
	interval, ok := w.halfOfLimits(k.rule.Limits)
	if !ok {
		return
	}
	customers := []*steadyCustomer{{name: "sticky", isSticky: true}, {name: "roaming"}}
	if w.has(draw.MovingCustomers) {
		customers = append(customers, &steadyCustomer{name: "moving", moves: true})
	}
	if interval < fastestCustomer {
		customers = []*steadyCustomer{draw.OneOf(w.rand, customers...)}
	}
	hasWindow := slices.ContainsFunc(k.rule.Limits, func(l rules.Limit) bool { return isWindow(&l) })
	for _, c := range customers {
		entries := slices.Clone(k.Entries)
		entries[len(entries)-1].Value = c.name
		c.interval = interval
		c.hasNoSpare = hasWindow || interval >= quota.Second
		c.request = enforce.Request{Domain: k.Domain, Hits: 1, Descriptors: []enforce.Descriptor{{Entries: entries}}}
		c.begin(w, w.between(0, interval/2))
	}
	if w.has(draw.Raise) {
		w.raiseInAnOutage(k.rule, customers)
	}
}

// beginSharingCustomers starts the users of one tenant, who together send evenly.
func (w *World) beginSharingCustomers() {
	of := func(key, value string) enforce.Descriptor {
		return enforce.Descriptor{Entries: []rules.Entry{{Key: key, Value: value}}}
	}
	isSticky := w.rand.IntN(2) == 0
	moves := w.has(draw.MovingCustomers) && w.rand.IntN(2) == 0
	users := make([]*steadyCustomer, draw.TenantUsers)
	for i := range quota.Micros(draw.TenantUsers) {
		name := fmt.Sprint("user", int(i))
		c := &steadyCustomer{name: name, interval: quota.Second, hasNoSpare: true, isSticky: isSticky, moves: moves}
		c.sharers = users
		users[i] = c
		descriptors := []enforce.Descriptor{of("user", name), of("tenant", "acme")}
		c.request = enforce.Request{Domain: draw.TenantDomain, Hits: 1, Descriptors: descriptors}
		c.begin(w, i*quota.Second/draw.TenantUsers)
	}
}

// halfOfLimits returns the time between two requests at half of the lowest of some limits. ok is false unless the
// promise holds for all of them.
func (w *World) halfOfLimits(limits []rules.Limit) (interval quota.Micros, ok bool) {
	for i := range limits {
		l := &limits[i]
		makesNoCharge := l.Shape || l.ColdStartWaitGiven && l.ColdStartWait < shortestWait.Duration()
		if !w.isApprovable(l) || makesNoCharge || l.Burst < 2*quota.Token {
			return 0, false
		}
		refill, _ := steady(l, l.Capacity).TimeTo(0, 2*quota.Token)
		interval = max(interval, refill)
	}
	return interval, true
}

// begin starts a customer in the first region, after some time.
func (c *steadyCustomer) begin(w *World, after quota.Micros) {
	c.region = w.regions[0]
	c.asks = c.region
	c.key = requestKey(c.request.Domain, c.request.Descriptors[0].Entries)
	w.loop.After(after, c.send)
}

// chooseRegion moves the customer away or back. They return only to a store that has been up for a while, and must
// then be active anew.
func (c *steadyCustomer) chooseRegion() {
	home := c.region
	w := home.w
	now := w.loop.Now()
	switch {
	case c.moves && home.isKnownDownSince(now) && w.regions[1].isReady():
		c.asks = w.regions[1]
	case c.asks != home && !home.down && now-home.excuses.recoveredAt > 2*activeBefore:
		c.asks = home
		c.servedSince = 0
	}
}

// isReady reports whether all of a region's agents have rules. A load balancer sends it nothing before.
func (r *region) isReady() bool {
	return !slices.ContainsFunc(r.agents, func(a *agent) bool { return a.enforcer == nil || a.enforcer.InForce() == nil })
}

// send makes one request, and schedules the next.
func (c *steadyCustomer) send() {
	r := c.region
	w := r.w
	if w.healed {
		return
	}
	w.loop.After(c.interval, c.send)
	c.chooseRegion()
	a := c.asks.agents[0]
	if !c.isSticky {
		a = c.asks.anyAgent(w.rand)
	}
	sentAt := w.loop.Now()
	isJudged := c.isPromised() && a.renewed != 0 // an agent that has just started has no leader yet
	storeWorks := !r.down
	call := a.newCaller(c.request)
	call.ctx = deadline{context.Background(), w, sentAt + servingTimeout}
	call.done = func(d enforce.Decision, ok bool) {
		isServed := ok && !d.Over
		if isServed && c.servedSince == 0 {
			c.servedSince = sentAt
		}
		if !isServed && storeWorks && !r.down {
			c.servedSince = 0
			w.count("denials of steady customers while their store works")
		}
		if isJudged && !w.hasOutageException() {
			c.judge(a, sentAt, isServed)
		}
		if !isServed {
			c.noteDenial(sentAt)
		}
	}
	a.accept(call)
}

// raiseInAnOutage doubles the limit of some customers once, at a random time at which their store is down.
func (w *World) raiseInAnOutage(rule *rules.Rule, customers []*steadyCustomer) {
	var isDone bool
	w.often(3*quota.Second, func() {
		if isDone || !w.regions[0].down {
			return
		}
		isDone = true
		w.isRaising = true
		w.propose(w.raiseOf(rule, customers), func() { w.count("raises during an outage") })
	})
}

func (w *World) raiseOf(rule *rules.Rule, customers []*steadyCustomer) ledger.Op {
	if len(w.plan.Edited) > 0 {
		return w.setRules(w.plan.Edited[0])
	}
	var op ledger.SetLimits
	l := &rule.Limits[0]
	for _, c := range customers {
		k := rule.SingleKey(c.request.Domain, c.request.Descriptors[0].Entries, 0)
		doubled := quota.KeyLimit{Key: k, Per: l.Rate.Per, Requests: 2 * int64(l.RequestsPerUnit)}
		op.Set = append(op.Set, ledger.KeyLimit{KeyLimit: doubled})
	}
	return op
}
