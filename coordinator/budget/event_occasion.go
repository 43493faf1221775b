package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
)

// This file says when a customer's use is an event. The end of a period is in period.go.

// occasion returns Event.Occasion for a kind of event, and the numbers that tell it from the others of its account.
func occasion(kind string, numbers ...int64) uint64 { return digest(kind, numbers...) | 1 }

// inUnit returns an occasion as an account's event has it. A day and a month can begin together, and an idle account
// forgets that it has had the day. So the unit is a part of the name, unless it is the usual one.
func (today) inUnit(a *account, name uint64) uint64 {
	const month = 30 * 24 * 3600 * quota.Second
	if !a.inFixedWindows() || a.limit.Rate.Per == month {
		return name
	}
	return occasion("unit", int64(name), int64(a.limit.Rate.Per))
}

// announce notes an event of an account.
func (b *Books) announce(a *account, e Event) {
	e.Occasion = b.conduct.inUnit(a, e.Occasion)
	b.events.note(e)
}

func (a *account) notifies() bool { return a.limit != nil && len(a.limit.NotifyAt()) > 0 }

// gauge returns the account's period as thresholds see it, and how much of its Limit counts.
func (b *Books) gauge(a *account) (p Period, used quota.Tokens) {
	switch c := a.of(); {
	case a.limit.InFixedWindows() && a.hasPeriod():
		return b.running(a), add(a.used, c.Paid)
	case a.limit.InFixedWindows():
		return a.sharedPeriod(b.calendars.present(a.limit), a.used), add(a.used, c.Paid)
	case a.limit.Prepaid() && c.Record != nil:
		used = add(c.Record.Funded, -c.Balance)
		return Period{Limit: max(0, c.Record.Funded), Charged: used}, used
	}
	return Period{Limit: a.capacity().Burst, Charged: a.used}, a.used
}

// notify notes the thresholds that a settled account has reached. Each has one event in a fixed window, however refunds
// move the use around it. It can have another one after a change of the limit or a reset, and without such windows when
// the use has halved.
func (b *Books) notify(k quota.Key, a *account) {
	if !a.notifies() {
		return
	}
	p, used := b.gauge(a)
	c := a.of()
	halved := !a.limit.InFixedWindows() && used < p.Limit/200*quota.Tokens(c.Told)
	anew := p.Limit != c.ToldOf || halved
	var reached uint32
	for _, percent := range a.limit.NotifyAt() {
		if p.Limit == 0 || used < p.Limit/100*quota.Tokens(percent) {
			break
		}
		reached = percent
		if percent > c.Told {
			b.announce(a, Event{Key: k, Percent: percent, Period: p, Balance: c.Balance, Occasion: b.threshold(a, p, percent)})
		}
	}
	if reached > c.Told || anew && c.Told > 0 {
		a.own().tell(reached)
		a.own().ToldOf = p.Limit
	}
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
	c := a.of()
	return a.period.End != 0 && !a.isPrepaid() && (c.Told > 0 || c.Round > 0)
}

// followsThresholds reports whether an unused account has events to mind when it gets another key or period.
func (today) followsThresholds(a *account) bool { return a.hasTold() }

// threshold returns the occasion of a threshold's event.
func (b *Books) threshold(a *account, p Period, percent uint32) uint64 {
	var when int64
	switch c := a.of(); {
	case a.limit.InFixedWindows():
		when = int64(p.Start)
	case a.limit.Prepaid():
		when = int64(c.Funding)
	default: // nothing names the time in which a bucket fills and empties
		when = int64(b.now)
	}
	return occasion("threshold", when, int64(percent), int64(p.Limit), int64(a.of().Round))
}

// refusal returns the occasion of the event that a customer is refused now, 0 if there is none to tell. There is one
// for each period and top-up. A bucket or a sliding window has one for each stretch of its period's length.
func (b *Books) refusal(a *account) uint64 {
	c := a.of()
	if !a.notifies() {
		return 0
	}
	if c.Record == nil && a.capacity().Burst == 0 { // anybody who is no customer
		return 0
	}
	period := a.period.Start
	if !a.limit.InFixedWindows() && !a.limit.Prepaid() {
		period = b.now / a.limit.Rate.Per
	}
	if next := occasion("refused", int64(period), int64(c.Funding)); next != c.Refused {
		return next
	}
	return 0
}

// refuse notes that a request was denied, if plan and balance together lack what it needed.
func (b *Books) refuse(denied Entry) {
	k := denied.Key
	a := b.open(k)
	b.change(k, a, func() {
		b.roll(k, a)
		b.settle(a)
		b.choose(a, denied)
		next := b.refusal(a)
		if next == 0 || b.left(a) >= denied.Net {
			return
		}
		p, _ := b.gauge(a)
		b.announce(a, Event{Key: k, Period: p, Balance: a.of().Balance, Needed: denied.Net, Occasion: next})
		a.own().Refused = next
	})
}

// denials returns Booking.Denied for the entries and the wants of a batch.
func (b *Books) denials(entries []Entry, wants []Want) (denied []Entry) {
	for _, w := range wants {
		need := w.Denied
		if need == 0 {
			continue
		}
		a := b.peek(w.Key)
		b.choose(&a, w.entry(0))
		if b.refusal(&a) == 0 {
			continue
		}
		left := b.left(&a)
		for _, e := range entries {
			if e.Key == w.Key {
				left = add(left, -e.Net)
			}
		}
		if left < need {
			denied = append(denied, w.entry(need))
		}
	}
	return denied
}
