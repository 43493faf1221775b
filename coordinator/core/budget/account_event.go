package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file decides when an account emits a webhook event for a usage threshold or a refusal, and derives the key by
// which receivers deduplicate it. account_period.go emits the event for the end of a period.

// Event notifies a billing system that a customer has reached a usage threshold or was refused, or that a period has
// ended.
type Event struct {
	// ID orders the queue. It is the time of the books in microseconds, or the previous ID plus 1 if that is larger.
	ID  uint64
	Key quota.Key
	// Percent is the threshold, and 0 for the other types.
	Percent uint32
	// Period has a window only if the limit has fixed ones. For a prepaid budget, its Limit is the balance after the
	// last top-up, and Charged what is gone of that.
	Period  Period
	Balance quota.Tokens

	// Occasion is the event's deduplication key, among the events of Key. It is derived from the period and the type, so
	// unlike ID it is stable if the event recurs after a restore.
	Occasion uint64
	// Needed is what a refused request needed, and 0 for the other types.
	Needed quota.Tokens
	// Corrected and CorrectedToBalance are the sums of the corrections that came in a period that has ended.
	Corrected, CorrectedToBalance quota.Tokens
	// IsMeter says that the period which has ended is a meter's.
	IsMeter bool
}

// dedupKey returns Event.Occasion, which is never 0, from a kind of event and the numbers that identify it within its
// account.
func dedupKey(kind string, numbers ...int64) uint64 { return digest(kind, numbers...) | 1 }

// inUnit mixes the length of the window into a deduplication key, unless it is a month. Otherwise a budget edited from
// daily to monthly could give 1 March and all of March the same key, since both start together.
func (newestVersion) inUnit(a *account, name uint64) uint64 {
	const month = 30 * 24 * 3600 * quota.Second
	if !a.inFixedWindows() || a.limit.Rate.Per == month {
		return name
	}
	return dedupKey("unit", int64(name), int64(a.limit.Rate.Per))
}

// withUnit applies inUnit to the deduplication key of an event.
func (a *account) withUnit(t *accountContext, e Event) Event {
	e.Occasion = t.version.inUnit(a, e.Occasion)
	return e
}

// withLimitName adds Period.LimitName, by which events and the export name a budget whose key has no name. An account
// without a rule keeps the last one.
func (newestVersion) withLimitName(a *account, p Period) Period {
	if a.limit != nil {
		p.LimitName = a.limit.SoleName()
	}
	return p
}

func (a *account) notifies() bool { return a.limit != nil && len(a.limit.NotifyAt()) > 0 }

// gauge returns the period and the usage that thresholds compare with its Limit. For a prepaid budget, they measure how
// much of the balance after the last top-up is spent.
func (a *account) gauge(t *accountContext) (p Period, used quota.Tokens) {
	switch c := a.customerOrZero(); {
	case a.limit.InFixedWindows() && a.hasPeriod():
		return a.runningPeriod(t), a.sums.add(a.used, c.Paid)
	case a.limit.InFixedWindows():
		return a.sharedPeriod(t.calendars.present(a.limit), a.used), a.sums.add(a.used, c.Paid)
	case a.limit.Prepaid() && c.Record != nil:
		used = a.sums.add(c.Record.Funded, -c.Balance)
		return withCarry(Period{Limit: max(0, c.Record.Funded), Charged: used}), used
	}
	return withCarry(Period{Limit: a.capacity().Burst, Charged: a.used}), a.used
}

// withoutEstimates returns the final costs among the usage of a gauge. Holds are no part of that usage.
func (newestVersion) withoutEstimates(_ *accountContext, _ *account, used quota.Tokens) quota.Tokens {
	return used
}

// assumesPlan reports whether an account has the smallest plan's limit only because nobody has named its plan yet.
func (newestVersion) assumesPlan(t *accountContext, a *account) bool {
	return !a.hasPlan() && a.ownLimit() == usage.None && t.relatives.hasSeveralPlans(a)
}

// checkThresholds returns an event for each threshold that the account has newly reached. Call advance first. Events
// wait until the plan is known.
//
// In a fixed window each threshold fires once: going from 85% to 70% by a refund, and back, does not repeat the 80%
// event. A reset or a change of the limit re-arms the thresholds above the usage. Without fixed windows, so does
// falling below half of the last threshold, here 40%.
func (a *account) checkThresholds(t *accountContext) (events []Event) {
	if !a.notifies() || t.version.assumesPlan(t, a) {
		return nil
	}
	p, used := a.gauge(t)
	used = t.version.withoutEstimates(t, a, used)
	c := a.customerOrZero()
	halved := !a.limit.InFixedWindows() && used < p.Limit/200*quota.Tokens(c.NotifiedPercent)
	rearms := p.Limit != c.NotifiedLimit || halved
	var reached uint32
	for _, percent := range a.limit.NotifyAt() {
		if p.Limit == 0 || used < p.Limit/100*quota.Tokens(percent) {
			break
		}
		reached = percent
		if percent > c.NotifiedPercent {
			e := Event{Percent: percent, Balance: c.Balance, Occasion: a.thresholdDedupKey(t, p, percent)}
			e.Period = t.version.withLimitName(a, p)
			events = append(events, a.withUnit(t, e))
		}
	}
	if reached > c.NotifiedPercent || rearms && c.NotifiedPercent > 0 {
		a.ensureCustomer().setNotified(reached)
		a.ensureCustomer().NotifiedLimit = p.Limit
	}
	return events
}

// setNotified sets the highest notified threshold. Lowering it re-arms the higher ones, with new deduplication keys.
func (c *Customer) setNotified(percent uint32) {
	if percent < c.NotifiedPercent {
		c.Round++
	}
	c.NotifiedPercent = percent
}

// hasNotified reports whether a threshold was notified in the running period. Such an account must be kept even if
// refunds or a reset take its usage to 0, because a new one would repeat the event.
func (a *account) hasNotified() bool {
	c := a.customerOrZero()
	return a.period.End != 0 && !a.isPrepaid() && (c.NotifiedPercent > 0 || c.Round > 0)
}

// followsThresholds reports whether an otherwise unused account has notification state to carry to a new key, or to
// reset in a new period.
func (newestVersion) followsThresholds(a *account) bool { return a.hasNotified() }

// thresholdDedupKey returns the deduplication key of a threshold event.
func (a *account) thresholdDedupKey(t *accountContext, p Period, percent uint32) uint64 {
	var when int64
	switch c := a.customerOrZero(); {
	case a.limit.InFixedWindows():
		when = int64(p.Start)
	case a.limit.Prepaid():
		when = int64(c.Funding)
	default: // a bucket or sliding window has no period to identify the event by
		when = int64(t.now)
	}
	return dedupKey("threshold", when, int64(percent), int64(p.Limit), int64(a.customerOrZero().Round))
}

// isCustomer reports whether an account has a record or a plan. Under a limit of 0, any other key is a stranger's, and
// its refusal is no news to the billing system.
func (newestVersion) isCustomer(a *account) bool {
	return a.customerOrZero().Record != nil || a.planID != 0
}

// refusalDedupKey returns the deduplication key for a refusal now, or 0 if no event is due. A customer gets one such
// event per period, and another after each top-up. For a token bucket or sliding window, a period is the limit's unit
// of time.
func (a *account) refusalDedupKey(t *accountContext) uint64 {
	c := a.customerOrZero()
	if !a.notifies() {
		return 0
	}
	if a.capacity().Burst == 0 && !t.version.isCustomer(a) {
		return 0
	}
	period := a.period.Start
	if !a.limit.InFixedWindows() && !a.limit.Prepaid() {
		period = t.now / a.limit.Rate.Per
	}
	if next := dedupKey("refused", int64(period), int64(c.Funding)); next != c.Refused {
		return next
	}
	return 0
}

// refuse records that a region denied a request. It emits an event only if limit and balance together lack what the
// request needed, and not if the region merely ran out of allowance, or running calls hold the rest.
func (a *account) refuse(t *accountContext, denied usage.Entry) []Event {
	thresholdsWait := t.version.assumesPlan(t, a)
	events := a.advanceWithPlan(t, denied)
	if thresholdsWait { // a customer who was imported with nothing left is never charged
		events = append(events, a.checkThresholds(t)...)
	}
	left := a.leftWithoutHolds(t)
	if !t.version.tellsHoldsApart() {
		left = a.leftAt(t)
	}
	next := a.refusalDedupKey(t)
	if next == 0 || left >= denied.Net {
		return events
	}
	p, _ := a.gauge(t)
	c := a.ensureCustomer()
	c.Refused = next
	e := Event{Period: t.version.withLimitName(a, p), Balance: c.Balance, Needed: denied.Net, Occasion: next}
	return append(events, a.withUnit(t, e))
}
