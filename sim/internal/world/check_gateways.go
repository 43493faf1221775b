package world

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// This file checks the promise Stopped after healing. On each route, a new customer makes calls of one cost in a row,
// until the gateway stops them. It counts only the calls that are served, and so needs no view of any charge.

// checkGateway checks each route without its rate limit, which would refill meanwhile.
func (wl *budgetWorkload) checkGateway() {
	w := wl.w
	a := wl.anyRegion().anyAgent(wl.rand)
	for _, route := range w.gatewayRoutes() {
		if w.has(draw.ProbesFirst) && route[0].Costs == draw.CostsBefore {
			continue // its rules promise that a denied cost is free, so nothing stops a gateway that probes
		}
		isRate := func(l draw.GatewayLimit) bool { return l.Kind == draw.RateLimit }
		wl.checkStopped(&gatewayCall{
			route:    slices.DeleteFunc(slices.Clone(route), isRate),
			customer: "new",
			model:    "new",
			cost:     1 + uint64(w.keys[wl.keys[0]].limit.Burst.Floor())/draw.OneOf[uint64](wl.rand, 2, 3, 7),
			agent:    func() *agent { return a },
		})
	}
	if route := draw.PlainRoutes[0]; w.countsDenied(route[0]) {
		wl.checkThrottled(&gatewayCall{route: route, customer: "throttled", agent: func() *agent { return a }})
	}
}

// checkThrottled checks that, in the dialect, a cost that a rate limit denies counts against the budget beside it.
func (wl *budgetWorkload) checkThrottled(call *gatewayCall) {
	const aboveRateLimits = 201
	w := wl.w
	began := w.wall()
	limit, _, overdraft := w.limitsOfRoute(call)
	if overdraft > 0 || wl.isAdmitted(call, aboveRateLimits) {
		return
	}
	call.route = call.route[:1]
	tooMuch := uint64(max(0, limit-aboveRateLimits) + 1)
	isAdmitted := wl.isAdmitted(call, tooMuch)
	w.count("gateways: a throttled cost counts against a budget")
	if isAdmitted && !wl.mayHaveRenewed(wl.keys[0], began) {
		w.violate("Stopped", "a cost of %d that a rate limit has denied leaves %d of a budget of %d",
			aboveRateLimits, tooMuch, limit)
	}
}

// checkStopped repeats a call until it is denied for good, and compares what was served with the route's limit.
func (wl *budgetWorkload) checkStopped(call *gatewayCall) {
	w := wl.w
	began := w.wall()
	cost := int64(call.cost)
	limit, others, overdraft := w.limitsOfRoute(call)
	least, most := limit-cost+1, limit+overdraft
	if w.has(draw.ProbesFirst) { // a probe passes while anything is left
		least, most = limit, most+cost-1
		if isBucket := w.keys[wl.keys[0]].first.LongestWindow() == 0; isBucket {
			most++ // it has refilled a fraction, even if the calls have spent it exactly
		}
	}
	store := call.agent().region.lines.seen
	discarded := store.Discarded()
	served := wl.serveUntilDenied(call, 2*(most+others))
	most += (store.Discarded() - discarded).Floor() // the first round of a line can find an old loss of data
	if w.countsDenied(call.route[0]) && !w.has(draw.QuotaModes) && !w.has(draw.ProbesFirst) {
		least -= call.lateDenials * cost // the dialect counts these denials like any other
	}
	if !w.has(draw.QuotaModes) && !w.countsDenied(call.route[0]) && call.route[0].Costs != draw.CostsAfter {
		// An undeclared cost takes nothing if its allowance comes too late. So a quota group can serve another call
		// later, and a call that has passed its probe is free.
		most += min(call.waits*cost, others)
		if w.has(draw.ProbesFirst) {
			most += call.lateDenials * cost
		}
	}
	if w.keys[wl.keys[0]].first.InFixedWindows() && wl.mayHaveRenewed(wl.keys[0], began) {
		return
	}
	w.count("gateways: stopped at the limit")
	name := requestKey(draw.Domain, call.route[0].Entries(call.customer, call.model))
	if served < least || served > most {
		w.violate("Stopped", "calls that cost %d are served %d of %s, where %d to %d are due",
			cost, served, name, least, most)
	}
	usesUp := w.countsDenied(call.route[0]) && call.route[0].Backend == "" && !w.has(draw.QuotaModes)
	if usesUp && overdraft == 0 && wl.isAdmitted(call, 1) {
		w.violate("Stopped", "a denied cost of %d in the dialect has not used up %s", cost, name)
	}
	if w.has(draw.Dialect) && !w.has(draw.QuotaModes) {
		wl.refundDenial(call)
	}
}

// refundDenial sends a cost that a stopped customer is denied, and then refunds it, as Envoy does for its own 429s.
func (wl *budgetWorkload) refundDenial(call *gatewayCall) {
	cost := draw.OneOf(wl.rand, 1, call.cost)
	if call.route[0].Costs == draw.CostsAfter && cost > 1 || wl.isAdmitted(call, cost) {
		return // it is charged, and so its refund is real
	}
	refund := call.request(enforce.CheckAndConsume, cost)
	for i := range refund.Descriptors {
		refund.Descriptors[i].Refund = true
	}
	wl.await(func(done func(bool)) { wl.send(call.agent(), call, refund, done) })
}

// serveUntilDenied returns the cost of the calls that are served. It gives up once that is above most.
func (wl *budgetWorkload) serveUntilDenied(call *gatewayCall, most int64) (served int64) {
	for until := wl.w.loop.Now() + retryTimeout; served <= most && wl.w.loop.Now() < until; wl.pass(rest) {
		if wl.await(func(done func(bool)) { wl.serveCall(call, done) }) {
			served += int64(call.cost)
			until = wl.w.loop.Now() + retryTimeout
		}
	}
	return served
}

// isAdmitted sends a plain check on the route of a call.
func (wl *budgetWorkload) isAdmitted(call *gatewayCall, cost uint64) bool {
	return wl.await(func(done func(bool)) { wl.sendCost(call, enforce.CheckAndConsume, cost, done) })
}

// await lets time pass until something that it starts has a result.
func (wl *budgetWorkload) await(start func(done func(bool))) (result bool) {
	isDone := false
	start(func(r bool) {
		isDone = true
		result = r
	})
	for !isDone {
		wl.pass(rest / 4)
	}
	return result
}

// limitsOfRoute returns how much a new customer can spend on a route, and by how much a check may overdraw that. A
// quota group has the lowest limit of its members. Each group with room is charged, so the largest one sets the limit.
// others is the sum of the other groups' limits.
func (w *World) limitsOfRoute(call *gatewayCall) (limit, others, overdraft int64) {
	base := w.keys[w.budgets.workload.keys[0]].first
	sizes := map[draw.GatewayLimit]int{}
	for _, l := range call.route {
		if l.Kind == draw.BudgetLimit {
			group := w.alternativeOf(l)
			sizes[group] = min(l.Size, cmp.Or(sizes[group], l.Size))
		}
	}
	var sum int64
	for _, size := range sizes {
		ofGroup := base.Burst.Floor() * int64(size)
		limit = max(limit, ofGroup)
		sum += ofGroup
	}
	if base.OnColdStart == rules.OnColdStartAdmit {
		overdraft = limit
	}
	return limit, sum - limit, overdraft
}
