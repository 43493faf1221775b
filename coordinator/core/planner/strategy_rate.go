package planner

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// byRate divides a token bucket that fills within seconds. Its tokens are not worth moving: a region needs a rate that
// tracks its arrivals, and a burst that absorbs their variance. Both are divided by water-filling, and any surplus in
// proportion to demand. If the burst cannot hold every region's largest request, the regions take turns.
func byRate(l quota.Limit) strategy {
	return strategy{
		scale: scaleOf(l), observeLevel: (*levelGuess).observeRequests, refill: refillByLease,
		lostLease: (*demand).lostLease, decide: decideByRate, due: leaseDue,
	}
}

// ratePlan is the planning state of byRate. It implements bucketPolicy.
type ratePlan struct{ *division }

func decideByRate(div *division) (short bool) {
	div.confirmAnswered((*demand).confirm)
	for _, a := range div.allocations {
		a.readDemand(div.now, div.scale.idleAfter)
		if a.demand != nil {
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

// divide computes each region's target from its demand.
func (p *ratePlan) divide() {
	left := p.leftInReach()
	p.inTurns = p.divideBurst(left[burst], p.roomyBurst(), (*allocation).needsRoom)
	p.divideRate(left[rate])
	p.addSurplus(burst, left[burst])
	for _, a := range p.inReach {
		maxBurst := max(p.mayKeep(a, p.scale.burst), a.floor()[burst]) // at rest, the limit is about full
		a.fair[burst] = min(a.fair[burst], maxBurst)
		a.goal[burst] = min(a.goal[burst], maxBurst)
	}
}

// roomyRequests is how many requests a bucket must hold to waste little of its rate. With random arrivals at that rate,
// a bucket of n requests is full for about 1/2n of the time, however high the rate is.
const roomyRequests = 8

// roomyBurst returns the burst up to which a region of low weight gets as much as any other. With less, it could not
// use its fair part of the rate.
func (p *ratePlan) roomyBurst() int64 {
	var cost int64
	for _, a := range p.inReach {
		cost = max(cost, a.largestCost)
	}
	return roomyRequests * cost
}

// Rate changes are never delayed, and added burst is fully credited.
func (*ratePlan) tooSoon(*allocation, int) bool                              { return false }
func (*ratePlan) mostCredit(_ *allocation, growth quota.Tokens) quota.Tokens { return growth }

// holdsUnneededTokens looks at the bucket's level, because a large burst is harmless while the bucket is empty.
// Unneeded tokens, however, can help regions that are short of rate or, if this region is idle, any region that is low
// on tokens.
func (p *ratePlan) holdsUnneededTokens(a *allocation) bool {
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

// idleBurst returns 1% of the limit's burst, which admits the next requests immediately and costs no rate. It returns 0
// while requests are waiting, because these may be the last tokens.
func (p *ratePlan) idleBurst() int64 {
	if slices.ContainsFunc(p.allocations, func(a *allocation) bool { return a.waiting > 0 }) {
		return 0
	}
	return p.scale.burst / 100
}

const (
	// minArrivals is the minimum number of requests per correction. With fewer, the level is mostly noise.
	minArrivals = 50
	// levelGain is the feedback gain from level to rate, before damping. fullGain is added undamped as the bucket
	// fills, because a full bucket wastes rate.
	levelGain = 0.8
	fullGain  = 1.25
)

// rateWish computes a region's demand, using the bucket level as feedback: above half full the rate is too high, and
// below it too low. The correction is small near half full, so the rate does not oscillate.
func rateWish(now quota.Micros, a *allocation, s scale) wish {
	d := a.demand
	arrivalRate := a.demand.rate(now, a.region, s)
	damping := max(dampingOf(a.region), min(minArrivals*d.requestCost()/max(arrivalRate, 1e-9), s.fillTime))
	perSecond, size := d.needs(now, arrivalRate, damping, s)
	if d.waits(now) > 0 { // granting tokens requires more burst
		size = max(size, math.Ceil(min(tokens(a.lease().Burst-d.bucket.level+d.stillWaiting(now)), float64(s.burst))))
	}
	if d.fresh(now) && !a.saves(now) {
		capacity := size
		if a.leased() {
			capacity = max(1, min(size, tokens(d.bucket.burst)))
		}
		fillError := targetFill - min(max(tokens(d.bucket.level), 0), capacity)/capacity
		overfill := 4 * min(fillError, 0) * min(fillError, 0) // from 0 if half full to 1 if full
		perSecond += fillError * capacity * (levelGain/damping + fullGain*overfill*overfill)
	}
	return d.wish(now, perSecond, size, s)
}
