package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// chargeAll books the entries of a batch, and returns the keys whose allowances must be checked. Refunds come last,
// because their charges can be in the same batch.
func (today) chargeAll(b *Books, _ *region, bk *Booking) []quota.Key {
	b.choosePlans(bk.Entries)
	charged := make([]quota.Key, 0, len(bk.Entries))
	for _, refunds := range []bool{false, true} {
		for _, e := range bk.Entries {
			if e.isRefund() == refunds {
				charged = b.chargeOne(charged, b.clamped(e))
			}
		}
	}
	return charged
}

// choosePlans gives accounts the plans that they have after a batch, before any of it is charged. Otherwise a request
// would cause events and spend top-ups under a plan that a newer one of the same batch has ended.
func (b *Books) choosePlans(entries []Entry) {
	if !slices.ContainsFunc(entries, b.namesAnotherPlan) {
		return
	}
	for _, e := range entries {
		b.choosePlan(e)
	}
}

func (b *Books) choosePlan(e Entry) {
	if e.Chosen == 0 {
		return
	}
	b.open(e.Key) // which may move its account
	k := cmp.Or(b.heirOf(e.Key), e.Key)
	a := b.open(k)
	b.change(k, a, func() {
		b.roll(k, a)
		b.settle(a)
		b.choose(a, e)
	})
}

// namesAnotherPlan reports whether an entry may have another plan than the account that it is booked into.
func (b *Books) namesAnotherPlan(e Entry) bool {
	if e.Chosen == 0 {
		return false
	}
	a := b.account(e.Key)
	return a == nil || a.limit == nil || b.isBehind(a) || a.chosen != e.Chosen
}

// clamped returns an entry in which no time is far ahead.
func (b *Books) clamped(e Entry) Entry {
	e.Made = min(e.Made, b.now+clockSlack)
	e.Latest = min(e.Latest, b.now+clockSlack)
	e.Netted = min(e.Netted, b.now+clockSlack)
	return e
}

// chargeOne books an entry into the account of its key, or into the heir of that. It appends both keys to charged.
func (b *Books) chargeOne(charged []quota.Key, e Entry) []quota.Key {
	a := b.open(e.Key)
	charged = append(charged, e.Key)
	heir := b.heirOf(e.Key)
	if heir == "" {
		b.change(e.Key, a, func() { b.charge(a, e) })
		return charged
	}
	to := b.open(heir)
	if e.isRefund() && a.hasPeriod() {
		e.Net = -b.refundMerged(e, a, heir, to)
	}
	e.Key = heir
	b.change(heir, to, func() { b.charge(to, e) })
	b.checkRoom(heir, to)
	b.shards[ShardOf(heir)].edits++
	return append(charged, heir)
}

// charge books an entry.
func (b *Books) charge(a *account, e Entry) {
	choice := e
	if e.Chosen != a.chosen { // choosePlans has decided against it
		choice.Chosen = 0
	}
	b.prepare(a, choice)
	a.expireRefunds(b.now)
	if e.isRefund() {
		rest := b.refund(a, e.Made, -e.Net)
		a.awaitCharge(Pending{Made: e.Made, Tokens: rest, Until: b.now + RefundWait})
	} else {
		b.bill(a, e.Net, a.payUnder(e.Chosen, e.Net))
		a.note(Stretch{From: e.Made, To: max(e.Made, e.Netted), Net: e.Net})
		if a.hasPeriod() && e.Net > 0 && max(e.Made, e.Latest) > b.now {
			a.period.Latest = max(a.period.Latest, e.Made, e.Latest)
		}
		b.retryRefunds(a, e.Made)
	}
	b.notify(e.Key, a)
}

// prepare brings an account to the present, with the plan that counts after an entry.
func (b *Books) prepare(a *account, e Entry) {
	b.roll(e.Key, a)
	a.billUncounted()
	b.settle(a)
	b.choose(a, e)
	b.notify(e.Key, a)
}

// choose gives an account the plan of an entry, unless a newer request has chosen another one. A clock that is ahead
// cannot keep its choice in force.
func (b *Books) choose(a *account, e Entry) {
	if e.Chosen > 0 && e.form().replaces(e, a.chosen, a.chosenAt) {
		a.chosen = e.Chosen
		a.chosenAt = min(e.Latest, b.now)
	}
}

// payUnder is pay for a cost that was made under some plan. The balance pays nothing that this plan had room for, also
// if the customer has a smaller one by now.
func (a *account) payUnder(chosen, cost quota.Tokens) quota.Tokens {
	present := a.chosen
	a.chosen = max(present, chosen)
	paid := a.pay(cost)
	a.chosen = present
	return paid
}

// bill adds a net charge to the running period, and the part that the balance has not paid to what is used.
func (b *Books) bill(a *account, net, paid quota.Tokens) {
	b.use(a, net-paid)
	if a.hasPeriod() {
		a.period.add(net, paid)
	}
}
