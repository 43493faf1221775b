package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/fairshare"
	"github.com/quorate/quorate/coordinator/quota"
)

// byFixedWindow divides a fixed window, which has no rate, only tokens that are spent once (divide_tokens.go). A lease
// grows by the tokens granted, and shrinks to the tokens that the region keeps.
//
// The leader cannot tell when a window ends (see package ledger), but requests for its key stop at that point. Leases
// are therefore released some time after the last request, and the account is dropped when the ledger allows it.
func byFixedWindow(l quota.Limit) strategy {
	s := tokenScale(l)
	s.keepAge = forgetAge
	return strategy{
		scale: s, observeLevel: (*levelGuess).observeChanges, refill: noRefill,
		lostLease: (*demand).lostLease, decide: decideFixedWindow, due: windowDue,
	}
}

// noRefill returns level unchanged. It is not capped at the burst, because refunds can exceed it.
func noRefill(_ quota.Capacity, level quota.Tokens, _ quota.Micros) quota.Tokens { return level }

const (
	// windowIdleAge is the time from the last request until a window's leases are released. releaseSpread spreads out
	// the releases of windows that end together.
	windowIdleAge = 60 * quota.Second
	releaseSpread = 30 * quota.Second
)

// windowPlan is the state of byFixedWindow while it plans a key.
type windowPlan struct{ stocks }

func decideFixedWindow(div *division) (short bool) {
	div.confirmAnswered(confirmTokens)
	p := windowPlan{newStocks(div)}
	p.setWishes()
	if div.account.Orphaned() || !div.busy() && div.now >= releaseAt(div.entry) {
		div.releaseAll()
		return false
	}
	if p.recallRoom() || p.shrinkLeases() || p.recallExcess() {
		return false
	}
	deficit := p.topUp()
	for _, a := range div.allocations {
		if a.fromPool == 0 {
			continue
		}
		if div.entry.noCredit {
			a.fromPool = 0 // without credit, growth would lose its tokens
		}
		div.assign(a, part{burst: a.burstForCredit()}, p.mostCredit)
	}
	short = p.recall(deficit, slices.ContainsFunc(p.near, needsTokenNow))
	for _, s := range p.all {
		if s.givesBack {
			div.assign(s.allocation, part{burst: s.target}, withoutCredit)
		}
	}
	div.repair()
	return short
}

// setWishes computes the demand of the active regions. Inactive regions have none.
func (p *windowPlan) setWishes() {
	for _, s := range p.all {
		d := s.demand
		s.use = s.useWithin(p.now, windowIdleAge)
		if !s.active() {
			continue
		}
		s.waiting = d.waits(p.now)
		s.refusal = d.refusal(p.now)
		s.expectRequests(p.now, d.rate(p.now, s.region, p.scale))
		s.low = d.denies(p.now) || s.has < s.largestCost
	}
}

// needsTokenNow applies cannotWait with the region's own request rate, because the limit has no rate.
func needsTokenNow(s *stock) bool {
	return s.cannotWait(float64(s.need) / float64(max(1, s.largestCost)) / seconds(horizon))
}

// shrinkLeases frees capacity for a lowered limit, or for the latest configuration's standing shares. It takes spent
// burst first, and reports whether it shrank any lease.
func (p *windowPlan) shrinkLeases() (shrunk bool) {
	if !p.overcommitted()[burst] {
		return false
	}
	left := p.scale.burst
	for _, a := range p.allocations {
		if !a.reachable {
			left -= ceilTokens(a.reserved().Burst)
		}
	}
	for s, n := range split(p.near, left, func(s *stock) fairshare.Claim { return s.claim(s.floor()[burst], s.has) }) {
		if s.assignable() && s.leased() && n < s.cur()[burst] {
			p.assign(s.allocation, part{burst: n}, withoutCredit)
			shrunk = true
		}
	}
	return shrunk
}

// releaseAt returns when the leases are released if there are no more requests.
func releaseAt(e *entry) quota.Micros {
	return e.lastRequest() + windowIdleAge + quota.Micros(fairshare.Rank(string(e.key), "")%uint64(releaseSpread))
}

// windowDue returns when the leases are released, or else when the account can be dropped.
func windowDue(div *division) quota.Micros {
	e := div.entry
	if at := releaseAt(e); div.now < at && div.held() {
		return at
	}
	if !div.busy() && !div.held() {
		e.demands = nil // not needed while the account waits to be dropped
	}
	return max(div.now+quota.Second, e.reportedAt+forgetAge, div.now+div.account.Left(div.ledger.Clock()))
}
