package planner

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// targetFill is the desired fill level. A half-full bucket can absorb both a burst of requests and the refill.
	targetFill = 0.5
	// headroom is the ratio of a region's granted rate to its arrival rate.
	headroom = 1.01
	// denialGain is the extra rate for a region whose requests are all denied, since some denied clients do not retry.
	// A larger gain would take rate from other regions and waste it.
	denialGain = 0.25
	// burstDeviations is the desired burst, in standard deviations of the arrivals during one correction; see
	// dampingOf.
	burstDeviations = 4
	// dampingLags is the duration of a correction, as a multiple of the assignment latency, capped at maxDamping
	// seconds. Rate in transit is unusable, so fast corrections are expensive.
	dampingLags = 40
	maxDamping  = 4
)

// wish is the capacity that one region needs.
type wish struct {
	part              // rate and burst
	low         bool  // it is running out of tokens
	largestCost int64 // cost of the largest request to plan for, 0 if none is expected; see nextCost
	waiting     int64 // total cost of the waiting requests
}

// nextCost returns the cost of the request to plan for, in whole tokens. A pending request takes priority over a larger
// one that may recur, whose tokens could take minutes to accumulate.
func (d *demand) nextCost(now quota.Micros) int64 {
	if d.saving.lasts(now) {
		return ceilTokens(d.saving.cost)
	}
	if d.refusal(now) != noRefusal {
		return ceilTokens(d.refused)
	}
	return ceilTokens(d.largest)
}

// withMargin pads the cost of a request, because small requests may consume tokens before it is retried.
func withMargin(cost int64) int64 { return cost + cost/16 }

// largestCost returns the cost of the largest request that the region's burst must hold. It returns 0 if that request
// can never be admitted or is stale, or if the region has been idle for too long.
func (d *demand) largestCost(now quota.Micros, s scale) int64 {
	cost := ceilTokens(d.largest)
	if cost > s.burst || now-d.largestAt > s.idleAfter || now-d.lastRequest >= s.roomAge {
		return 0
	}
	return cost
}

// dampingOf returns how many seconds a correction of a region's rate takes.
func dampingOf(r *region) float64 { return max(1, min(dampingLags*seconds(r.lag), maxDamping)) }

// needs returns the rate and burst that a region's token bucket needs, regardless of its level. The rate tracks the
// arrivals, and the burst absorbs their variance.
func (d *demand) needs(now quota.Micros, arrivalRate, damping float64, s scale) (perSecond, size float64) {
	size = max(1, burstDeviations*math.Sqrt(d.requestCost()*damping*min(arrivalRate, s.perSecond)),
		float64(d.largestCost(now, s)))
	arrivalRate += tokens(d.blockingDebt(now)) / damping // a queue retries once per second, whatever its length
	return arrivalRate * headroom * (1 + denialGain*d.denied.read(now)), math.Ceil(min(size, float64(s.burst)))
}

// wish builds a token bucket's wish from a rate in tokens per second and a burst size.
func (d *demand) wish(now quota.Micros, perSecond, size float64, s scale) wish {
	w := wish{largestCost: d.largestCost(now, s), waiting: d.waits(now)}
	w.part = part{int64(min(max(perSecond, 0), s.perSecond) * s.period * float64(quota.Token)), int64(size)}
	w.low = d.denies(now) || w.waiting > 0 || d.bucket.level < min(d.bucket.burst/2, quota.Tokens(size/3*float64(quota.Token)))
	return w
}
