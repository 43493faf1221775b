package ratemodel

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// localFirstLag is how much refill each region can admit before it hears of the others' usage.
const localFirstLag = 3 * time.Second

// Admit counts a request that was sent at asked, and is admitted now. It returns an error if the key has now got more
// than its bound in any span of time.
func (m *Model) Admit(k Key, asked time.Duration, hits int64) error {
	c := m.counters[k]
	now := m.now()
	c.admitted = append(c.admitted, admission{asked, now, hits})
	var sum int64
	from := asked
	for _, a := range slices.Backward(c.admitted) {
		sum += a.hits
		from = min(from, a.asked)
		var bound float64
		for _, l := range c.lives {
			bound += m.bound(l, from, now)
		}
		if float64(sum) > math.Ceil(bound) {
			return fmt.Errorf("%v was admitted %d hits in %v; the bound is %.1f", k, sum, now-from, bound)
		}
	}
	return nil
}

// bound returns the most that all regions may admit in a span, under one life of a counter.
func (m *Model) bound(whole life, from, to time.Duration) float64 {
	l := whole.during(from, to)
	switch {
	case len(l) == 0:
		return 0
	case l[0].IsUnlimited():
		return math.Inf(1)
	case l[0].Enforcement == Strict:
		return l.capacity(from, to) + m.respent(whole, from, to)
	case l[0].Enforcement == LocalFirst && len(l) == 1 && from >= m.reportedFrom:
		rate := l[0].perSecond()
		perRegion := float64(l[0].Burst) + rate*localFirstLag.Seconds()
		return rate*(to-from).Seconds() + float64(m.regions)*perRegion
	default: // no region admits more than the whole limit
		return float64(m.regions) * (l.capacity(from, to) + m.respent(whole, from, to) + whole.regained(from, to))
	}
}

// during returns the periods that overlap a span.
func (l life) during(from, to time.Duration) life {
	for len(l) > 0 && l[0].until < from {
		l = l[1:]
	}
	for len(l) > 0 && l[len(l)-1].from > to {
		l = l[:len(l)-1]
	}
	return l
}

// capacity returns what one counter admits in a span, if it starts full and has the highest burst and rate of l.
func (l life) capacity(from, to time.Duration) float64 {
	from = max(from, l[0].from)
	to = min(to, l[len(l)-1].until)
	var burst, rate float64
	for _, p := range l {
		burst = max(burst, float64(p.Burst))
		rate = max(rate, p.perSecond())
	}
	switch unit := l[0].Unit; l[0].Algorithm {
	case FixedWindow:
		return burst * float64(to/unit-from/unit+1)
	case SlidingWindow:
		return burst * float64((to-from)/unit+1)
	default:
		return burst + rate*(to-from).Seconds()
	}
}

// respent returns the standing shares that can be spent one extra time in a span, because the unit was lengthened.
// It follows "What an edit changes" in docs/reference/rule-keys.md.
func (m *Model) respent(l life, from, to time.Duration) (hits float64) {
	for i := 1; i < len(l); i++ {
		old, next := l[i-1], l[i]
		if next.Unit > old.Unit && next.from <= to && from <= old.until+next.RefillTime() {
			hits += max(m.shares(old.Limit), m.shares(next.Limit))
		}
	}
	return hits
}

// shares returns the tokens in the standing shares of a strict limit. For any other, it returns those of one region.
func (m *Model) shares(l Limit) float64 {
	if l.Enforcement != Strict || m.regions == 1 {
		return float64(l.Burst)
	}
	return l.StandingShare * float64(l.Burst)
}

// regained returns what the raises in a span can give a second time, in a bucket that is not strict. A raise gives the
// difference at once, and a region remembers only what was spent of the highest burst.
func (l life) regained(from, to time.Duration) (hits float64) {
	var highest int64
	for i := 1; i < len(l); i++ {
		old, next := l[i-1], l[i]
		highest = max(highest, old.Burst)
		if !next.IsWindow() && next.Burst < highest && next.from <= to && from <= old.until {
			hits += float64(max(0, next.Burst-old.Burst))
		}
	}
	return hits
}
