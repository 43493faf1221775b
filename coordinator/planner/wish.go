package planner

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// targetFill is how full a bucket should stay: half full, it has tokens for a burst of
	// requests and room for the refill.
	targetFill = 0.5
	// headroom is the rate that a region gets, relative to its arrivals.
	headroom = 1.01
	// denialGain is how much more rate a region gets if all its requests are denied, because some
	// denied clients do not come back. A larger one would take rate from others and waste it.
	denialGain = 0.25
	// burstDeviations is for how many standard deviations of the arrivals a bucket should have
	// tokens. The arrivals are counted over the time of one correction, see dampingOf.
	burstDeviations = 4
	// dampingLags is how long a correction takes, in multiples of the time that an assignment
	// takes, up to maxDamping seconds. Nobody can use rate that is on its way, so quick
	// corrections are expensive.
	dampingLags, maxDamping = 40, 4
)

// wish is what one region needs.
type wish struct {
	part              // rate and burst
	low         bool  // it is running out of tokens
	largestCost int64 // cost of the largest request to plan for, 0 if none is expected; see nextCost
	waiting     int64 // tokens for which requests wait now
}

// nextCost returns for how large a request the region needs tokens, in whole tokens. A request that it has now comes
// before a larger one that may come again, for which the tokens could take minutes to be there.
func (d *demand) nextCost(now quota.Micros) int64 {
	if d.saving.lasts(now) {
		return ceilTokens(d.saving.cost)
	}
	if d.refusal(now) != noRefusal {
		return ceilTokens(d.refused)
	}
	return ceilTokens(d.largest)
}

// withMargin returns a little more than the cost of a request, because small requests can take tokens before it comes again.
func withMargin(cost int64) int64 { return cost + cost/16 }

// largestCost returns the cost of the largest request for which the region needs room. It is 0 if that request
// can never be admitted, if it was long ago, or if the region has paused for long.
func (d *demand) largestCost(now quota.Micros, s scale) int64 {
	cost := ceilTokens(d.largest)
	if cost > s.burst || now-d.largestAt > s.idleAfter || now-d.lastRequest >= s.roomAge {
		return 0
	}
	return cost
}

// dampingOf returns how many seconds a correction of a region's rate takes.
func dampingOf(r *region) float64 { return max(1, min(dampingLags*seconds(r.lag), maxDamping)) }

// needs returns the tokens a second and the size that a region's token bucket needs, whatever its level. The rate follows
// the arrivals, and the burst is large enough for their noise.
func (d *demand) needs(now quota.Micros, asked, damping float64, s scale) (perSecond, size float64) {
	size = max(1, burstDeviations*math.Sqrt(d.requestCost()*damping*min(asked, s.perSecond)), float64(d.largestCost(now, s)))
	asked += tokens(d.blockingDebt(now)) / damping // a queue asks once a second, however much it needs
	return asked * headroom * (1 + denialGain*d.denied.read(now)), math.Ceil(min(size, float64(s.burst)))
}

// wish returns the wish of a token bucket for so many tokens a second and a burst of this size.
func (d *demand) wish(now quota.Micros, perSecond, size float64, s scale) wish {
	w := wish{largestCost: d.largestCost(now, s), waiting: d.waits(now)}
	w.part = part{int64(min(max(perSecond, 0), s.perSecond) * s.period * float64(quota.Token)), int64(size)}
	w.low = d.denies(now) || w.waiting > 0 || d.bucket.level < min(d.bucket.burst/2, quota.Tokens(size/3*float64(quota.Token)))
	return w
}
