package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/ratecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// workerGroup holds the request costs of a key's workers.
type workerGroup struct {
	w      *World
	key    *key
	cheap  uint32   // of three workers in each region
	costly []uint32 // of the fourth, by region
}

func (c workerGroup) limits() []rules.Limit {
	return append([]rules.Limit{*c.key.first}, c.key.more...)
}

// patienceIn returns how long a turn may take in a region: twice as long as one queue with the region's part of the
// slowest limit would take. If the regions take turns at a limit, each of the others may have its turn first.
func (c workerGroup) patienceIn(r *region) quota.Micros {
	patience := tolerance.LateLease + 2*c.round(r) + c.repayment() + c.longestDelay()
	if !slices.ContainsFunc(c.limits(), c.needsTurns) {
		return patience
	}
	for _, other := range c.w.regions {
		if other != r {
			patience += tolerance.LateTurn + c.round(other)
		}
	}
	return patience
}

// needsTurns reports whether a burst cannot hold the costly calls of all regions at once.
func (c workerGroup) needsTurns(l rules.Limit) bool {
	var together quota.Tokens
	for _, r := range c.w.regions {
		together += max(quota.Whole(uint64(c.costly[r.number])), c.keptBy(r, l.Limit))
	}
	return !l.Whole && together > l.Burst
}

// keptBy returns the part of a burst that a region never lends.
func (c workerGroup) keptBy(r *region, l quota.Limit) quota.Tokens {
	if l.Window == 0 || l.Whole {
		return 0
	}
	return l.StandingShare(r.name, c.w.plan.Shares()).Burst
}

// repayment returns how long a local_first limit may admit nothing while the regions repay their overshoot.
func (c workerGroup) repayment() quota.Micros {
	if !c.key.isLocalFirst() {
		return 0
	}
	l := c.key.limit
	return timeFor(ratecheck.Ahead(l.Capacity, len(c.w.regions))-l.Burst, l.Rate.PerSecond())
}

// longestDelay returns how long a shaped call may be held back after it was admitted: the time of a full queue.
func (c workerGroup) longestDelay() quota.Micros {
	if l := c.key.first; l.Shape {
		return timeFor(l.Burst, l.Rate.PerSecond())
	}
	return 0
}

// round returns how long the slowest limit takes to serve each of a region's workers once: the time to refill their
// costs and the debt at the region's share, plus one window.
func (c workerGroup) round(r *region) (longest quota.Micros) {
	for _, l := range c.limits() {
		debt := l.MaxDebt
		if l.OnColdStart == rules.OnColdStartAdmit {
			debt += l.Burst
		}
		debt = max(debt, r.debt(c.w.current(c.w.life(c.key)))) // from a store outage
		tokens := quota.Whole(uint64(3*c.cheap+c.costly[r.number])) + debt
		if l.InFixedWindows() { // same throughput as a sliding window
			l.Window = l.Rate.Per
		}
		longest = max(longest, timeFor(tokens, c.partOf(r, &l))+l.Window)
	}
	return longest
}

// partOf returns a region's fair share, in tokens per second.
func (c workerGroup) partOf(r *region, l *rules.Limit) float64 {
	whole := l.Steady(l.Capacity).PerSecond()
	switch {
	case l.Enforcement == rules.EnforcementLocalFirst: // it has no weights
		return whole / float64(len(c.w.regions))
	case l.Whole:
		return whole
	}
	wants := map[string]float64{}
	for _, other := range c.w.regions {
		wants[other.name] = whole
	}
	return Divide(l.Limit, c.w.plan.Shares(), wants)[r.name]
}

// timeFor returns the time to refill tokens at a rate.
func timeFor(tokens quota.Tokens, perSecond float64) quota.Micros {
	const longest = 1e9 // seconds, for a region without a part
	return quota.Micros(min(float64(tokens.Floor())/perSecond, longest) * float64(quota.Second))
}

// excuseFor returns the tolerance under which a call may starve, or nil.
func (c workerGroup) excuseFor(r *region, cost uint32) *tolerance.Tolerance {
	left := c.key.limit.Burst
	for _, other := range c.w.regions {
		if other != r {
			left -= c.keptBy(other, c.key.limit)
		}
	}
	if quota.Whole(uint64(cost)) > left {
		return tolerance.TooLarge
	}
	return nil
}
