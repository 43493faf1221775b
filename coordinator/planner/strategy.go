package planner

import (
	"math"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// strategy is one way to divide a limit among regions. It has all that depends on the kind of limit. A new one needs
// a file like strategy_rate.go, and a case in strategyOf.
type strategy struct {
	scale scale
	// observeLevel takes what a report says of a region's bucket, and refill returns what time makes of that level.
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

// scale has what the planner needs to know about a limit.
type scale struct {
	burst     int64        // whole tokens
	perSecond float64      // tokens a second
	maxDenied float64      // tokens a second that denials can add to the demand at most
	period    float64      // seconds of the limit's period
	fillTime  float64      // seconds from empty to full
	memory    quota.Micros // how fast the estimate of the rate fades
	idleAfter quota.Micros // a region without requests for so long is idle
	keepAge   quota.Micros // how long after the last report an idle account is kept, unless its pool is full
	// After a pause of overloadAge a region is not overloaded any more, and after one of roomAge it needs no
	// room for its largest request. Either can be never.
	overloadAge, roomAge quota.Micros
}

// scaleOf returns the scale from which all strategies begin.
func scaleOf(l quota.Limit) scale {
	s := scale{burst: l.Burst.Floor(), perSecond: l.Steady(l.Capacity).PerSecond(), period: seconds(l.Rate.Per), overloadAge: never, roomAge: horizon}
	s.maxDenied, s.fillTime = 2*float64(s.burst)/seconds(horizon), math.Inf(1) // without a rate: twice its tokens
	if s.perSecond > 0 {
		s.maxDenied, s.fillTime = 2*s.perSecond, float64(s.burst)/s.perSecond
	}
	// These times grow with the fill time: requests for a limit by the hour can be minutes apart.
	s.memory, s.idleAfter = between(5, 300, s.fillTime/8), between(10, 300, s.fillTime)
	return s
}

// between returns a time of so many seconds, but at least shortest and at most longest.
func between(shortest, longest, seconds float64) quota.Micros {
	return quota.Micros(min(max(seconds, shortest), longest) * float64(quota.Second))
}
