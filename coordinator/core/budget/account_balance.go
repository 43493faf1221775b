package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The balance is a customer's prepaid credit. A charge uses up the plan's limit first, and the balance pays the rest. A
// refund goes in the opposite order. With 900 of 1,000 used and a balance of 500, a charge of 300 takes 100 from the
// limit and 200 from the balance. A refund of 250 then returns 200 to the balance and 50 to the limit.
//
// A prepaid budget has no limit, so its balance pays everything, and can go below 0.

// funded returns the limit plus, while credit remains, the balance after the last top-up. The regions' shares are
// fractions of this, and not of what is left, so that they do not change with each charge.
func (a *account) funded() quota.Tokens {
	if c := a.customerOrZero(); c.Balance > 0 && c.Record != nil {
		return usage.Add(a.capacity().Burst, max(c.Record.Funded, c.Balance))
	}
	return a.capacity().Burst
}

// included returns how much the plan includes before the balance pays. If the rule was removed, its last limit applies,
// because charges that still arrive were admitted under it.
func (a *account) included(chosen quota.Tokens) quota.Tokens {
	if a.limit == nil {
		return a.period.Limit
	}
	return a.capacityUnder(chosen).Burst
}

// balancePart returns the part of a net charge that the balance pays, given the usage so far. It is negative for a
// refund. Earlier usage above the limit is ignored, so a downgrade costs no balance.
func (a *account) balancePart(chosen, used, net quota.Tokens) quota.Tokens {
	switch c := a.customerOrZero(); {
	case net < 0:
		return max(net, -c.Paid)
	case a.limit != nil && a.limit.Prepaid() && c.Record != nil:
		return min(net, c.Balance+maxSum) // the rest of an even larger debt is overage
	case c.Balance > 0:
		return max(0, min(net-max(0, a.included(chosen)-used), c.Balance))
	}
	return 0
}

// payFromBalance takes from the balance its part of a net charge under a plan, and returns that part. Both are below 0
// for a refund. The account must have been advanced to the present time.
func (a *account) payFromBalance(chosen, net quota.Tokens) quota.Tokens {
	c := a.customer
	if c == nil {
		return 0
	}
	part := a.balancePart(chosen, a.used, net)
	c.Balance = a.sums.add(c.Balance, -part)
	c.Paid = a.sums.add(c.Paid, part)
	// Paid is what refunds can return to the balance. Only a fixed window has a period end that resets it. Other
	// algorithms reset it here, when the limit has refilled enough to cover a charge.
	limitCoversIt := part == 0 && net > 0
	if limitCoversIt && a.limit != nil && !a.limit.InFixedWindows() {
		c.Paid = 0
	}
	return part
}

// overdrawn returns the part of the running period's charges that has taken the balance below 0.
func (a *account) overdrawn() quota.Tokens {
	return max(0, min(a.sums.of(a.period.TotalPaid()), -a.customerOrZero().Balance))
}

// overdrawnAtEnd returns Period.Overdrawn for the running period, as it is closed.
func (newestVersion) overdrawnAtEnd(a *account) quota.Tokens { return a.overdrawn() }

// leftOf returns what is left of a limit and a balance together. Usage above the limit does not reduce a positive
// balance: a limit of 100, usage of 150 and a balance of 30 leave 30.
func leftOf(limit, used, balance quota.Tokens) quota.Tokens {
	if balance > 0 {
		used = min(used, limit)
	}
	return usage.Add(limit-used, balance)
}

// after predicts the usage and the remainder after a net charge, given the usage before it. It changes nothing.
func (a *account) after(before, net quota.Tokens) (used, left quota.Tokens) {
	part := a.balancePart(a.chosen, before, net)
	used = max(0, usage.Add(before, net-part))
	return used, leftOf(a.capacity().Burst, used, usage.Add(a.customerOrZero().Balance, -part))
}

// A token bucket or a sliding window has no periods, so Customer.Paid resets whenever the limit covers a charge. A
// reservation can still be open then. Say that the balance pays an estimate of 4,000, the bucket refills and covers a
// request of 1, and then 3,900 are refunded. Customer.Payments remembers the 4,000, so that the balance gets them back.

// notePayment records what the balance has paid for an entry.
func (newestVersion) notePayment(a *account, e usage.Entry, paid quota.Tokens) {
	if paid <= 0 || a.hasPeriod() {
		return
	}
	payment := Pending{Made: max(0, e.Made, e.Latest), Tokens: paid}
	a.customer.Payments = a.sums.withPending(a.customer.Payments, payment)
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
			since = a.sums.add(since, p.Tokens)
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
