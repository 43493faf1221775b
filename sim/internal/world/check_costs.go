package world

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// This file checks the promise Declared, for each limit of each request of the gateway. What a limit must be charged
// follows from the request's mode, the rule as package draw has written it, and whether the request was admitted. What
// it was charged is seen in the store and in the agent's memory.

// treatment is what a request must do to one of its limits.
type treatment string

const (
	takesNothing treatment = "take nothing"
	takesCost    treatment = "take its cost"
	// countsUnbilled takes the cost from a rate limit. Of a budget it takes at most the cost, and bills none of that.
	countsUnbilled treatment = "count without a bill"
)

// taking is what a request has done to one limit.
type taking struct {
	// charged is billed, if the limit is a budget or a meter. forfeited counts against a budget, but is not billed.
	charged, forfeited quota.Tokens
	// beyondDebt is the part of the cost that the store has not charged to a rate limit, whose debt is bounded.
	beyondDebt quota.Tokens
}

// gatewayCost returns the cost of a request of the gateway, which is the same for all its limits.
func (tr *trackedRequest) gatewayCost() quota.Tokens { return quota.Whole(*tr.req.Descriptors[0].Hits) }

// declaresLateCost reports whether a request of the gateway is for work that is done. It is false for nil.
func (tr *trackedRequest) declaresLateCost() bool {
	if tr == nil || tr.route == nil {
		return false
	}
	isAfter := tr.route[0].Costs == draw.CostsAfter && tr.gatewayCost() > quota.Token
	return tr.req.Mode == enforce.ConsumeOnly || tr.req.Mode == enforce.CheckAndConsume && isAfter
}

// treatmentOf returns what the request must do to a limit, given whether that limit has served it.
func (tr *trackedRequest) treatmentOf(l draw.GatewayLimit, hasServed bool) treatment {
	switch {
	case tr.req.Mode == enforce.CheckOnly, tr.gatewayCost() == 0, tr.refundsDenial():
		return takesNothing
	case hasServed, tr.declaresLateCost():
		return takesCost
	case tr.region.w.countsDenied(l) && tr.gatewayCost() > quota.Token:
		return countsUnbilled
	}
	return takesNothing
}

// refundsDenial reports whether a request of the gateway is a refund. It sends those only for its denied requests.
func (tr *trackedRequest) refundsDenial() bool { return tr.req.Descriptors[0].Refund }

// needsProof reports whether a request of the gateway must be refused, because its caller has no token.
func (tr *trackedRequest) needsProof() bool {
	isCostly := tr.gatewayCost() > quota.Token || tr.req.Mode == enforce.ConsumeOnly
	guardsBudgets := tr.req.Trust == enforce.Untrusted && !tr.region.w.has(draw.Dialect)
	isGuarded := func(l draw.GatewayLimit) bool {
		if l.Kind == draw.MeterLimit {
			return tr.req.Mode != enforce.CheckOnly
		}
		return l.Kind == draw.BudgetLimit && guardsBudgets
	}
	return tr.req.Trust != enforce.Trusted && isCostly && slices.ContainsFunc(tr.route, isGuarded)
}

// alternativeOf returns what identifies the alternative that a rule in quota_mode belongs to.
func (w *World) alternativeOf(l draw.GatewayLimit) draw.GatewayLimit {
	if w.has(draw.UngroupedQuotas) {
		return l
	}
	return draw.GatewayLimit{Backend: l.Backend}
}

// countsDenied reports whether the envoyproxy dialect counts a denied cost against a limit.
func (w *World) countsDenied(l draw.GatewayLimit) bool {
	return w.has(draw.Dialect) && l.Costs == draw.CostsUnset && l.Kind != draw.MeterLimit && !l.IsShadow
}

// takingOf returns what the request has done to the limit of descriptor i.
func (tr *trackedRequest) takingOf(i int) (t taking) {
	for k, net := range tr.held {
		if tr.isKeyOf(i, k) {
			t.charged += net - tr.forfeited[k]
			t.forfeited += tr.forfeited[k]
			t.beyondDebt += tr.beyondDebt[k]
		}
	}
	return t
}

func (tr *trackedRequest) isKeyOf(i int, k quota.Key) bool {
	return rules.EntriesOf(k) == string(tr.keyOf(i))
}

func (tr *trackedRequest) keyOf(i int) quota.Key {
	return requestKey(tr.req.Domain, tr.req.Descriptors[i].Entries)
}

// hasServed reports whether a limit has served the request. Of the quota groups, those have whose first member is
// charged, so the other members must agree with that one.
func (tr *trackedRequest) hasServed(l draw.GatewayLimit) bool {
	w := tr.region.w
	isAlone := l.IsShadow || l.Kind == draw.MeterLimit && w.has(draw.UngroupedQuotas)
	if tr.denied() || l.Backend == "" || isAlone {
		return !tr.denied()
	}
	isMember := func(other draw.GatewayLimit) bool { return w.alternativeOf(other) == w.alternativeOf(l) }
	return tr.takingOf(slices.IndexFunc(tr.route, isMember)).charged > 0
}

// checkDeclared checks a request of the gateway that has a decision.
func (tr *trackedRequest) checkDeclared() {
	tr.countDeclared()
	if tr.needsProof() {
		tr.violateDeclared("comes without a token")
	}
	if tr.denied() && slices.ContainsFunc(tr.route, func(l draw.GatewayLimit) bool { return l.IsShadow }) {
		tr.violateDeclared("has a fallback in shadow mode")
	}
	for i, l := range tr.route {
		have := tr.takingOf(i)
		want := tr.treatmentOf(l, tr.hasServed(l))
		switch {
		case tr.fits(l, have, want):
		case l.Backend != "" && tr.waived > 0 && !tr.denied() && tr.fits(l, have, tr.treatmentOf(l, true)):
			// The refund of a call in doubt hides that the group's first member was charged.
		default:
			tr.violateDeclared("must %s of %s, but has charged %v and forfeited %v",
				want, tr.keyOf(i), have.charged, have.forfeited)
		}
	}
	isCharge := tr.req.Mode != enforce.CheckOnly && tr.gatewayCost() > 0 && !tr.refundsDenial()
	if isCharge && !tr.denied() && tr.waived == 0 && !slices.ContainsFunc(tr.route, tr.hasServed) {
		tr.violateDeclared("is charged to none of its quota groups")
	}
}

// fits reports whether what a limit was charged is what a treatment asks for.
func (tr *trackedRequest) fits(l draw.GatewayLimit, have taking, want treatment) bool {
	cost := tr.gatewayCost()
	switch {
	case l.Kind == draw.RateLimit:
		return tr.fitsRate(have, want) && !(have.beyondDebt > 0 && tr.isSlidingWindow(l))
	case want == countsUnbilled:
		return tr.isAtMostCounted(l, have)
	case want == takesNothing:
		cost = 0
	}
	least := cost - tr.waived // doubt goes in the customer's favour
	if tr.metRemoval() {
		least = min(least, 0)
	}
	return have.forfeited == 0 && least <= have.charged && have.charged <= cost
}

// fitsRate is fits for a rate limit.
func (tr *trackedRequest) fitsRate(have taking, want treatment) bool {
	cost := tr.gatewayCost()
	isUnanswered := tr.troubles&unanswered != 0 && tr.req.Mode != enforce.CheckOnly // the cost then counts as spent
	if want == takesNothing && !isUnanswered {
		return have.charged == 0
	}
	least := cost
	most := cost
	if isUnanswered && tr.paidRemotely > 0 { // the fallback's payment is made beside that of the call
		most += cost
	}
	isPaidUnseen := tr.decision.Degraded || tr.decision.Prefetched || tr.unpaid > 0
	if isUnanswered || isPaidUnseen || tr.metRemoval() {
		least = 0
	}
	return least <= have.charged+have.beyondDebt && have.charged <= most
}

// isSlidingWindow reports whether the request has charged a rate limit that is a sliding window, and so has no bound on
// its debt.
func (tr *trackedRequest) isSlidingWindow(l draw.GatewayLimit) bool {
	i := slices.Index(tr.route, l)
	limit := tr.decision.Statuses[i].Limit
	return limit != nil && limit.Algorithm == rules.SlidingWindow
}

// isAtMostCounted reports whether a limit has lost no more than the request's cost, and has billed none of it.
func (tr *trackedRequest) isAtMostCounted(l draw.GatewayLimit, have taking) bool {
	if l.Kind == draw.RateLimit {
		return have.charged <= tr.gatewayCost()
	}
	return -tr.waived <= have.charged && have.charged <= 0 && have.forfeited <= tr.gatewayCost()
}

// metRemoval reports whether the request's region was removed meanwhile, or had not joined. It then counts nothing.
func (tr *trackedRequest) metRemoval() bool {
	isUnknown := func(s enforce.Status) bool { return s.Reason == enforce.UnknownRegion }
	return slices.ContainsFunc(tr.decision.Statuses, isUnknown)
}

// keepsDenied reports whether a request of the gateway may keep its charge to a key after a denial.
func (tr *trackedRequest) keepsDenied(k quota.Key) bool {
	for i, l := range tr.route {
		if tr.isKeyOf(i, k) {
			return tr.treatmentOf(l, false) != takesNothing
		}
	}
	return false
}

func (tr *trackedRequest) violateDeclared(format string, args ...any) {
	w := tr.region.w
	w.violate("Declared", "the %s of %v in %s, which costs %v and is %s, %s", tr.kind(), w.sinceStart(tr.came),
		tr.region.name, tr.gatewayCost(), either(tr.denied(), "denied", "admitted"), fmt.Sprintf(format, args...))
}

// kind names a request of the gateway.
func (tr *trackedRequest) kind() string {
	switch {
	case tr.req.Mode == enforce.CheckOnly:
		return "CHECK"
	case tr.req.Mode == enforce.ConsumeOnly:
		return "CONSUME"
	case tr.refundsDenial():
		return "refund of a denial"
	case tr.gatewayCost() == 0:
		return "probe"
	case tr.declaresLateCost():
		return "cost under `costs: after`"
	case tr.region.w.has(draw.Dialect) && tr.route[0].Costs == draw.CostsUnset:
		return "cost in the dialect"
	}
	return "cost"
}

// countDeclared counts the cases that the decider has met, so that a sweep shows if one of them is never drawn.
func (tr *trackedRequest) countDeclared() {
	w := tr.region.w
	w.count(fmt.Sprintf("gateways: %s, %s", tr.kind(), either(tr.denied(), "denied", "admitted")))
	if tr.decision.Degraded {
		w.count("gateways: decided without the store")
	}
	if len(tr.forfeited) > 0 {
		w.count("gateways: a budget is used up without a bill")
	}
	hasServed := slices.ContainsFunc(tr.route, tr.hasServed)
	if hasServed && slices.ContainsFunc(tr.route, func(l draw.GatewayLimit) bool { return !tr.hasServed(l) }) {
		w.count("gateways: one quota group serves, and another is used up")
	}
}
