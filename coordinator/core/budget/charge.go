package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file routes the entries of a batch to their accounts. The order matters for events and balances, so it is fixed:
// plan changes, refunds of earlier charges, charges, and then the other refunds. An entry under the old key of a
// renamed budget is forwarded to the new key, its successor.

// chargeAll books the entries of a batch, and returns the keys whose allowances must be checked. Refunds come last,
// because their charges can be in the same batch, unless they are early.
func (newestVersion) chargeAll(b *Books, r *region, bk *Booking) []quota.Key {
	b.choosePlans(bk.Entries)
	charged := make([]quota.Key, 0, len(bk.Entries))
	early, rest := b.behaviour.earlyRefunds(bk.Entries)
	for _, e := range early {
		charged = b.chargeOne(charged, b.clamped(e), never)
	}
	absentSince := b.absences.since(r.name, b.now)
	for _, refunds := range []bool{false, true} {
		for _, e := range rest {
			if b.behaviour.tellsHoldsApart() {
				e.Region = r.name
			}
			if e.IsRefund() == refunds {
				charged = b.chargeOne(charged, b.clamped(e), b.behaviour.began(b, e, absentSince))
			}
		}
	}
	return charged
}

// earlyRefunds separates the refunds that predate their key's charges in the batch. A local-first region may have spent
// the refunded quota again. With 90 of 100 used, a refund of 50 and then a charge of 40 end at 80; the opposite order
// would pass 130, and fire thresholds or drain the balance.
func (newestVersion) earlyRefunds(entries []usage.Entry) (early, rest []usage.Entry) {
	if !slices.ContainsFunc(entries, usage.Entry.IsRefund) {
		return nil, entries
	}
	chargedFrom := map[quota.Key]quota.Micros{}
	for _, e := range entries {
		// With recovered copies, a key can have several charges.
		if from, ok := chargedFrom[e.Key]; e.Net > 0 && !e.IsHold() && (!ok || e.Made < from) {
			chargedFrom[e.Key] = e.Made
		}
	}
	return refundsBefore(chargedFrom, entries)
}

// refundsBefore separates the refunds that were made before their key's time.
func refundsBefore(chargedFrom map[quota.Key]quota.Micros, entries []usage.Entry) (early, rest []usage.Entry) {
	for _, e := range entries {
		if e.IsRefund() && !e.IsHold() && e.Made < chargedFrom[e.Key] {
			early = append(early, e)
		} else {
			rest = append(rest, e)
		}
	}
	return early, rest
}

// choosePlans gives accounts the plans that they have after a batch, before any of it is charged. Otherwise a request
// would cause events and spend top-ups under a plan that a newer one of the same batch has ended.
func (b *Books) choosePlans(entries []usage.Entry) {
	if !slices.ContainsFunc(entries, b.namesAnotherPlan) {
		return
	}
	for _, e := range entries {
		b.choosePlan(e)
	}
}

func (b *Books) choosePlan(e usage.Entry) {
	if !e.NamesPlan() {
		return
	}
	b.open(e.Key) // which may move its account
	k := cmp.Or(b.successorOf(e.Key), e.Key)
	a := b.open(k)
	b.apply(k, a, func() []Event { return a.advanceWithPlan(&b.accountContext, e) })
}

// namesAnotherPlan reports whether an entry may have another plan than the account that it is booked into.
func (b *Books) namesAnotherPlan(e usage.Entry) bool {
	if !e.NamesPlan() {
		return false
	}
	a := b.account(e.Key)
	return a == nil || a.limit == nil || b.isBehind(a) || a.plan() != e.PlanLimit()
}

// clamped caps the times of an entry at clockSlack ahead of the books, in case an agent's clock is wrong.
func (b *Books) clamped(e usage.Entry) usage.Entry {
	e.Made = min(e.Made, b.now+usage.ClockSlack)
	e.Latest = min(e.Latest, b.now+usage.ClockSlack)
	e.Netted = min(e.Netted, b.now+usage.ClockSlack)
	return e
}

// chargeOne books an entry into its key's account, or into the successor if the budget was renamed. It appends the key
// and any successor to charged. began is as in account.book.
func (b *Books) chargeOne(charged []quota.Key, e usage.Entry, began quota.Micros) []quota.Key {
	a := b.open(e.Key)
	charged = append(charged, e.Key)
	successor := b.successorOf(e.Key)
	if successor == "" {
		b.applyCharge(e.Key, a, func() []Event { return a.book(&b.accountContext, e, began) })
		return charged
	}
	to := b.open(successor)
	if e.IsRefund() && !e.IsHold() && a.hasPeriod() {
		e.Net = -b.refundMerged(e, a, successor, to)
	}
	b.applyCharge(successor, to, func() []Event {
		if e.Net > 0 && !e.IsHold() && a.hasPeriod() {
			b.behaviour.undateCharge(to, e)
		}
		return to.book(&b.accountContext, e, began)
	})
	b.behaviour.chargedSuccessor(b, successor, to)
	return append(charged, successor)
}

// refuse records a denied request, which may cause a customer.refused event.
func (b *Books) refuse(denied usage.Entry) {
	a := b.open(denied.Key)
	b.catchUpMeterOf(denied.Key, a)
	b.apply(denied.Key, a, func() []Event { return a.refuse(&b.accountContext, denied) })
	b.behaviour.requireFit(b, a) // the request may have named a smaller plan
}

// denialsOf returns Booking.Denied for a batch. The planner uses it to keep denials out of the log unless they would
// cause an event: the customer has too little left after entries, and was not notified yet.
func denialsOf(b *Books, r *region, entries []usage.Entry, wants []usage.Want) (denied []usage.Entry) {
	for _, w := range wants {
		need := w.Denied
		if need == 0 {
			continue
		}
		a := b.peek(w.Key)
		a.choosePlan(&b.accountContext, b.mapPlan(r, w.Entry(0)))
		if a.refusalDedupKey(&b.accountContext) == 0 {
			continue
		}
		left := a.leftWithoutHolds(&b.accountContext)
		for _, e := range entries {
			if e.Key == w.Key && !e.IsHold() {
				left = usage.Add(left, -e.Net)
			}
		}
		if left < need {
			denied = append(denied, w.Entry(need))
		}
	}
	return denied
}
