package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// amend applies an amendment that Check has passed. No line becomes stale: with thousands of changes a second every
// batch would check its whole shard. The planner names the keys instead.
func (today) amend(b *Books, m *Amendment) {
	for i := range m.Changes {
		c := &m.Changes[i]
		a := b.open(c.Key)
		r := m.revise(c, a.of())
		if !r.differs && c.Chosen == 0 {
			continue
		}
		b.change(c.Key, a, func() {
			b.roll(c.Key, a)
			b.settle(a)
			if c.Remove {
				a.removeRecord()
			} else {
				b.setRecord(c, a, r)
			}
			b.count(a, b.limitFor(c.Key, a))
			b.roll(c.Key, a)
			if r.used > 0 {
				a.billUncounted()
				b.use(a, r.used)
			}
			b.notify(c.Key, a)
		})
	}
}

func (b *Books) setRecord(c *Change, a *account, r revision) {
	limit := a.plan()
	own := a.own()
	own.Record = r.record
	own.Former = nil
	own.Balance = r.balance
	if r.funding != 0 {
		own.Funding = r.funding
	}
	b.conduct.rememberTerms(b, c, own)
	if c.Renewal != "" {
		b.renew(c.Key, a, limit)
	}
	if c.Chosen > 0 {
		a.chosen = c.Chosen
	}
}

// rememberTerms notes what later entries need to know of a change that a customer's record has just got: what a
// take-back has not found, and the values of a renewal.
func (today) rememberTerms(b *Books, c *Change, own *Customer) {
	if t, had := own.TopUp(c.ID); had && t.Missing > 0 {
		own.Missing = withPending(own.Missing, Pending{Made: b.now, Tokens: t.Missing})
	}
	if c.Renewal == "" {
		return
	}
	id := digest(renewalPrefix + c.Renewal)
	all := own.Record.TopUps // which the change has made anew
	all[slices.IndexFunc(all, func(t TopUp) bool { return t.ID == id })].Terms = c.renewalTerms()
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
	c.Balance = 0
}

// revision is a customer after a change.
type revision struct {
	// record is a new one if differs is set. It is nil if it is removed.
	record  *Record
	differs bool
	balance quota.Tokens
	// used is to be added to what is used.
	used quota.Tokens
	// funding is the ID of a top-up that has added to the balance, or 0.
	funding uint64
}

// revise returns what a change makes of a customer.
func (m *Amendment) revise(c *Change, has *Customer) revision {
	if c.Remove {
		return revision{differs: true}
	}
	r := revision{record: &Record{Limit: None, TopUps: has.Former}, balance: has.Balance, differs: has.Record == nil}
	if has.Record != nil {
		*r.record = *has.Record
	}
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
