package world

import (
	"math/rand/v2"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/company"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// budgetWorkload generates the requests and the budget-specific faults of a run with Plan.Explore. The methods that
// World calls are no-ops on a nil receiver.
type budgetWorkload struct {
	w    *World
	rand *rand.Rand
	// keys holds the indexes of the budget keys.
	keys []int
	// tamperRate is the fraction of commands whose wishes are randomized.
	tamperRate float64
	// requests are all requests so far, and undecided those without an answer.
	requests, undecided []*trackedRequest
}

// startBudgetWorkload schedules the workload's requests.
func (w *World) startBudgetWorkload() {
	wl := &budgetWorkload{w: w, rand: w.budgets.rand, keys: w.budgetKeys()}
	w.budgets.workload = wl
	if w.has(draw.RandomWishes) {
		wl.tamperRate = draw.OneOf(wl.rand, 0.3, 1)
	}
	w.loop.At(w.activitiesBegin(), func() {
		w.often(draw.OneOf[quota.Micros](wl.rand, 100, 200, 500)*millisecond, wl.request)
	})
}

var _ = []bool{
	workloadActivity(draw.Grabs, (*budgetWorkload).grab, 300*millisecond, 1500*millisecond),
	workloadActivity(draw.Crowds, (*budgetWorkload).crowd, quota.Second, 3*quota.Second),
	workloadActivity(draw.Probes, (*budgetWorkload).look, quota.Second),
	workloadActivity(draw.LateCosts, (*budgetWorkload).chargeLate, 2*quota.Second),
	workloadActivity(draw.BudgetRefunds, (*budgetWorkload).refund, quota.Second),
	workloadActivity(draw.BudgetResets, (*budgetWorkload).forgive, 8*quota.Second),
	workloadActivity(draw.LostLines, (*budgetWorkload).loseLines, 4*quota.Second),
	workloadActivity(draw.QuietTimes, (*budgetWorkload).skip, 2*quota.Second, 4*quota.Second, 10*quota.Second),
}

// workloadActivity registers a recurring action. Each run picks its mean interval from means.
func workloadActivity(f *draw.Feature, do func(wl *budgetWorkload), means ...quota.Micros) bool {
	return activity(f, func(w *World) {
		if w.plan.Explore {
			wl := w.budgets.workload
			w.often(draw.OneOf(wl.rand, means...), func() { do(wl) })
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

func (wl *budgetWorkload) anyRegion() *region { return draw.OneOf(wl.rand, wl.w.regions...) }

// anyKey returns a random key index, biased towards the first ones.
func (wl *budgetWorkload) anyKey() int { return wl.keys[wl.rand.IntN(1+wl.rand.IntN(len(wl.keys)))] }

// anyCost returns a cost up to a third of a key's first limit. Most are small.
func (wl *budgetWorkload) anyCost(k int) uint64 {
	return 1 + wl.rand.Uint64N(1+wl.rand.Uint64N(1+uint64(wl.w.keys[k].limit.Burst.Floor())/3))
}

// requestFor returns a request for some keys, each with the same cost.
func (wl *budgetWorkload) requestFor(cost uint64, keys ...int) enforce.Request {
	req := enforce.Request{Domain: wl.w.keys[keys[0]].Domain}
	for _, k := range keys {
		id := &wl.w.keys[k].Key
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: id.Entries, Override: id.Override, Hits: &cost})
	}
	return req
}

// request sends a request with one budget, with two, or with a budget and a rate or a meter.
func (wl *budgetWorkload) request() {
	k := wl.anyKey()
	cost := wl.anyCost(k)
	req := wl.requestFor(cost, k)
	switch other := draw.OneOf(wl.rand, wl.keys...); wl.rand.IntN(4) {
	case 0:
		req = withRate(req, cost)
	case 1:
		if wl.w.keys[other].account != wl.w.keys[k].account {
			req = wl.requestFor(cost, k, other)
		}
	case 2:
		if wl.w.has(draw.Meters) {
			model := enforce.Descriptor{Entries: []rules.Entry{{Key: "model", Value: "large"}}, Hits: &cost}
			req.Descriptors = append(req.Descriptors, model)
		}
	}
	wl.ask(wl.anyRegion(), k, req, func(bool) {})
}

// withRate adds the rate that all customers share to a request.
func withRate(req enforce.Request, cost uint64) enforce.Request {
	shared := enforce.Descriptor{Entries: []rules.Entry{{Key: "address", Value: "a"}}, Hits: &cost}
	req.Descriptors = append(req.Descriptors, shared)
	return req
}

// crowd sends requests to one region at once, each with a budget and a large part of the shared rate.
func (wl *budgetWorkload) crowd() {
	r := wl.anyRegion()
	for range 2 + wl.rand.IntN(5) {
		k := draw.OneOf(wl.rand, wl.keys...)
		req := withRate(wl.requestFor(draw.OneOf(wl.rand, 1, wl.anyCost(k)), k), 10+wl.rand.Uint64N(30))
		wl.w.loop.After(wl.w.between(0, wl.w.lag()), func() { wl.ask(r, k, req, func(bool) {}) })
	}
}

// grab requests all of a customer's available quota, in all regions at once.
func (wl *budgetWorkload) grab() {
	k := wl.anyKey()
	for _, r := range wl.w.regions {
		adoption := r.agents[0].enforcer.InForce()
		if adoption == nil {
			continue
		}
		if l, name := budgetOf(&wl.w.keys[k].Key, adoption.Set); l != nil {
			// Probe as if entries expired early, so that the store has to deny the request.
			ask := usage.Check{Key: name, Class: l.Class(), Expires: draw.OneOf(wl.rand, l.Rate.Per/2, 2*l.Rate.Per)}
			ask.LocalFirst = l.IsLocalFirstBudget()
			v := r.lines.store.Take(r.lines.time(), []usage.Check{ask})[0]
			cost := max(1, draw.OneOf(wl.rand, v.Room, v.Room, v.Spendable(l.Burst), v.Allowance).Floor())
			wl.ask(r, k, wl.requestFor(uint64(cost), k), func(bool) {})
		}
	}
}

func (wl *budgetWorkload) look() {
	k := wl.anyKey()
	wl.ask(wl.anyRegion(), k, wl.requestFor(0, k), func(bool) {})
}

func (wl *budgetWorkload) chargeLate() {
	k := wl.anyKey()
	req := wl.requestFor(wl.anyCost(k), k)
	req.Settle = true
	wl.w.count("late costs of budgets")
	wl.ask(wl.anyRegion(), k, req, func(bool) {})
}

// refund sends a refund to a random region.
func (wl *budgetWorkload) refund() {
	k := wl.anyKey()
	req := wl.requestFor(wl.anyCost(k), k)
	req.Descriptors[0].Refund = true
	wl.w.count("refunds of budgets")
	wl.ask(wl.anyRegion(), k, req, func(bool) {})
}

// ask sends a request to a region, unless it was removed gracefully. k is the request's first key.
func (wl *budgetWorkload) ask(r *region, k int, req enforce.Request, done func(admitted bool)) {
	if forced, removed := wl.w.removed[r.name]; removed && !forced {
		done(false)
		return
	}
	w := wl.w
	first := req.Descriptors[0]
	cost := quota.Whole(*first.Hits)
	tr := wl.track(r.anyAgent(wl.rand), req)
	tr.agent.decideTracked(tr, req, func(d enforce.Decision, ok bool) {
		tr.end(d, ok)
		if w.trace != nil {
			w.note("%s answers %v of %s%s%s: admitted %v, paid %v", r.name, cost, w.keys[k].account,
				only(req.Settle, ", spent"), only(first.Refund, ", given back"), ok && !d.Over, tr.paid.budgets)
		}
		if !first.Refund && !w.healed {
			wl.count(r, k, cost, ok && !d.Over)
		}
		done(ok && !d.Over)
	})
}

// count counts a request for the report.
func (wl *budgetWorkload) count(r *region, k int, cost quota.Tokens, admitted bool) {
	t := wl.w.audit.keys[k]
	cell := wl.w.audit.cell(r)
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
func (wl *budgetWorkload) leaderSkew() quota.Micros {
	if wl == nil || wl.w.healed || !wl.w.has(draw.WrongLeaders) {
		return 0
	}
	skew := draw.OneOf(wl.rand, 0, stepSkew, -stepSkew, 40*24*3600*quota.Second)
	if skew > stepSkew {
		wl.w.count("leaders whose clock is far ahead")
	}
	return skew
}

// tamper randomizes a command's wishes and tries to close all accounts, so that only the books' own checks prevent
// harm.
func (wl *budgetWorkload) tamper(p *budget.Command) {
	if wl == nil || wl.w.healed || wl.rand.Float64() >= wl.tamperRate {
		return
	}
	wl.w.count("postings with random wishes")
	for _, i := range wl.keys {
		k := wl.w.keys[i]
		l, _ := budgetOf(&k.Key, wl.w.truth.Current().Rules())
		if l == nil {
			continue
		}
		draw.RandomizeWish(wl.rand, p, k.account, l.Class(), l.Burst)
		if wl.w.plan.Faults.Edits == 0 { // after an edit the key may have no rule, and closing would drop its usage
			p.Close = append(p.Close, k.account)
		}
	}
}

var _ = workloadActivity(draw.DeclaredCosts, (*budgetWorkload).declareCost, quota.Second/2, 2*quota.Second)

// declareCost sends a check or a reservation to rules with `costs: after`. Some requests also have rules with
// `costs: before`, or the shared rate limit.
func (wl *budgetWorkload) declareCost() {
	r := wl.anyRegion()
	if _, removed := wl.w.removed[r.name]; removed {
		return
	}
	keys := draw.CostsAfterKeys
	if wl.rand.IntN(3) == 0 {
		keys = slices.Concat(keys, draw.CostsBeforeKeys)
	}
	cost := wl.anyCost(wl.anyKey())
	req := enforce.Request{Domain: draw.Domain, Reserves: wl.rand.IntN(5) == 0}
	for _, key := range keys {
		entries := []rules.Entry{{Key: key, Value: "ann"}}
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: entries, Hits: &cost})
	}
	if wl.rand.IntN(3) == 0 {
		req = withRate(req, 1+wl.rand.Uint64N(40))
	}
	tr := wl.track(r.anyAgent(wl.rand), req)
	tr.agent.decideTracked(tr, req, tr.end)
}

// isSpent reports whether descriptor i owes its whole cost even if the request is denied.
func (tr *trackedRequest) isSpent(i int) bool {
	if tr.route != nil {
		return tr.declaresLateCost()
	}
	d := &tr.req.Descriptors[i]
	return slices.Contains(draw.CostsAfterKeys, d.Entries[0].Key) && *d.Hits > 1 && !tr.req.Reserves
}

// hasSpent reports whether the request rightly keeps its charge to a key after a denial.
func (tr *trackedRequest) hasSpent(k quota.Key) bool {
	if tr.route != nil {
		return tr.keepsDenied(k)
	}
	return tr.isSpent(0) && k == spentKey
}

// spentKey is that of the budget with `costs: after`.
var spentKey = quota.Key(draw.Domain + "|" + draw.CostsAfterKeys[0] + "=ann")

var _ = workloadActivity(draw.BudgetRecords, (*budgetWorkload).amend, 2*quota.Second, 8*quota.Second)

// amend sets or removes the custom limit of a key. The account of an override can have none.
func (wl *budgetWorkload) amend() {
	l := wl.w.leaders[len(wl.w.leaders)-1]
	k := wl.w.keys[wl.anyKey()]
	if l.memory == nil || !k.Override.IsZero() {
		return
	}
	wl.w.count("custom limits of budgets")
	if wl.rand.IntN(6) == 0 {
		l.amend(budget.Change{Key: k.account, Remove: true})
		return
	}
	byRule := uint64(k.limit.Burst.Floor())
	low := quota.Whole(wl.rand.Uint64N(2 + byRule/10))
	high := quota.Whole(wl.rand.Uint64N(3 * byRule))
	l.amend(budget.Change{Key: k.account, Limit: new(draw.OneOf(wl.rand, usage.None, low, high, high))})
}

// removeRecords puts all keys back on their rules, for the checks that expect the rules' shares.
func (wl *budgetWorkload) removeRecords() {
	for _, k := range wl.keys {
		wl.w.leaders[len(wl.w.leaders)-1].amend(budget.Change{Key: wl.w.keys[k].account, Remove: true})
	}
}

// skip lets hours or weeks pass at once: a part of the period, a little less or more than all of it, or until just
// before a window ends.
func (wl *budgetWorkload) skip() {
	l := wl.w.keys[wl.keys[0]].first
	periods := draw.OneOf(wl.rand, wl.rand.Float64()/10, wl.rand.Float64(), 0.997, 1.01, 1.15)
	d := quota.Micros(float64(l.Rate.Per) * periods)
	if l.InFixedWindows() && wl.rand.IntN(3) == 0 {
		d = max(0, l.WindowAt(wl.w.wall()).End-wl.w.wall()-wl.w.between(0, 5*quota.Second))
	}
	wl.w.skip(d)
}

// skip advances all wall clocks and the clocks that budgets read. No time passes for leases or the network, so idle
// time is free to simulate.
func (w *World) skip(d quota.Micros) {
	w.unixZero += d
	w.budgets.skipped += d
	w.tolerances.Happen(tolerance.Suspension)
	if w.company != nil {
		w.company.Skipped()
	}
	w.count("quiet times skipped")
	w.note("%v pass; it is %s", d.Duration(), date(w.wall()))
}

func (wl *budgetWorkload) forgive() {
	forgive := budget.Command{Forgive: []quota.Key{wl.w.keys[wl.anyKey()].account}}
	wl.w.propose(ledger.Post{Command: forgive}, func() { wl.w.count("budgets reset") })
}

// loseLines silently wipes a store's lines or rolls them back a few seconds, as a failover under redis_durable can.
func (wl *budgetWorkload) loseLines() {
	w := wl.w
	r := wl.anyRegion()
	all := wl.rand.IntN(3) == 0
	r.lines.replicate()
	w.loop.After(w.between(0, draw.OneOf[quota.Micros](wl.rand, 1, 30)*quota.Second/10), func() {
		if !w.healed {
			w.count(either(all, "lines wiped", "lines rolled back"))
			w.tolerances.Happen(tolerance.StoreLoss)
			w.note("the lines of %s are %s", r.name, either(all, "wiped", "rolled back"))
			r.lines.lose(all)
		}
	})
}
