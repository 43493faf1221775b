package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// When a budget is renamed, its accounts move to new keys. If the new key is in use already, its account is the heir:
// it gets what the other one has used and bought. The periods stay where they were charged, so no invoice changes.

// prepareMove is called before an account moves to a key with another limit. If requests choose that limit's number,
// the account keeps the number that it has until one does.
func (a *account) prepareMove(t *moment, next *rules.Limit) {
	if a.limit != nil {
		a.refill(t)
	}
	if !next.Chosen() {
		a.chosen = 0
	} else if a.limit != nil && !a.limit.Chosen() {
		a.chosen = a.limit.Burst
	}
}

// bequeath removes and returns what an heir gets. If both have a record, the account keeps its own, with its balance.
func (a *account) bequeath(t *moment, heir *account) (used quota.Tokens, bought Customer) {
	a.refill(t)
	used = a.used
	a.used = 0
	a.slots = nil
	if a.customer != nil && (a.customer.Record == nil || heir.customerOrZero().Record == nil) {
		bought = a.customer.handOver()
	}
	return used, bought
}

// inherit adds what bequeath has returned. limit has the anchor of the record that the heir then has.
func (a *account) inherit(t *moment, used quota.Tokens, bought Customer, limit *rules.Limit) []Event {
	a.refill(t)
	a.ensureCustomer().takeOver(bought)
	a.setLimit(t, limit)
	events := a.rollOver(t)
	a.addUse(t, used)
	return events
}

// handOver removes the record, the balance and the ids of top-ups, and returns them.
func (c *Customer) handOver() Customer {
	bought := Customer{Record: c.Record, Balance: c.Balance, Former: c.Former, Missing: c.Missing}
	c.Missing = nil
	c.Record = nil
	c.Balance = 0
	c.Former = nil
	return bought
}

// takeOver adds what handOver has returned. At most one of the two has a record.
func (c *Customer) takeOver(bought Customer) {
	ids := slices.Concat(c.topUps(), bought.topUps())
	ids = ids[max(0, len(ids)-KeptTopUps):]
	c.Balance = add(c.Balance, bought.Balance)
	for _, p := range bought.Missing {
		c.Missing = withPending(c.Missing, p)
	}
	if bought.Record != nil {
		c.Record = bought.Record
	}
	if c.Record == nil {
		c.Former = ids
		return
	}
	r := *c.Record
	r.TopUps = ids
	c.Record = &r
	c.Former = nil
}

// mergedRefund is the outcome of a refund for an account that was merged into an heir.
type mergedRefund struct {
	made      quota.Micros // when its charge was
	toLimit   quota.Tokens // comes off what the heir has used
	toBalance quota.Tokens // returns to the heir's balance
	unplaced  quota.Tokens // has found no charge
}

// refundMerged takes a refund off the periods of an account whose use and balance an heir has.
func (a *account) refundMerged(t *moment, e Entry) (mergedRefund, []Event) {
	events := a.rollOver(t)
	unpaidBefore := a.period.Charged - a.period.Paid
	balanceBefore := a.customerOrZero().Balance

	refund := mergedRefund{made: e.Made}
	refund.unplaced = a.placeRefund(t, e.Made, -e.Net)
	refund.toLimit = unpaidBefore - (a.period.Charged - a.period.Paid)
	if a.customer != nil && a.customer.Record == nil {
		refund.toBalance = a.customer.Balance - balanceBefore
		a.customer.Balance = balanceBefore
	}
	return refund, events
}

// inheritRefund gives an heir what refundMerged has freed. Waiting take-backs get none of it: the customer keeps it.
func (a *account) inheritRefund(t *moment, refund mergedRefund) []Event {
	events := a.advance(t)
	if refund.made >= a.period.Start {
		a.addUse(t, -refund.toLimit)
	}
	if refund.toBalance > 0 {
		c := a.ensureCustomer()
		c.Balance = add(c.Balance, refund.toBalance)
	}
	return events
}
