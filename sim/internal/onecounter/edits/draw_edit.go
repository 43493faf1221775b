package edits

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/sim/internal/onecounter/ratemodel"
)

// fittingEdit draws the nth edit of a series.
func (g *generator) fittingEdit(n int) (s step, found bool) {
	for range 100 {
		if s := g.anyEdit(); g.fits(s, n) {
			return s, true
		}
	}
	return step{}, false
}

func (g *generator) fits(s step, n int) bool {
	next := g.rules.after(s).current
	before := g.rules.current.Match(g.customers[0])
	after := next.Match(g.customers[0])
	switch {
	case g.Dip && n == 0:
		isLower := !after.Limit.IsUnlimited() && after.Limit.Requests < before.Limit.Requests
		return isLower && after.Selector != before.Selector
	case g.Dip && n == 1 && (s.verb == setTemporary || s.verb == setCustom):
		return s.limit.Requests > before.Limit.Requests
	case g.Dip && n == 1:
		return after.Limit.Requests > before.Limit.Requests
	case s.verb != setRule && s.verb != removeRule && s.verb != rollBack:
		return true
	case g.Focus:
		return after != before
	}
	return !slices.Equal(next, g.rules.current)
}

func (g *generator) anyEdit() step {
	verbs := []verb{setRule, setRule, setRule, setRule, removeRule, removeRule, rollBack, setTemporary, setCustom}
	if !g.Focus {
		verbs = append(verbs, setRule, setRule, resetRule, oneOf(g, resetKey, stepDown),
			oneOf(g, addRegion, addRegion, drainRegion, removeRegion))
	}
	switch v := oneOf(g, verbs...); v {
	case setRule:
		return g.ruleEdit()
	case removeRule:
		return step{verb: v, key: oneOf(g, g.selectors...)}
	case setTemporary:
		return g.rateEdit(v, removeTemporary)
	case setCustom:
		return g.rateEdit(v, removeCustom)
	case resetKey, resetRule:
		return step{verb: v, key: oneOf(g, g.customers[:4]...)}
	case addRegion:
		return step{verb: v, region: regionName(g.rand.IntN(g.regions + 1)), number: oneOf[int64](g, 1, 2, 5)}
	case drainRegion, removeRegion:
		return step{verb: v, region: regionName(1)}
	default:
		return step{verb: v}
	}
}

// rateEdit gives a customer a rate of their own, or removes one that they were given.
func (g *generator) rateEdit(set, remove verb) step {
	k := oneOf(g, g.customers[:2]...)
	wasSet := slices.ContainsFunc(g.series, func(s step) bool { return s.verb == set && s.key == k })
	if wasSet && !g.oneIn(3) {
		return step{verb: remove, key: k}
	}
	l := g.resized(cmp.Or(g.rules.current.Match(k).Limit, g.usual))
	return step{verb: set, key: k, limit: ratemodel.Limit{Rate: l.Rate}}
}

func (g *generator) ruleEdit() step {
	selector := oneOf(g, g.selectors...)
	l := g.usual
	if i := g.rules.current.Index(selector); i >= 0 {
		l = cmp.Or(g.rules.current[i].Limit, l)
	}
	if !g.Focus && g.oneIn(3) {
		return step{verb: setRule, key: selector, limit: g.reshaped(l)}
	}
	return step{verb: setRule, key: selector, limit: g.resized(l)}
}

func (g *generator) drawUsualLimit() {
	for range 3 {
		magnitude := oneOf[int64](g, 1, 10, 100, 1000, 1000, 10_000, 100_000, 1_000_000)
		g.numbers = append(g.numbers, magnitude*oneOf[int64](g, 1, 1, 2, 3))
	}
	rate := ratemodel.Rate{Requests: g.numbers[0], Unit: g.anyUnit()}
	l := defaultLimit(rate, cmp.Or(g.Algorithm, g.anyAlgorithm()))
	if g.oneIn(4) {
		l.Enforcement = ratemodel.LocalFirst
	}
	g.usual = valid(l)
}

// anyUnit prefers hours, because a quick refill hides both lost and doubled tokens.
func (g *generator) anyUnit() time.Duration {
	return oneOf(g, time.Second, time.Minute, time.Minute, time.Hour, time.Hour, time.Hour, time.Hour, time.Hour)
}

func (g *generator) anyAlgorithm() string {
	return oneOf(g, ratemodel.TokenBucket, ratemodel.TokenBucket, ratemodel.LeakyBucket,
		ratemodel.FixedWindow, ratemodel.SlidingWindow)
}

// resized returns the limit with any number of requests.
func (g *generator) resized(l ratemodel.Limit) ratemodel.Limit {
	if g.oneIn(12) {
		return l.WithRequests(0)
	}
	return l.WithRequests(oneOf(g, g.numbers...))
}

// reshaped changes anything but the number of requests.
func (g *generator) reshaped(l ratemodel.Limit) ratemodel.Limit {
	switch g.rand.IntN(7) {
	case 0:
		return ratemodel.Limit{}
	case 1:
		l.Unit = g.anyUnit()
	case 2:
		l.Burst = oneOf(g, (l.Requests+1)/2, l.Requests, 2*l.Requests)
	case 3:
		l = defaultLimit(l.Rate, g.anyAlgorithm())
	case 4:
		l.StandingShare = oneOf(g, 0, 0.5, 1)
	default:
		l.Enforcement = oneOf(g, ratemodel.Strict, ratemodel.LocalFirst, ratemodel.PerRegion)
	}
	return valid(l)
}

// valid returns the nearest limit that rules allow.
func valid(l ratemodel.Limit) ratemodel.Limit {
	if l.IsWindow() {
		l.Burst = l.Requests
	}
	if l.IsWindow() && l.Enforcement == ratemodel.LocalFirst {
		l.Enforcement = ratemodel.Strict
	}
	if l.Algorithm == ratemodel.FixedWindow {
		l.Unit = max(l.Unit, time.Minute)
	}
	if l.Enforcement != ratemodel.Strict {
		l.StandingShare = defaultLimit(l.Rate, l.Algorithm).StandingShare
	}
	return l
}
