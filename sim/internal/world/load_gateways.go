package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// This file plays a gateway that speaks Envoy's protocol. check_costs.go judges what each of its requests is charged,
// and check_gateways.go whether it is stopped at the limit.

// gatewayCall is one call of a customer that passes the gateway.
type gatewayCall struct {
	route           draw.Route
	customer, model string
	cost            uint64
	// agent returns the agent for the call's next request.
	agent func() *agent
	// work is how long the call takes, once it is admitted.
	work quota.Micros
	// trust is what the gateway has proved to the agents.
	trust enforce.Trust
	// waits counts its requests that have waited for an allowance.
	waits int64
	// lateDenials counts its costs that were denied after such a wait, although the limit had them.
	lateDenials int64
}

var _ = workloadActivity(draw.Gateways, (*budgetWorkload).callGateway, 200*millisecond, quota.Second)

// gatewayRoutes returns the routes of the run that have a limit to stop at.
func (w *World) gatewayRoutes() []draw.Route {
	if w.has(draw.QuotaGroups) {
		return append(slices.Clone(draw.PlainRoutes), draw.GroupRoute)
	}
	return draw.PlainRoutes
}

// callGateway makes a random call. Calls overlap, their requests go to any agent of a region, and some cost more than
// a whole limit. Now and then, a customer only reads what they have left, with a probe, or a caller has no token.
func (wl *budgetWorkload) callGateway() {
	r := wl.anyRegion()
	call := gatewayCall{
		route:    wl.anyRoute(),
		customer: draw.OneOf(wl.rand, "ann", "ann", "meg", "bob"),
		model:    "large",
		cost:     wl.anyCost(wl.keys[0]) * draw.OneOf[uint64](wl.rand, 1, 1, 1, 1, 1, 2, 8),
		agent:    func() *agent { return r.anyAgent(wl.rand) },
		work:     wl.w.between(0, 3*quota.Second),
	}
	switch wl.rand.IntN(40) {
	case 0:
		wl.sendCost(&call, enforce.CheckAndConsume, 0, func(bool) {})
		return
	case 1, 2:
		call.trust = draw.OneOf(wl.rand, enforce.Unverified, enforce.Untrusted)
	}
	wl.serveCall(&call, func(bool) {})
}

// anyRoute returns ShadowRoute, GroupRoute, or some limits of another route.
func (wl *budgetWorkload) anyRoute() draw.Route {
	if wl.w.has(draw.ShadowFallback) && wl.rand.IntN(4) == 0 {
		return draw.ShadowRoute
	}
	if wl.w.has(draw.QuotaGroups) && wl.rand.IntN(2) == 0 {
		return draw.GroupRoute
	}
	route := slices.Clone(draw.OneOf(wl.rand, draw.PlainRoutes...))
	wl.rand.Shuffle(len(route), func(i, j int) { route[i], route[j] = route[j], route[i] })
	return route[:1+wl.rand.IntN(len(route))]
}

// serveCall sends the requests of a call, as the run's gateway does. It calls done after the last answer.
func (wl *budgetWorkload) serveCall(call *gatewayCall, done func(isServed bool)) {
	thenReport := func(mode enforce.Mode) func(bool) {
		return func(admitted bool) {
			if !admitted {
				done(false)
				return
			}
			wl.w.loop.After(call.work, func() { wl.sendCost(call, mode, call.cost, func(bool) { done(true) }) })
		}
	}
	switch {
	case wl.w.has(draw.QuotaModes):
		wl.sendCost(call, enforce.CheckOnly, call.cost, thenReport(enforce.ConsumeOnly))
	case wl.w.has(draw.ProbesFirst):
		wl.sendCost(call, enforce.CheckAndConsume, 0, thenReport(enforce.CheckAndConsume))
	default:
		wl.sendCost(call, enforce.CheckAndConsume, call.cost, done)
	}
}

// sendCost sends one request of a call, unless its region has been removed.
func (wl *budgetWorkload) sendCost(call *gatewayCall, mode enforce.Mode, cost uint64, done func(admitted bool)) {
	a := call.agent()
	if _, removed := wl.w.removed[a.region.name]; removed {
		done(false)
		return
	}
	wl.send(a, call, call.request(mode, cost), done)
}

func (wl *budgetWorkload) send(a *agent, call *gatewayCall, req enforce.Request, done func(admitted bool)) {
	tr := wl.track(a, req)
	tr.route = call.route
	a.decideTracked(tr, req, func(d enforce.Decision, ok bool) {
		tr.end(d, ok)
		if d.Waited {
			call.waits++
		}
		isLate := func(s enforce.Status) bool { return s.Over && s.Reason == enforce.LeaseEmpty }
		if tr.gatewayCost() > 0 && d.Over && d.Waited && slices.ContainsFunc(d.Statuses, isLate) {
			call.lateDenials++
		}
		done(ok && !d.Over)
	})
}

// request returns a request of the call, as an agent reads it from Envoy's protocol.
func (call *gatewayCall) request(mode enforce.Mode, cost uint64) enforce.Request {
	req := enforce.Request{Domain: draw.Domain, Mode: mode, FromEnvoy: true, Trust: call.trust}
	for _, l := range call.route {
		entries := l.Entries(call.customer, call.model)
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: entries, Hits: &cost})
	}
	return req
}
