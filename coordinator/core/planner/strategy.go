package planner

import (
	"math"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// strategy divides a limit among regions, and holds everything that depends on the kind of limit. To add one, write a
// file like strategy_rate.go and add a case to strategyOf.
type strategy struct {
	scale scale
	// observeLevel updates the estimated bucket level from a report, and refill projects that level forward in time.
	observeLevel func(g *levelGuess, now quota.Micros, u quota.Usage, assigned quota.Epoch)
	refill       refill
	// lostLease reports whether a region's store has lost the lease that it had confirmed.
	lostLease func(*demand, ledger.Holding) bool
	// decide plans the confirmations and the lease changes that are worth proposing now: at most one change for each
	// region, and none while another is in flight. It reports whether some region lacks something.
	decide func(*division) (short bool)
	// due returns when the key must be planned even if there are no reports, after decide has planned nothing.
	due func(*division) quota.Micros
}

// strategyOf chooses the strategy of a key. No entry stores the choice, because an edit of the limit can change it.
func strategyOf(k quota.Key, l quota.Limit) strategy {
	switch {
	case l.Window > 0:
		return bySlidingWindow(l)
	case !rules.WindowOf(k).IsZero():
		return byFixedWindow(l)
	case l.CountsTokens():
		return byTokens(l)
	}
	return byRate(l)
}

// scale holds the planning parameters derived from a limit.
type scale struct {
	burst     int64        // whole tokens
	perSecond float64      // tokens per second
	maxDenied float64      // cap on the demand that denials add, in tokens per second
	period    float64      // the limit's period, in seconds
	fillTime  float64      // seconds from empty to full
	memory    quota.Micros // decay time of the rate estimate
	idleAfter quota.Micros // time without requests after which a region is idle
	keepAge   quota.Micros // how long after the last report an idle account is kept, unless its pool is full
	// After overloadAge without requests, a region is no longer overloaded. After roomAge, it no longer needs burst for
	// its largest request. Either may be never.
	overloadAge, roomAge quota.Micros
}

// scaleOf returns the default scale, which strategies then adjust.
func scaleOf(l quota.Limit) scale {
	s := scale{burst: l.Burst.Floor(), perSecond: l.Steady(l.Capacity).PerSecond(), period: seconds(l.Rate.Per), overloadAge: never, roomAge: horizon}
	s.maxDenied = 2 * float64(s.burst) / seconds(horizon) // without a rate, twice the burst
	s.fillTime = math.Inf(1)
	if s.perSecond > 0 {
		s.maxDenied = 2 * s.perSecond
		s.fillTime = float64(s.burst) / s.perSecond
	}
	// These scale with the fill time, because requests under an hourly limit can be minutes apart.
	s.memory = between(5, 300, s.fillTime/8)
	s.idleAfter = between(10, 300, s.fillTime)
	return s
}

// between clamps seconds to [shortest, longest] and converts it to microseconds.
func between(shortest, longest, seconds float64) quota.Micros {
	return quota.Micros(min(max(seconds, shortest), longest) * float64(quota.Second))
}
