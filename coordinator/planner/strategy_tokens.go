package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/quota"
)

// byTokens divides a token bucket by the minute, the hour or the day: see quota.Limit.CountsTokens. First it divides the
// tokens that are left (divide_tokens.go). They travel only with burst. So a region that gets tokens gets a larger burst,
// and a region that returns tokens keeps only the burst for the others. The rate follows the arrivals, and changes rarely.
// When no region lacks tokens any more, the burst that is free is divided in proportion to the rates.
func byTokens(l quota.Limit) strategy {
	return strategy{
		scale: tokenScale(l), observeLevel: (*levelGuess).observeChanges, refill: refillByLease,
		lostLease: (*demand).lostLease, decide: decideByTokens, due: leaseDue,
	}
}

// tokenPlan is the state of byTokens while it plans a key, and its bucketPolicy.
type tokenPlan struct{ stocks }

func decideByTokens(div *division) (short bool) {
	div.confirmAnswered(confirmTokens)
	p := &tokenPlan{newStocks(div)}
	p.setWishes()
	if div.account.Orphaned() {
		div.releaseAll()
		return false
	}
	if p.recallRoom() || !div.entry.noCredit && p.evenOut() || p.recallHoards() {
		return false
	}
	left := div.leftInReach()
	lacksTokens := p.recall(p.topUp(), div.anyMisses()) || p.joinParts()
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
		if s.readDemand(p.now, p.scale.idleAfter); d == nil {
			continue
		}
		asked := d.rate(p.now, s.region, p.scale)
		s.wish = tokenWish(p.now, s.allocation, asked, p.scale)
		s.expectRequests(p.now, asked)
		if s.misses() && s.has >= max(s.largestCost, s.waiting) {
			s.refusal = supplied
		}
	}
}

// tokenWish returns what a region needs. Its rate is lowered as the bucket fills up, because a full bucket wastes it. There is
// no other correction by the level: the buckets hold more than the noise of their arrivals, so the rate would swing.
func tokenWish(now quota.Micros, a *allocation, asked float64, s scale) wish {
	d := a.demand
	if s.perSecond <= 0 {
		return wish{part: part{0, s.burst}, low: true, waiting: d.waits(now)}
	}
	perSecond, size := d.needs(now, asked, dampingOf(a.region), s)
	if a.saves(now) {
		return d.wish(now, perSecond, size, s)
	}
	fill := tokens(d.bucket.level) / max(1, tokens(d.bucket.burst))
	over := min(max(fill-targetFill, 0)/(1-targetFill), 1)
	return d.wish(now, perSecond*(1-over*over), size, s)
}

// evenOut makes all buckets of an idle key equally full. Otherwise the full ones would waste what they refill while
// others are not full. First all regions return their tokens. Then each gets its standing share, with its part of them.
func (p *tokenPlan) evenOut() (done bool) {
	fixed := func(s *stock) bool { return !s.assignable() || s.mustStayAwake() }
	if p.busy() || !p.held() || p.level < 0 {
		return false
	}
	if slices.ContainsFunc(p.near, (*stock).returnsAll) {
		p.deferred = true
		return true // else those who have answered first get their shares back, and it begins again
	}
	if slices.ContainsFunc(p.all, fixed) {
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
	const percent, worthIt = 100, 5
	least, most := quota.Tokens(percent), quota.Tokens(0)
	fill := func(has, burst quota.Tokens) {
		if burst > 0 {
			part := quota.Tokens(percent).Part(min(has, burst), burst)
			least, most = min(least, part), max(most, part)
		}
	}
	fill(p.level, p.pool.Burst)
	for _, s := range p.all {
		fill(s.exact, s.share.Burst)
	}
	if most-least < worthIt {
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

// joinParts brings parts of a token together for a region that has a request and no whole token, if all
// parts are enough for it. It reports whether other regions have to return theirs first.
func (p *tokenPlan) joinParts() (some bool) {
	if !p.anyMisses() {
		return false
	}
	next := p.tokenTurn(math.MaxInt64)
	if next == nil || !next.misses() || !next.assignable() || p.tokensLeft() >= next.largestCost {
		return false // whole tokens are divided by topUp
	}
	need, sum := quota.Whole(uint64(next.largestCost))-next.exact, p.level
	var others []*stock
	for _, s := range p.near {
		if s == next || p.savesFor(s) > 0 || s.needsItsRefill() && !next.demand.justBegan(p.now) {
			continue
		}
		if s.exact > 0 && s.unchangedFor >= quota.Second && s.canGive() && !s.mustStayAwake() && s.floor()[burst] == 0 {
			others, sum = append(others, s), sum+s.exact
		}
	}
	switch {
	case p.level >= need:
		next.fromPool = max(next.fromPool, min(ceilTokens(p.level), p.spare()[burst]))
	case sum >= need:
		for _, s := range others {
			s.target, s.givesBack, some = 0, true, true
		}
	}
	return some
}

// needsItsRefill reports whether a region spends each token as soon as it is whole. Its part of a token is then no
// spare: a region that took it again and again would get the rate of both.
func (s *stock) needsItsRefill() bool { return s.active() && !s.paused && s.demand.deniesMany() }

// setBursts turns the targets into bursts, in four steps:
//
//   - what regions need for the tokens that they have or get now. A region that returns tokens has
//     only this;
//   - what active regions need for the noise of their arrivals, in turns if it is too little for a request of each;
//   - room for what the rate of each lease brings in the time in which the limit fills, because a full bucket wastes
//     its rate. It follows the rate and not the tokens, or the leases of idle keys would never come to rest;
//   - what they have already.
func (p *tokenPlan) setBursts(left int64) {
	staysInPool := p.level.Floor() // the burst for these tokens stays there, too
	for _, s := range p.near {
		s.fair[burst], staysInPool = s.floor()[burst], staysInPool-s.fromPool
	}
	if p.anySaves() {
		p.giveRooms(left, p.takesTurns) // else the tokens that lie elsewhere could keep a region from its turn
	}
	p.claimBursts(0, left)
	left -= max(0, staysInPool)
	inTurns := p.raiseBursts(left, p.takesTurns, func() { p.claimBursts(1, left) })
	p.inTurns = inTurns && p.anySaves() // savings stay where they are, so a bucket without room would run over
	p.claimBursts(2, left)
	p.claimBursts(3, left)
}

// claimBursts is one step of setBursts.
func (p *tokenPlan) claimBursts(step int, total int64) {
	claim := func(s *stock) fairshare.Claim { return s.claim(s.fair[burst], p.burstIn(step, s)) }
	for s, n := range split(p.near, total, claim) {
		s.fair[burst], s.goal[burst] = n, n
	}
}

// takesTurns reports whether a region takes part in the turns. One that returns tokens has to return their room, too.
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
			return p.roomAtRest(s)
		}
		room, cur := int64(s.lease().Rate.PerSecond()*p.scale.fillTime), s.cur()[burst]
		if !s.active() || room-cur < min(p.scale.burst/7, room/4) { // a smaller difference is not worth a change
			return min(room, cur)
		}
		return room
	}
	return s.burstForCredit()
}

// tooSoon lets a change of the rate wait if the lease has changed or requests have begun a moment ago. A late change costs few
// tokens. But during a change the region cannot get any. A region that needs no more than its share keeps it for a moment
// after its last request.
func (p *tokenPlan) tooSoon(a *allocation, dim int) bool {
	since := a.unchangedFor
	if !a.leased() && !a.active() {
		since = a.idleFor
	}
	soon := dim == rate && (a.demand.justBegan(p.now) || seconds(since) < p.scale.fillTime/60)
	p.deferred = p.deferred || soon
	return soon
}

// No region hoards, because the targets say where tokens should be. None keeps idle burst: its tokens may be the last ones.
func (*tokenPlan) hoards(*allocation) bool { return false }
func (*tokenPlan) idleBurst() int64        { return 0 }
