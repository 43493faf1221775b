package budget

import "github.com/quorate/quorate/coordinator/quota"

// This file says when a customer's use is an event. The end of a period is in account_period.go.

// Event says that a customer's use has reached a threshold, that they are refused, or that a period has ended.
type Event struct {
	// ID is the event's place in the queue: the time of the books, or the next number that is free.
	ID  uint64
	Key quota.Key
	// Percent is the threshold, and 0 for the other types.
	Percent uint32
	// Period has a window only if the limit has fixed ones. For a prepaid budget, its Limit is the balance after the
	// last top-up, and Charged what is gone of that.
	Period  Period
	Balance quota.Tokens

	// Occasion tells the event from all others of its key. It follows from the period and the type, so it is the same if
	// the event happens again after a restore.
	Occasion uint64
	// Needed is what a refused request needed, and 0 for the other types.
	Needed quota.Tokens
	// Corrected and CorrectedToBalance are the sums of the corrections that came in a period that has ended.
	Corrected, CorrectedToBalance quota.Tokens
}

// occasion returns Event.Occasion for a kind of event, and the numbers that tell it from the others of its account.
func occasion(kind string, numbers ...int64) uint64 { return digest(kind, numbers...) | 1 }

// inUnit returns an occasion as an account's event has it. A day and a month can begin together, and an idle account
// forgets that it has had the day. So the unit is a part of the name, unless it is the usual one.
func (newestVersion) inUnit(a *account, name uint64) uint64 {
	const month = 30 * 24 * 3600 * quota.Second
	if !a.inFixedWindows() || a.limit.Rate.Per == month {
		return name
	}
	return occasion("unit", int64(name), int64(a.limit.Rate.Per))
}

// withUnit returns an event with the occasion that inUnit gives it.
func (a *account) withUnit(t *moment, e Event) Event {
	e.Occasion = t.version.inUnit(a, e.Occasion)
	return e
}

func (a *account) notifies() bool { return a.limit != nil && len(a.limit.NotifyAt()) > 0 }

// gauge returns the account's period as thresholds see it, and how much of its Limit counts.
func (a *account) gauge(t *moment) (p Period, used quota.Tokens) {
	switch c := a.customerOrZero(); {
	case a.limit.InFixedWindows() && a.hasPeriod():
		return a.runningPeriod(t), add(a.used, c.Paid)
	case a.limit.InFixedWindows():
		return a.sharedPeriod(t.calendars.present(a.limit), a.used), add(a.used, c.Paid)
	case a.limit.Prepaid() && c.Record != nil:
		used = add(c.Record.Funded, -c.Balance)
		return Period{Limit: max(0, c.Record.Funded), Charged: used}, used
	}
	return Period{Limit: a.capacity().Burst, Charged: a.used}, a.used
}

// checkThresholds returns the events of the thresholds that an account has newly reached. It must have advanced. Each
// threshold has one event in a fixed window, however refunds move the use around it. It can have another one after a
// change of the limit or a reset, and without such windows when the use has fallen below half of the last one.
func (a *account) checkThresholds(t *moment) (events []Event) {
	if !a.notifies() {
		return nil
	}
	p, used := a.gauge(t)
	c := a.customerOrZero()
	halved := !a.limit.InFixedWindows() && used < p.Limit/200*quota.Tokens(c.Told)
	anew := p.Limit != c.ToldOf || halved
	var reached uint32
	for _, percent := range a.limit.NotifyAt() {
		if p.Limit == 0 || used < p.Limit/100*quota.Tokens(percent) {
			break
		}
		reached = percent
		if percent > c.Told {
			e := Event{Percent: percent, Period: p, Balance: c.Balance, Occasion: a.thresholdOccasion(t, p, percent)}
			events = append(events, a.withUnit(t, e))
		}
	}
	if reached > c.Told || anew && c.Told > 0 {
		a.ensureCustomer().tell(reached)
		a.ensureCustomer().ToldOf = p.Limit
	}
	return events
}

// tell sets the highest threshold that has had its event. If that falls, the higher ones happen in a new round.
func (c *Customer) tell(percent uint32) {
	if percent < c.Told {
		c.Round++
	}
	c.Told = percent
}

// hasTold reports whether the running period has had a threshold's event. That outlasts the use, which refunds or a
// reset may take back: a new account would tell it again, under the same name.
func (a *account) hasTold() bool {
	c := a.customerOrZero()
	return a.period.End != 0 && !a.isPrepaid() && (c.Told > 0 || c.Round > 0)
}

// followsThresholds reports whether an unused account has events to mind when it gets another key or period.
func (newestVersion) followsThresholds(a *account) bool { return a.hasTold() }

// thresholdOccasion returns the occasion of a threshold's event.
func (a *account) thresholdOccasion(t *moment, p Period, percent uint32) uint64 {
	var when int64
	switch c := a.customerOrZero(); {
	case a.limit.InFixedWindows():
		when = int64(p.Start)
	case a.limit.Prepaid():
		when = int64(c.Funding)
	default: // nothing names the time in which a bucket fills and empties
		when = int64(t.now)
	}
	return occasion("threshold", when, int64(percent), int64(p.Limit), int64(a.customerOrZero().Round))
}

// refusalOccasion returns the occasion of the event that a customer is refused now, 0 if there is none. There is one
// for each period and top-up. A bucket or a sliding window has one for each stretch of its period's length.
func (a *account) refusalOccasion(t *moment) uint64 {
	c := a.customerOrZero()
	if !a.notifies() {
		return 0
	}
	if c.Record == nil && a.capacity().Burst == 0 { // anybody who is no customer
		return 0
	}
	period := a.period.Start
	if !a.limit.InFixedWindows() && !a.limit.Prepaid() {
		period = t.now / a.limit.Rate.Per
	}
	if next := occasion("refused", int64(period), int64(c.Funding)); next != c.Refused {
		return next
	}
	return 0
}

// refuse is told of a denied request. That is an event if plan and balance together lack what it needed.
func (a *account) refuse(t *moment, denied Entry) []Event {
	events := a.advanceWithPlan(t, denied)
	next := a.refusalOccasion(t)
	if next == 0 || a.leftAt(t) >= denied.Net {
		return events
	}
	p, _ := a.gauge(t)
	c := a.ensureCustomer()
	c.Refused = next
	e := Event{Period: p, Balance: c.Balance, Needed: denied.Net, Occasion: next}
	return append(events, a.withUnit(t, e))
}
