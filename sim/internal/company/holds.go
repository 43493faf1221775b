package company

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
)

// The estimate of a reservation is a hold. It is owed by nobody, but counts for the overshoot
// bound. That bound covers the calls that settle in time, so any other estimate can be spent again once it is due.

// hold is the estimate of a reservation that has not been settled in time yet.
type hold struct {
	until quota.Micros
	// amount is the part of the estimate that no settlement has returned.
	amount quota.Tokens
}

// openHold notes the hold of an admitted reservation, if its budget has taken one.
func (s *sale) openHold(d *enforce.Decision) {
	isHeld := func(a enforce.Account) bool { return a.Until != 0 }
	if i := slices.IndexFunc(d.Charges.Accounts, isHeld); i >= 0 {
		s.hold = &hold{until: d.Charges.Accounts[i].Until, amount: quota.Whole(s.estimate)}
		s.customer.holds = append(s.customer.holds, s.hold)
	}
}

// returnUnused tells the reconciler what a settlement frees of an estimate.
func (s *sale) returnUnused(actual uint64, isNamed bool) {
	unused := quota.Whole(s.estimate - min(actual, s.estimate))
	s.customer.Refund(int64(unused), isNamed)
	if s.hold != nil {
		s.hold.amount -= unused
	}
}

// noteSettled closes the hold of a sale, if the region's store has got its cost in time.
func (c *Company) noteSettled(s *sale, d *enforce.Decision) {
	switch {
	case s.hold == nil:
	case d.Degraded || c.isDue(s.hold):
		c.report.Count("holds that are settled late")
	default:
		s.hold.amount = 0
	}
}

func (c *Company) isDue(h *hold) bool { return h.until <= max(c.clock.Wall(), c.books().Now()) }

// expireHolds lets a customer spend the holds again that are due.
func (c *Company) expireHolds(cust *customer) {
	for _, h := range cust.holds {
		if c.isDue(h) {
			cust.Refund(int64(h.amount), true)
			h.amount = 0
		}
	}
	cust.holds = slices.DeleteFunc(cust.holds, func(h *hold) bool { return h.amount == 0 })
}

// withRequestsOfHolds adds an entry without costs for each hold that names a plan. A store reports the plan and the
// time of a reservation in such an entry, but the copy that an agent sends after a loss has them in the hold itself.
func withRequestsOfHolds(entries []usage.Entry) []usage.Entry {
	all := slices.Clone(entries)
	for _, e := range entries {
		if e.IsHold() && e.NamesPlan() {
			all = append(all, usage.Entry{Key: e.Key, Chosen: e.Chosen, Plan: e.Plan, Made: e.Made, Latest: e.Latest})
		}
	}
	return all
}

// readHold adds a region's entry of holds and releases to steps.
func (c *Company) readHold(region string, e usage.Entry, steps map[string]*invoicecheck.Step) {
	owner := c.audit.owners[e.Key]
	s := steps[owner]
	h := invoicecheck.Hold{Net: int64(e.Net), Until: int64(e.Until), Region: region}
	if e.Until == usage.OldestHolds {
		h.Until = 0
	}
	if c.rules.stranded && e.Key != c.rules.account(owner) {
		s.HoldsApart = append(s.HoldsApart, h)
	} else {
		s.Holds = append(s.Holds, h)
	}
	cust := c.ownerOf(e.Key)
	if cust == nil {
		return
	}
	if !slices.Contains(cust.counts, e.Key) {
		c.audit.forwarded = append(c.audit.forwarded, cust)
	}
	if cause := c.strandedBy(cust, e.Key); cause != nil {
		c.tolerances.Apply(cause, cust.key())
		cust.Revoke(int64(e.Net))
	}
}

// readExpiry marks the steps of the customers whose overdue holds a command drops.
func (c *Company) readExpiry(p *budget.Command, steps map[string]*invoicecheck.Step) {
	for _, owner := range regulars {
		if p.Expire.Has(usage.ShardOf(c.rules.account(owner))) {
			c.report.Count("expiries of holds")
			steps[owner].Expires = true
			steps[owner].Awaited = p.Awaited
		}
	}
}

// mayBeStrict reports whether an expiry may treat an account as strict. One without a rule may get a strict one. And an
// expiry that was proposed before an edit finds the earlier rule, until the books have caught up with that edit.
func (c *Company) mayBeStrict(key quota.Key) bool {
	return !c.rules.localFirst || c.rules.stranded || c.books().Behind().Has(usage.ShardOf(key))
}

// Abandon has the first customer reserve some tokens in a region, by a client that crashes before it settles them.
func (c *Company) Abandon(r Region, estimate uint64) {
	c.serveCost(r, c.customers[0], estimate)
	c.crashes[r.Name()]++
}

// Held returns what the books hold of the customer of Abandon.
func (c *Company) Held() quota.Tokens { return c.books().Usage(c.rules.account(regulars[0])).Held }

// HoldsWait reports whether a hold must outlast its time while its region is silent.
func (c *Company) HoldsWait() bool { return !c.rules.localFirst }
