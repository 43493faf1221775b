package budgetmodel

import (
	"math"
	"slices"
	"time"
)

// margin has the only amounts by which a cluster may admit more than the counter has left: what a bucket has refilled,
// the lag of a local-first budget, and the credit that a higher limit has saved. All are 0 without usage.
type margin struct {
	// peakLimit is the highest limit that the customer has had, and peakTotal the same with their balance.
	peakLimit, peakTotal int64
	// refilled is an upper bound, because the model does not know when a charge was booked.
	refilled    float64
	planInDoubt bool
	// savedNow and savedBefore are that credit, in the running period and in earlier ones.
	savedNow, savedBefore int64
	// mostForgiven is the most that resets have left included in the running period.
	mostForgiven int64
	// regions have admitted requests of the customer.
	regions []string
}

const (
	year = 365 * 24 * time.Hour
	// lagDivisor makes the lag 0.5 % of the limit.
	lagDivisor = 200
)

func (m *margin) noteLimit(limit int64) { m.peakLimit = max(m.peakLimit, limit) }

func (m *margin) noteUsage(region string) {
	if !slices.Contains(m.regions, region) {
		m.regions = append(m.regions, region)
	}
}

// noteCollected is for a refund that goes to a reversed top-up. Where a bucket's refill has paid in place of the
// balance, that much of the refund frees the limit instead, and the customer keeps it.
func (a *Account) noteCollected(hits int64) {
	m := &a.margin
	m.refilled += min(m.refilled, float64(hits))
}

func (m *margin) endPeriod() {
	m.savedBefore += m.savedNow
	m.savedNow = 0
	m.mostForgiven = 0
}

// Pass lets time pass. Call it before and after each change of the account or its rule.
func (a *Account) Pass(d time.Duration) {
	m := &a.margin
	m.noteLimit(a.Limit())
	if a.mayRefillAsOtherPlan() {
		m.planInDoubt = true
	}
	if m.planInDoubt {
		m.noteLimit(max(a.limitOf(Pro), a.limitOf(Free)))
	}
	m.peakTotal = max(m.peakTotal, m.peakLimit+a.books.Balance)
	m.refilled += a.refillIn(d)
	a.restate()
}

// mayRefillAsOtherPlan reports whether the customer's plan cannot be told from its limit, so that the higher plan
// counts for refills. That lasts from an edit of one of two plans with the same limit until the next request.
func (a *Account) mayRefillAsOtherPlan() bool {
	if !a.rule.Plans || a.rule.HasPeriods() {
		return false
	}
	return a.limitOf(Pro) == a.limitOf(Free) || a.limitOf(a.plan) == 0 || len(a.rule.removedAs) > 0
}

func (a *Account) refillIn(d time.Duration) float64 {
	if !a.rule.isBucket() || a.books.Used == 0 {
		return 0
	}
	return float64(a.margin.peakLimit) * float64(d) / float64(year)
}

// Used returns the bounds of what counts against the limit. They differ only if a bucket has refilled.
func (a *Account) Used() (least, most int64) {
	return a.books.Used - int64(math.Ceil(a.margin.refilled)), a.books.Used
}

// Most returns the most that a region may admit within some time from now. Under a strict budget, that is also the most
// for all regions together.
func (a *Account) Most(region string, within time.Duration) int64 {
	if a.IsSuspended() {
		return 0
	}
	most := a.Left() + int64(math.Ceil(a.margin.refilled+a.refillIn(within)))
	usedElsewhere := slices.ContainsFunc(a.margin.regions, func(other string) bool { return other != region })
	if a.rule.LocalFirst && usedElsewhere {
		most += a.margin.peakTotal / lagDivisor
	}
	return most + a.CreditInDoubt() + a.recyclable()
}
