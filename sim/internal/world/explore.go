package world

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/company"
	"github.com/quorate/quorate/sim/internal/draw"
)

// explorer generates the requests and the budget-specific faults of a run with Plan.Explore. The methods that World
// calls are no-ops on a nil receiver.
type explorer struct {
	w    *World
	rand *rand.Rand
	// keys holds the indexes of the budget keys.
	keys []int
	// tamperRate is the fraction of postings whose wishes are randomized.
	tamperRate float64
	// visits are all requests so far, and undecided those without an answer.
	visits, undecided []*visit
}

// explore schedules the explorer's requests.
func (w *World) explore() {
	x := &explorer{w: w, rand: w.budgets.rand, keys: w.budgetKeys()}
	w.budgets.explorer = x
	if w.has(draw.RandomWishes) {
		x.tamperRate = draw.OneOf(x.rand, 0.3, 1)
	}
	w.loop.At(w.activitiesBegin(), func() {
		w.often(draw.OneOf[quota.Micros](x.rand, 100, 200, 500)*millisecond, x.request)
	})
}

var _ = []bool{
	explorerActivity(draw.Grabs, (*explorer).grab, 300*millisecond, 1500*millisecond),
	explorerActivity(draw.Crowds, (*explorer).crowd, quota.Second, 3*quota.Second),
	explorerActivity(draw.Probes, (*explorer).look, quota.Second),
	explorerActivity(draw.LateCosts, (*explorer).chargeLate, 2*quota.Second),
	explorerActivity(draw.BudgetRefunds, (*explorer).refund, quota.Second),
	explorerActivity(draw.BudgetResets, (*explorer).forgive, 8*quota.Second),
	explorerActivity(draw.LostLines, (*explorer).loseLines, 4*quota.Second),
	explorerActivity(draw.QuietTimes, (*explorer).skip, 2*quota.Second, 4*quota.Second, 10*quota.Second),
}

// explorerActivity registers a recurring action. Each run picks its mean interval from means.
func explorerActivity(f *draw.Feature, do func(x *explorer), means ...quota.Micros) bool {
	return activity(f, func(w *World) {
		if w.plan.Explore {
			x := w.budgets.explorer
			w.often(draw.OneOf(x.rand, means...), func() { do(x) })
		}
	})
}

// budgetKeys returns the indexes of the keys whose first limit is a budget, excluding a company's.
func (w *World) budgetKeys() (keys []int) {
	for i, k := range w.keys {
		if k.account != "" && !company.Owns(k.account) {
			keys = append(keys, i)
		}
	}
	return keys
}

func (x *explorer) anyRegion() *region { return draw.OneOf(x.rand, x.w.regions...) }

// anyKey returns a random key index, biased towards the first ones.
func (x *explorer) anyKey() int { return x.keys[x.rand.IntN(1+x.rand.IntN(len(x.keys)))] }

// anyCost returns a cost up to a third of a key's first limit. Most are small.
func (x *explorer) anyCost(k int) uint64 {
	return 1 + x.rand.Uint64N(1+x.rand.Uint64N(1+uint64(x.w.keys[k].limit.Burst.Floor())/3))
}

// requestFor returns a request for some keys, each with the same cost.
func (x *explorer) requestFor(cost uint64, keys ...int) enforce.Request {
	req := enforce.Request{Domain: x.w.keys[keys[0]].Domain}
	for _, k := range keys {
		id := &x.w.keys[k].Key
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: id.Entries, Override: id.Override, Hits: &cost})
	}
	return req
}

// request sends a request with one budget, with two, or with a budget and a rate or a meter.
func (x *explorer) request() {
	k := x.anyKey()
	cost := x.anyCost(k)
	req := x.requestFor(cost, k)
	switch other := draw.OneOf(x.rand, x.keys...); x.rand.IntN(4) {
	case 0:
		req = withRate(req, cost)
	case 1:
		if x.w.keys[other].account != x.w.keys[k].account {
			req = x.requestFor(cost, k, other)
		}
	case 2:
		if x.w.has(draw.Meters) {
			model := enforce.Descriptor{Entries: []rules.Entry{{Key: "model", Value: "large"}}, Hits: &cost}
			req.Descriptors = append(req.Descriptors, model)
		}
	}
	x.ask(x.anyRegion(), k, req, func(bool) {})
}

// withRate adds the rate that all customers share to a request.
func withRate(req enforce.Request, cost uint64) enforce.Request {
	shared := enforce.Descriptor{Entries: []rules.Entry{{Key: "address", Value: "a"}}, Hits: &cost}
	req.Descriptors = append(req.Descriptors, shared)
	return req
}

// crowd sends requests to one region at once, each with a budget and a large part of the shared rate.
func (x *explorer) crowd() {
	r := x.anyRegion()
	for range 2 + x.rand.IntN(5) {
		k := draw.OneOf(x.rand, x.keys...)
		req := withRate(x.requestFor(draw.OneOf(x.rand, 1, x.anyCost(k)), k), 10+x.rand.Uint64N(30))
		x.w.loop.After(x.w.between(0, x.w.lag()), func() { x.ask(r, k, req, func(bool) {}) })
	}
}

// grab requests all of a customer's available quota, in all regions at once.
func (x *explorer) grab() {
	k := x.anyKey()
	for _, r := range x.w.regions {
		adoption := r.agents[0].enforcer.InForce()
		if adoption == nil {
			continue
		}
		if l, name := budgetOf(&x.w.keys[k].Key, adoption.Set); l != nil {
			// Probe as if entries expired early, so that the store has to deny the request.
			ask := budget.Ask{Key: name, Class: l.Class(), Expires: draw.OneOf(x.rand, l.Rate.Per/2, 2*l.Rate.Per)}
			ask.LocalFirst = l.IsLocalFirstBudget()
			v := r.lines.store.Take(r.lines.time(), []budget.Ask{ask})[0]
			cost := max(1, draw.OneOf(x.rand, v.Room, v.Room, v.Spendable(l.Burst), v.Allowance).Floor())
			x.ask(r, k, x.requestFor(uint64(cost), k), func(bool) {})
		}
	}
}

func (x *explorer) look() {
	k := x.anyKey()
	x.ask(x.anyRegion(), k, x.requestFor(0, k), func(bool) {})
}

func (x *explorer) chargeLate() {
	k := x.anyKey()
	req := x.requestFor(x.anyCost(k), k)
	req.Settle = true
	x.w.count("late costs of budgets")
	x.ask(x.anyRegion(), k, req, func(bool) {})
}

// refund sends a refund to a random region.
func (x *explorer) refund() {
	k := x.anyKey()
	req := x.requestFor(x.anyCost(k), k)
	req.Descriptors[0].Refund = true
	x.w.count("refunds of budgets")
	x.ask(x.anyRegion(), k, req, func(bool) {})
}

// ask sends a request to a region, unless it was removed gracefully. k is the request's first key.
func (x *explorer) ask(r *region, k int, req enforce.Request, done func(admitted bool)) {
	if forced, removed := x.w.removed[r.name]; removed && !forced {
		done(false)
		return
	}
	w := x.w
	first := req.Descriptors[0]
	cost := quota.Whole(*first.Hits)
	v := x.visit(r.anyAgent(x.rand), req)
	v.agent.decideVisit(v, req, func(d enforce.Decision, ok bool) {
		v.end(d, ok)
		if w.trace != nil {
			w.note("%s answers %v of %s%s%s: admitted %v, paid %v", r.name, cost, w.keys[k].account,
				only(req.Settle, ", spent"), only(first.Refund, ", given back"), ok && !d.Over, v.paid.budgets)
		}
		if !first.Refund && !w.healed {
			x.count(r, k, cost, ok && !d.Over)
		}
		done(ok && !d.Over)
	})
}

// count counts a request for the report.
func (x *explorer) count(r *region, k int, cost quota.Tokens, admitted bool) {
	t := x.w.audit.keys[k]
	cell := x.w.audit.cell(r)
	t.offered = t.offered + cost
	cell.Offered = cell.Offered + cost
	if !admitted {
		t.denied += cost
		return
	}
	t.admitted[r.name] = t.admitted[r.name] + cost
	cell.Admitted = cell.Admitted + cost
}

// leaderSkew draws the error of a new leader's wall clock.
func (x *explorer) leaderSkew() quota.Micros {
	if x == nil || x.w.healed || !x.w.has(draw.WrongLeaders) {
		return 0
	}
	skew := draw.OneOf(x.rand, 0, stepSkew, -stepSkew, 40*24*3600*quota.Second)
	if skew > stepSkew {
		x.w.count("leaders whose clock is far ahead")
	}
	return skew
}

// tamper randomizes a posting's wishes and tries to close all accounts, so that only the books' own checks prevent
// harm.
func (x *explorer) tamper(p *budget.Posting) {
	if x == nil || x.w.healed || x.rand.Float64() >= x.tamperRate {
		return
	}
	x.w.count("postings with random wishes")
	for _, i := range x.keys {
		k := x.w.keys[i]
		l, _ := budgetOf(&k.Key, x.w.truth.Current().Rules())
		if l == nil {
			continue
		}
		draw.RandomizeWish(x.rand, p, k.account, l.Class(), l.Burst)
		if x.w.plan.Faults.Edits == 0 { // after an edit the key may have no rule, and closing would drop its usage
			p.Close = append(p.Close, k.account)
		}
	}
}
