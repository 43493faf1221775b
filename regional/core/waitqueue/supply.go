package waitqueue

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// soonest returns how long it takes at least until a denied cost can be admitted, unless tokens are given back or rules
// change.
func soonest(d enforce.Decision, cost uint64) (wait time.Duration) {
	for i := range d.Statuses {
		if s := &d.Statuses[i]; s.Denies() && certain(s, cost) {
			wait = max(wait, s.Retry)
		}
	}
	return wait
}

// certain reports whether it is of no use to ask before the Retry of s. If only the region lacks tokens, a larger
// lease, its store or the coordinator can bring them at any moment. But a cost that counts although it is denied would
// deepen its own debt.
func certain(s *enforce.Status, cost uint64) bool {
	deepensDebt := cost > 1 && s.Limit != nil && s.Limit.CountsDenied && !s.Limit.IsBudget()
	return s.Reason.Scope() != "region" || s.Reason == enforce.DelayTooLong || deepensDebt
}

// supply is the most that a limit can give a queue, in hits: nothing before from, then atOnce, and perSecond more
// from then on.
type supply struct {
	from              time.Duration
	atOnce, perSecond float64
}

// supplies has one supply for each limit that denies.
type supplies []supply

// suppliesOf reads them from the denial of a cost. There are none if one of several quota rules is enough.
func suppliesOf(d enforce.Decision, cost uint64, now time.Duration) (all supplies) {
	if slices.ContainsFunc(d.Statuses, func(s enforce.Status) bool { return s.Spared }) {
		return nil
	}
	for i := range d.Statuses {
		s := &d.Statuses[i]
		l := s.Limit
		if !s.Denies() || l == nil {
			continue
		}
		rate := l.Steady(l.Capacity)
		if rate.Per <= 0 {
			continue
		}
		hits := func(t quota.Tokens) float64 { return float64(t) / float64(l.Cost(quota.Token)) }
		one := supply{
			from:      now,
			atOnce:    max(float64(cost), hits(quota.Token)) + hits(l.MaxDebt),
			perSecond: hits(rate.Tokens) / rate.Per.Duration().Seconds(),
		}
		if certain(s, cost) {
			one.from = now + s.Retry
		} else {
			one.atOnce += hits(l.Burst)
		}
		if l.Window > 0 || l.Algorithm == rules.FixedWindow { // all of a window can come free together
			one.atOnce += hits(l.Burst - quota.Token)
		}
		all = append(all, one)
	}
	return all
}

// cover reports whether all limits can have given so many hits at the deadline.
func (all supplies) cover(hits uint64, deadline time.Duration) bool {
	const rounding = 1e-3
	return !slices.ContainsFunc(all, func(s supply) bool {
		return deadline < s.from || float64(hits) > s.atOnce+s.perSecond*(deadline-s.from).Seconds()+rounding
	})
}
