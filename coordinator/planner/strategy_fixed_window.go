package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/quota"
)

// byFixedWindow divides a fixed window. It has no rate to divide, only tokens, which are spent once
// (divide_tokens.go). A lease grows by the tokens that it brings, and shrinks to those that the region keeps.
//
// The leader has no clock that says when a window is over (see package ledger). But
// then nobody asks for its key any more. So the leases are released some time after the last
// request, and the account is dropped when the ledger allows it.
func byFixedWindow(l quota.Limit) strategy {
	s := tokenScale(l)
	s.keepAge = forgetAge
	return strategy{
		scale: s, observeLevel: (*levelGuess).observeChanges, refill: noRefill,
		lostLease: (*demand).lostLease, decide: decideFixedWindow, due: windowDue,
	}
}

// noRefill does not cut the level at the burst either, because refunds can bring more.
func noRefill(_ quota.Capacity, level quota.Tokens, _ quota.Micros) quota.Tokens { return level }

const (
	// windowIdleAge is how long after the last request the leases of a window are released.
	// releaseSpread spreads the releases of windows that end at the same time.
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
	if p.recallRoom() || p.makeRoom() || p.recallHoards() {
		return false
	}
	lack := p.topUp()
	for _, a := range div.allocations {
		if a.fromPool == 0 {
			continue
		}
		if div.entry.noCredit {
			a.fromPool = 0 // without credit, growth would lose its tokens
		}
		div.assign(a, part{burst: a.burstForCredit()}, p.mostCredit)
	}
	short = p.recall(lack, slices.ContainsFunc(p.near, needsTokenNow))
	for _, s := range p.all {
		if s.givesBack {
			div.assign(s.allocation, part{burst: s.target}, withoutCredit)
		}
	}
	div.repair()
	return short
}

// setWishes sets what the active regions need. Others need nothing.
func (p *windowPlan) setWishes() {
	for _, s := range p.all {
		d := s.demand
		if s.use = s.useWithin(p.now, windowIdleAge); !s.active() {
			continue
		}
		s.waiting, s.refusal = d.waits(p.now), d.refusal(p.now)
		s.expectRequests(p.now, d.rate(p.now, s.region, p.scale))
		s.low = d.denies(p.now) || s.has < s.largestCost
	}
}

// needsTokenNow is cannotWait by the region's own requests a second, because the limit has no rate.
func needsTokenNow(s *stock) bool {
	return s.cannotWait(float64(s.need) / float64(max(1, s.largestCost)) / seconds(horizon))
}

// makeRoom cuts leases if a lowered limit or the standing shares of the newest configuration need
// the capacity. It cuts bursts whose tokens are spent first, and reports whether it has cut any.
func (p *windowPlan) makeRoom() (some bool) {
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
			some = true
		}
	}
	return some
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
		e.demands = nil // only the drop is left, much later
	}
	return max(div.now+quota.Second, e.reportedAt+forgetAge, div.now+div.account.Left(div.ledger.Clock()))
}
