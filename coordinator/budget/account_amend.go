package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file applies a Change from a billing system to one account, in two steps. revise computes the new record and
// balance without modifying anything, so that the caller can skip a no-op and look up the limit for the new anchor
// (billing date). amend then stores the result.

// amend applies a change of the customer's record. r is the result of revise, and limit is the account's limit with the
// new anchor.
func (a *account) amend(t *accountContext, c *Change, r revision, limit *rules.Limit) []Event {
	events := a.advance(t)
	if c.Remove {
		a.removeRecord()
	} else {
		events = append(events, a.setRecord(t, c, r)...)
	}
	a.setLimit(t, limit)
	events = append(events, a.rollOver(t)...)
	if r.used > 0 {
		a.ensurePeriod()
		a.addUsage(t, r.used)
	}
	return append(events, a.checkThresholds(t)...)
}

func (a *account) setRecord(t *accountContext, c *Change, r revision) (events []Event) {
	limitBefore := a.included(a.chosen)
	customer := a.ensureCustomer()
	customer.Record = r.record
	customer.Former = nil
	customer.Balance = r.balance
	if r.funding != 0 {
		customer.Funding = r.funding
	}
	t.version.rememberTerms(t, c, customer)
	if c.Renewal != "" {
		events = a.renew(t, limitBefore)
	}
	if c.Chosen > 0 {
		a.setPlan(r.plan)
	}
	return events
}

// rememberTerms stores two details of a change that was just applied: the part of a negative top-up that the balance
// could not cover, which later refunds repay, and a digest of a renewal's limit, which detects its id being reused with
// another limit.
func (newestVersion) rememberTerms(t *accountContext, c *Change, customer *Customer) {
	if topUp, had := customer.TopUp(c.ID); had && topUp.Missing > 0 {
		customer.Missing = withPending(customer.Missing, Pending{Made: t.now, Tokens: topUp.Missing})
	}
	if c.Renewal == "" {
		return
	}
	id := digest(renewalPrefix + c.Renewal)
	all := customer.Record.TopUps // which the change has made anew
	all[slices.IndexFunc(all, func(topUp TopUp) bool { return topUp.ID == id })].Terms = c.renewalTerms()
}

// removeRecord removes a record with its balance. What the balance has paid stays charged.
func (a *account) removeRecord() {
	c := a.customer
	c.Former = c.Record.TopUps
	if !a.hasPeriod() && !a.inFixedWindows() {
		c.Paid = 0
	}
	c.Record = nil
	c.Missing = nil
	c.Payments = nil
	c.Balance = 0
}

// revision is the computed result of a Change, not yet stored in the account.
type revision struct {
	// record is a new copy if differs is set, and nil if the change removes the record.
	record  *Record
	differs bool
	balance quota.Tokens
	// used is imported usage, to be counted against the limit.
	used quota.Tokens
	// funding is the ID of a top-up that has added to the balance, or 0.
	funding uint64
	// plan is what Change.Chosen stands for. An edit may have been committed just before the change.
	plan planLimit
}

// revise computes the result of applying c to the customer has. A negative top-up does not overdraw: -500 against a
// balance of 200 leaves 0, and records 300 as missing.
func (m *Amendment) revise(c *Change, has *Customer) revision {
	if c.Remove {
		return revision{differs: true}
	}
	r := revision{record: &Record{Limit: None, TopUps: has.Former}, balance: has.Balance, differs: has.Record == nil}
	if has.Record != nil {
		*r.record = *has.Record
	}
	r.plan = planLimit{highest: c.Chosen}
	r.setTerms(c)
	edit := Edit{At: m.At, Who: m.Who, Reason: m.Reason, ID: c.ID, Renewal: c.Renewal}
	if c.ID != "" {
		missing := max(0, -c.TopUp-max(0, r.balance))
		r.fund(TopUp{ID: digest(c.ID), Tokens: c.TopUp, Missing: missing})
	}
	if c.Renewal != "" {
		r.remember(TopUp{ID: digest(renewalPrefix + c.Renewal)})
	}
	if _, had := has.TopUp(BroughtBalance); !had && c.Brought.Balance != 0 {
		edit.ID = "import"
		r.fund(TopUp{ID: digest(BroughtBalance), Tokens: c.Brought.Balance})
	}
	if _, had := has.TopUp(BroughtUsed); !had && c.Brought.Used != 0 {
		r.used = c.Brought.Used
		r.remember(TopUp{ID: digest(BroughtUsed), Tokens: c.Brought.Used})
	}
	if !r.differs {
		r.record = has.Record
		return r
	}
	edit.Limit = r.record.Limit
	edit.Anchor = r.record.Anchor
	edit.AnchorTime = r.record.AnchorTime
	edit.TopUp = r.balance - has.Balance
	r.record.Version++
	r.record.Edits = appendLast(r.record.Edits, edit, KeptEdits)
	return r
}

func (r *revision) setTerms(c *Change) {
	limit := r.record.Limit
	anchor := r.record.Anchored()
	if c.Limit != nil {
		r.record.Limit = *c.Limit
	}
	if c.Anchor != nil {
		r.record.Anchor = *c.Anchor
		r.record.AnchorTime = c.AnchorTime
	}
	if r.record.Limit != limit || r.record.Anchored() != anchor || c.Revises {
		r.differs = true
	}
}

func (r *revision) fund(t TopUp) {
	r.balance = add(r.balance, t.Tokens+t.Missing)
	r.record.Funded = r.balance
	if t.Tokens > 0 {
		r.funding = t.ID
	}
	r.remember(t)
}

func (r *revision) remember(t TopUp) {
	r.record.TopUps = appendLast(r.record.TopUps, t, KeptTopUps)
	r.differs = true
}
