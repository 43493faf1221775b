package company

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// As documented, some faults may lose or duplicate a charge or a refund. The reconciler excuses exactly the
// affected amounts, and checks all others. The stores and agents report those through the exported methods, which
// ignore keys that are not the company's.

// MayLose records that a fault may drop the entries.
func (c *Company) MayLose(cause *tolerance.Tolerance, entries ...usage.Entry) {
	for _, e := range entries {
		c.loseEntry(e, cause)
	}
}

// MayRepeat records that the entries may be booked twice.
func (c *Company) MayRepeat(cause *tolerance.Tolerance, entries ...usage.Entry) {
	for _, e := range entries {
		e.Net = -e.Net
		c.loseEntry(e, cause)
	}
}

// loseEntry records that a fault may drop an entry. A lost hold can be spent again, and excuses nothing in an invoice.
func (c *Company) loseEntry(e usage.Entry, cause *tolerance.Tolerance) {
	switch cust := c.ownerOf(e.Key); {
	case e.Until == 0:
		c.lose(cust, e.Net, cause)
		c.loseWholesale(e)
	case cust != nil:
		cust.Revoke(int64(e.Net))
		c.tolerances.Apply(cause, cust.key())
	}
}

// MayRespend records that a store may lack the entries, so that its region can spend their costs again.
func (c *Company) MayRespend(entries []usage.Entry) {
	for _, e := range entries {
		if cust := c.ownerOf(e.Key); cust != nil {
			cust.Revoke(int64(e.Net))
		}
	}
}

// Reassigned records that the books have given other regions the allowances from which the entries were spent.
func (c *Company) Reassigned(entries []usage.Entry) {
	for _, e := range entries {
		if cust := c.ownerOf(e.Key); cust != nil {
			cust.Revoke(int64(e.Net))
			c.tolerances.Apply(tolerance.Forgotten, cust.key())
		}
	}
}

// RequiresWriteIDs reports whether a key is only charged final costs. No loss of one without a write ID is excused.
func (c *Company) RequiresWriteIDs(key quota.Key) bool {
	cust := c.ownerOf(key)
	return cust != nil && cust.Final
}

// MayReverse records that an account of final costs may get a refund after all. Its total must still be exact.
func (c *Company) MayReverse(key quota.Key) {
	if cust := c.ownerOf(key); cust != nil && cust.Final {
		c.report.Count("accounts of final costs with a reversal")
		cust.Final = false
	}
}

// UndoneInDoubt records an in-doubt amount, which is resolved in the customer's favour. The fault is the call's own
// timeout, however long a partition delayed the resolution.
func (c *Company) UndoneInDoubt(e usage.Entry) {
	c.loseWholesale(e)
	cust := c.ownerOf(e.Key)
	if cust == nil {
		return
	}
	c.tolerances.Continue(tolerance.Unanswered, cust.key())
	cust.Refund(int64(e.Net), false)
	if e.Until == 0 {
		cust.Waive(int64(e.Net))
	}
}

// OnlyCopied records that the books have had an entry only as a copy. It is missing if its customer is erased.
func (c *Company) OnlyCopied(e usage.Entry) {
	if cust := c.ownerOf(e.Key); cust != nil && e.Until == 0 {
		cust.NoteCopied(int64(e.Net))
	}
}

// lose records that a fault may drop an amount, which is negative for a refund. cust may be nil.
func (c *Company) lose(cust *customer, amount quota.Tokens, cause *tolerance.Tolerance) {
	if cust != nil {
		if c.report.IsTraced(cust.key()) && amount != 0 {
			name := cust.name + only(cust.kind == meter, meterSuffix)
			c.report.Trace("%v of %s are excused: %s", amount, name, cause.Name)
		}
		cust.Lose(int64(amount))
		c.tolerances.Apply(cause, cust.key())
	}
}

// loseAmounts records that a fault may drop the amounts of a call.
func (c *Company) loseAmounts(cust *customer, a amounts, cause *tolerance.Tolerance) {
	c.lose(cust, a.budget, cause)
	c.lose(cust.meter, a.meter, cause)
}

// openCall is an in-flight request or settlement.
type openCall struct {
	customer *customer
	region   string
	// atStake is how far the books may fall short of the reconciler if the call fails. It is negative for an expected
	// refund, and for a request that is charged but never answered.
	atStake amounts
	// isRetried says that its client repeats it until an agent has answered, so that no agent's end excuses it.
	isRetried bool
}

func (c *Company) beginCall(s *sale, atStake amounts) *openCall {
	call := &openCall{customer: s.customer, region: s.region.Name(), atStake: atStake}
	c.calls = append(c.calls, call)
	return call
}

func (c *Company) endCall(call *openCall) {
	c.calls = slices.DeleteFunc(c.calls, func(open *openCall) bool { return open == call })
}

// MayLoseCalls excuses the in-flight requests and settlements of a region.
func (c *Company) MayLoseCalls(cause *tolerance.Tolerance, region string) {
	for _, call := range slices.Clone(c.calls) {
		if call.region == region && !call.isRetried {
			c.doubtCall(call, cause)
		}
	}
}

// doubtAllCalls excuses those of all regions.
func (c *Company) doubtAllCalls(cause *tolerance.Tolerance) {
	for _, call := range slices.Clone(c.calls) {
		c.doubtCall(call, cause)
	}
}

// doubtCall excuses a call that is still open. It does so once, however many faults follow.
func (c *Company) doubtCall(call *openCall, cause *tolerance.Tolerance) {
	if slices.Contains(c.calls, call) {
		c.loseAmounts(call.customer, call.atStake, cause)
		c.endCall(call)
	}
}

// abandon ends the reconciler's checks of a customer.
func (cust *customer) abandon(cause *tolerance.Tolerance) {
	if cust.IsChecked() {
		cust.abandoned = cause
		cust.Abandon()
	}
	if cust.meter != nil {
		cust.meter.Abandon()
	}
}

// logAbandoned records in the tolerance log which customers the reconciler still checks.
func (c *Company) logAbandoned() {
	for _, cust := range c.customers {
		c.tolerances.Use(cust.key())
		if cust.abandoned != nil {
			c.tolerances.Apply(cust.abandoned, cust.key())
		}
	}
}

// countAbandoned counts the customers, and those of them whose invoices the reconciler has not checked to the end.
func (c *Company) countAbandoned() {
	for _, cust := range c.customers {
		c.report.Count(tolerance.Customers)
		if cust.abandoned != nil {
			c.report.Count(tolerance.CustomersWith(cust.abandoned.Name))
		}
	}
}
