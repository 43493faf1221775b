package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A token bucket or a sliding window has no periods, so Customer.Paid resets whenever the limit covers a charge. A
// reservation can still be open then. Say that the balance pays an estimate of 4,000, the bucket refills and covers a
// request of 1, and then 3,900 are refunded. Customer.Payments remembers the 4,000, so that the balance gets them back.

// notePayment records what the balance has paid for an entry.
func (newestVersion) notePayment(a *account, e Entry, paid quota.Tokens) {
	if paid <= 0 || a.hasPeriod() {
		return
	}
	payment := Pending{Made: max(0, e.Made, e.Latest), Tokens: paid}
	a.customer.Payments = withPending(a.customer.Payments, payment)
}

// recallPayments raises Customer.Paid so that a refund can return what the balance has paid since its request.
func (a *account) recallPayments(made quota.Micros, refund quota.Tokens) {
	c := a.customerOrZero()
	if len(c.Payments) == 0 || a.hasPeriod() {
		return
	}
	var since quota.Tokens
	for _, p := range c.Payments {
		if p.Made >= made {
			since = add(since, p.Tokens)
		}
	}
	c.Paid = max(c.Paid, min(refund, since))
}

// cancelPayments forgets the payments that a refund has returned, so that none returns twice. Those from its request on
// go first, and then the latest ones before it.
func (a *account) cancelPayments(made quota.Micros, returned quota.Tokens) {
	c := a.customerOrZero()
	if len(c.Payments) == 0 || returned <= 0 {
		return
	}
	left := slices.Clone(c.Payments) // copies of the customer share the list
	for returned > 0 && len(left) > 0 {
		i := slices.IndexFunc(left, func(p Pending) bool { return p.Made >= made })
		if i < 0 {
			i = len(left) - 1
		}
		taken := min(returned, left[i].Tokens)
		returned -= taken
		left[i].Tokens -= taken
		if left[i].Tokens == 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
	if len(left) == 0 {
		left = nil // as after a restore
	}
	c.Payments = left
}
