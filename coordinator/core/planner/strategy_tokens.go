package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/core/fairshare"
	"github.com/quorate/quorate/coordinator/quota"
)

// byTokens divides a per-minute, hourly or daily token bucket; see quota.Limit.CountsTokens. It first divides the
// remaining tokens (divide_tokens.go). Tokens move only along with burst, so a region's burst grows when it receives
// tokens, and shrinks to what it keeps when it returns some. The rate tracks arrivals and rarely changes. Once no
// region is short of tokens, the free burst is divided in proportion to the rates.
func byTokens(l quota.Limit) strategy {
	return strategy{
		scale: tokenScale(l), observeLevel: (*levelGuess).observeChanges, refill: refillByLease,
		lostLease: (*demand).lostLease, decide: decideByTokens, due: leaseDue,
	}
}

// tokenPlan is the planning state of byTokens. It implements bucketPolicy.
type tokenPlan struct{ stocks }

func decideByTokens(div *division) (short bool) {
	div.confirmAnswered(confirmTokens)
	p := &tokenPlan{newStocks(div)}
	p.setWishes()
	if div.account.Orphaned() {
		div.releaseAll()
		return false
	}
	if p.recallRoom() || !div.entry.noCredit && p.rebalance() || p.recallExcess() {
		return false
	}
	left := div.leftInReach()
	lacksTokens := p.recall(p.topUp(), div.anyMisses()) || p.mergeFractions()
	p.setBursts(left[burst])
	div.divideRate(left[rate])
	if p.keepsReserve() {
		p.limitRatesAtRest()
		p.limitBurstsAtRest()
	}
	lack := div.shortage()
	if lacksTokens {
		lack[burst] = recallAll
	}
	return leaseChanges{div, p}.plan(lack)
}

func (p *tokenPlan) setWishes() {
	for _, s := range p.all {
		d := s.demand
		s.readDemand(p.now, p.scale.idleAfter)
		if d == nil {
			continue
		}
		arrivalRate := d.rate(p.now, s.region, p.scale)
		s.wish = tokenWish(p.now, s.allocation, arrivalRate, p.scale)
		s.expectRequests(p.now, arrivalRate)
		if s.misses() && s.has >= max(s.largestCost, s.waiting) {
			s.refusal = supplied
		}
	}
}

// tokenWish computes a region's demand. The rate is reduced as the bucket fills, because a full bucket wastes it. There
// is no other feedback from the level: these buckets are large relative to the variance of their arrivals, so the rate
// would oscillate.
func tokenWish(now quota.Micros, a *allocation, arrivalRate float64, s scale) wish {
	d := a.demand
	if s.perSecond <= 0 {
		return wish{part: part{0, s.burst}, low: true, waiting: d.waits(now)}
	}
	perSecond, size := d.needs(now, arrivalRate, dampingOf(a.region), s)
	if a.saves(now) {
		return d.wish(now, perSecond, size, s)
	}
	fill := tokens(d.bucket.level) / max(1, tokens(d.bucket.burst))
	overfill := min(max(fill-targetFill, 0)/(1-targetFill), 1)
	return d.wish(now, perSecond*(1-overfill*overfill), size, s)
}

// rebalance equalizes the fill level of an idle key's buckets, so that full ones do not waste refill that others could
// use. All regions first return their tokens, and then get their standing share with a proportional part of them.
func (p *tokenPlan) rebalance() (done bool) {
	isPinned := func(s *stock) bool { return !s.assignable() || s.mustStayAwake() }
	if p.busy() || !p.held() || p.level < 0 {
		return false
	}
	if slices.ContainsFunc(p.near, (*stock).returnsAll) {
		p.deferred = true
		return true // otherwise the first regions to respond regain their shares, and the cycle restarts
	}
	if slices.ContainsFunc(p.all, isPinned) {
		return false
	}
	if !slices.ContainsFunc(p.all, func(s *stock) bool { return !s.lease().IsZero() }) {
		all := p.level
		for _, a := range p.allocations {
			if a.held {
				p.release(a, all.Part(a.share.Burst, p.limit.Burst))
			}
		}
		return true
	}
	const percent, minSpread = 100, 5
	minFill := quota.Tokens(percent)
	maxFill := quota.Tokens(0)
	fill := func(has, burst quota.Tokens) {
		if burst > 0 {
			part := quota.Tokens(percent).Part(min(has, burst), burst)
			minFill = min(minFill, part)
			maxFill = max(maxFill, part)
		}
	}
	fill(p.level, p.pool.Burst)
	for _, s := range p.all {
		fill(s.exact, s.share.Burst)
	}
	if maxFill-minFill < minSpread {
		return false
	}
	for _, a := range p.allocations {
		if !a.lease().IsZero() {
			p.assign(a, part{}, withoutCredit)
		}
	}
	return true
}

// returnsAll reports whether an assignment in flight leaves the region nothing.
func (s *stock) returnsAll() bool { return s.inFlight() && s.arriving().IsZero() }

// mergeFractions pools fractional tokens for a region that has a request but no whole token, if they add up to enough.
// It reports whether other regions must return their fractions first.
func (p *tokenPlan) mergeFractions() (recalled bool) {
	if !p.anyMisses() {
		return false
	}
	next := p.tokenTurn(math.MaxInt64)
	if next == nil || !next.misses() || !next.assignable() || p.tokensLeft() >= next.largestCost {
		return false // whole tokens are divided by topUp
	}
	need := quota.Whole(uint64(next.largestCost)) - next.exact
	sum := p.level
	var others []*stock
	for _, s := range p.near {
		if s == next || p.savesFor(s) > 0 || s.needsItsRefill() && !next.demand.justBegan(p.now) {
			continue
		}
		if s.exact > 0 && s.unchangedFor >= quota.Second && s.canGive() && !s.mustStayAwake() && s.floor()[burst] == 0 {
			others = append(others, s)
			sum = sum + s.exact
		}
	}
	switch {
	case p.level >= need:
		next.fromPool = max(next.fromPool, min(ceilTokens(p.level), p.spare()[burst]))
	case sum >= need:
		for _, s := range others {
			s.target = 0
			s.givesBack = true
			recalled = true
		}
	}
	return recalled
}

// needsItsRefill reports whether a region spends each token as soon as it is whole. Its fraction is then not spare: a
// region that kept taking it would get the rate of both.
func (s *stock) needsItsRefill() bool { return s.active() && !s.paused && s.demand.deniesMany() }

// setBursts turns the targets into bursts, in four steps:
//
//   - what regions need for the tokens that they have or get now. A region that returns tokens has
//     only this;
//   - what active regions need for the variance of their arrivals, in turns if it cannot fit a request for each;
//   - room for what the rate of each lease brings in the time in which the limit fills, because a full bucket wastes
//     its rate. It follows the rate and not the tokens, or the leases of idle keys would never come to rest;
//   - what they have already.
func (p *tokenPlan) setBursts(left int64) {
	staysInPool := p.level.Floor() // the burst for these tokens stays there, too
	for _, s := range p.near {
		s.fair[burst] = s.floor()[burst]
		staysInPool = staysInPool - s.fromPool
	}
	if p.anySaves() {
		p.grantTurns(left, p.takesTurns) // otherwise tokens held elsewhere could block a region's turn
	}
	p.claimBursts(0, left)
	left -= max(0, staysInPool)
	inTurns := p.raiseBursts(left, p.takesTurns, func() { p.claimBursts(1, left) })
	p.inTurns = inTurns && p.anySaves() // saved tokens do not move, so a bucket without burst would overflow
	p.claimBursts(2, left)
	p.claimBursts(3, left)
}

// claimBursts is one step of setBursts.
func (p *tokenPlan) claimBursts(step int, total int64) {
	claim := func(s *stock) fairshare.Claim { return s.claim(s.fair[burst], p.burstIn(step, s)) }
	for s, n := range split(p.near, total, claim) {
		s.fair[burst] = n
		s.goal[burst] = n
	}
}

// takesTurns reports whether a region competes for a turn. A region that returns tokens must return their burst too.
func (p *tokenPlan) takesTurns(a *allocation) bool {
	s := p.near[slices.Index(p.inReach, a)]
	return s.needsRoom() && !s.paused && !s.givesBack
}

// burstIn returns the claim of the region in one step of setBursts.
func (p *tokenPlan) burstIn(step int, s *stock) int64 {
	switch {
	case s.givesBack:
		return s.target
	case step == 0 && s.fromPool == 0:
		return s.has
	case step == 1 && s.active() && !s.paused:
		return s.part[burst]
	case step == 1:
		return 0
	case step == 2 && s.leased():
		if p.keepsReserve() {
			return p.burstAtRest(s)
		}
		room := int64(s.lease().Rate.PerSecond() * p.scale.fillTime)
		cur := s.cur()[burst]
		if !s.active() || room-cur < min(p.scale.burst/7, room/4) { // a smaller difference is not worth a change
			return min(room, cur)
		}
		return room
	}
	return s.burstForCredit()
}

// tooSoon defers a rate change if the lease has just changed or traffic has just started. A late change costs few
// tokens, whereas a region cannot receive any while a change is in flight. A region that needs only its share keeps it
// briefly after its last request.
func (p *tokenPlan) tooSoon(a *allocation, dim int) bool {
	since := a.unchangedFor
	if !a.leased() && !a.active() {
		since = a.idleFor
	}
	soon := dim == rate && (a.demand.justBegan(p.now) || seconds(since) < p.scale.fillTime/60)
	p.deferred = p.deferred || soon
	return soon
}

// The targets already place all tokens, so there is no excess. Idle regions keep no burst, because their tokens may be
// the last ones.
func (*tokenPlan) holdsUnneededTokens(*allocation) bool { return false }
func (*tokenPlan) idleBurst() int64                     { return 0 }
