package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// byRate divides a token bucket that fills within seconds. Its tokens are not worth moving: a region needs a rate that
// follows its arrivals, and a burst for their noise. Both are divided by water-filling, and what is left of them in
// proportion to demand. If the bursts are too small for the largest requests of all regions, these take turns.
func byRate(l quota.Limit) strategy {
	return strategy{
		scale: scaleOf(l), observeLevel: (*levelGuess).observeRequests, refill: refillByLease,
		lostLease: (*demand).lostLease, decide: decideByRate, due: leaseDue,
	}
}

// ratePlan is a division by byRate, and its bucketPolicy.
type ratePlan struct{ *division }

func decideByRate(div *division) (short bool) {
	div.confirmAnswered((*demand).confirm)
	for _, a := range div.allocations {
		if a.readDemand(div.now, div.scale.idleAfter); a.demand != nil {
			a.wish = rateWish(div.now, a, div.scale)
		}
	}
	if div.account.Orphaned() {
		div.releaseAll()
		return false
	}
	p := &ratePlan{division: div}
	p.divide()
	return leaseChanges{div, p}.plan(div.shortage())
}

// divide sets what every region should have, from their wishes.
func (p *ratePlan) divide() {
	left := p.leftInReach()
	p.inTurns = p.divideBurst(left[burst], (*allocation).needsRoom)
	p.divideRate(left[rate])
	p.addSurplus(burst, left[burst])
	for _, a := range p.inReach {
		most := max(p.mayKeep(a, p.scale.burst), a.floor()[burst]) // at rest, the limit is about full
		a.fair[burst] = min(a.fair[burst], most)
		a.goal[burst] = min(a.goal[burst], most)
	}
}

// The rate follows the load at once, and a bucket that grows is filled.
func (*ratePlan) tooSoon(*allocation, int) bool                              { return false }
func (*ratePlan) mostCredit(_ *allocation, growth quota.Tokens) quota.Tokens { return growth }

// hoards looks at the level, because a large burst does no harm while the bucket is empty. But tokens that the region
// does not need can help others: regions that lack rate, and, if this one is idle, any region that runs out of tokens.
func (p *ratePlan) hoards(a *allocation) bool {
	if a.active() && a.cur()[burst] > p.mayKeep(a, p.scale.burst) {
		return true
	}
	level := a.lease().Burst.Floor() // without a fresh report, assume a full bucket
	if d := a.demand; d != nil && d.fresh(p.now) {
		level = max(d.bucket.level.Floor(), 0)
	}
	runsLow := func(other *allocation) bool { return other.active() && other.low }
	helps := p.lacksRate || a.use == idle && a.idleFor >= unreportedAge && slices.ContainsFunc(p.inReach, runsLow)
	return helps && level-a.goal[burst] >= p.deadBand(burst, a.cur()[burst])
}

// idleBurst is 1 % of the limit's, which admits the next requests at once, and costs no rate. But if requests wait,
// these may be the last tokens.
func (p *ratePlan) idleBurst() int64 {
	if slices.ContainsFunc(p.allocations, func(a *allocation) bool { return a.waiting > 0 }) {
		return 0
	}
	return p.scale.burst / 100
}

const (
	// minArrivals is how many requests arrive at least during one correction. With fewer, the
	// level shows only noise.
	minArrivals = 50
	// levelGain is how strongly the level corrects the rate; damping divides it. fullGain is added
	// as the bucket fills up, without damping, because a full bucket wastes rate.
	levelGain, fullGain = 0.8, 1.25
)

// rateWish returns what a region needs. The level corrects the rate: if the bucket is more than half full, the rate is too
// large, and if it is less, too small. Near half full the correction is small, so the rate does not oscillate.
func rateWish(now quota.Micros, a *allocation, s scale) wish {
	d, asked := a.demand, a.demand.rate(now, a.region, s)
	damping := max(dampingOf(a.region), min(minArrivals*d.requestCost()/max(asked, 1e-9), s.fillTime))
	perSecond, size := d.needs(now, asked, damping, s)
	if d.waits(now) > 0 { // tokens travel only with more burst
		size = max(size, math.Ceil(min(tokens(a.lease().Burst-d.bucket.level+d.stillWaiting(now)), float64(s.burst))))
	}
	if d.fresh(now) && !a.saves(now) {
		room := size
		if a.leased() {
			room = max(1, min(size, tokens(d.bucket.burst)))
		}
		off := targetFill - min(max(tokens(d.bucket.level), 0), room)/room
		over := 4 * min(off, 0) * min(off, 0) // from 0 if half full to 1 if full
		perSecond += off * room * (levelGain/damping + fullGain*over*over)
	}
	return d.wish(now, perSecond, size, s)
}
