package budget

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	// MaxRecords bounds the records of a cluster.
	MaxRecords = 1 << 20
	// KeptEdits is how many of its edits a record keeps.
	KeptEdits = 10
	// KeptTopUps is how many ids of top-ups a record keeps.
	KeptTopUps = 1000
)

// Amendment is an atomic update of customers' records. Each key may occur only once.
type Amendment struct {
	// At, Who and Reason go into each record's audit trail, Record.Edits.
	At          quota.Micros
	Who, Reason string
	Changes     []Change
}

// Change updates the record of a key, creating it if necessary. A nil field leaves that setting unchanged.
type Change struct {
	Key quota.Key
	// Version makes the change conditional (compare-and-swap): the record must have this version. 0 means that it must not
	// exist.
	Version *uint64
	// Limit is the custom limit, and Anchor the billing date. None and 0, respectively, restore the rule's.
	Limit  *quota.Tokens
	Anchor *rules.Date
	// TopUp is added to the balance once for each ID. A negative one takes at most what the balance has.
	ID    string
	TopUp quota.Tokens
	// Remove removes the record, with its balance.
	Remove bool

	// AnchorTime is the time of day of Anchor.
	AnchorTime rules.TimeOfDay
	// Renewal is the idempotency id of a renewal, which closes the running period now, with its old limit, and starts a
	// new one.
	Renewal string
	// Chosen and Plan are as in Entry. They set the customer's plan, unless both are 0.
	Chosen quota.Tokens
	Plan   rules.PlanID
	// Brought is imported, unless the account has had such an import already.
	Brought Brought
	// Revises forces a new version of the record. It is set when only the customer's rate limit changes, which the ledger
	// stores.
	Revises bool
	// ImportsPlan says that the plan comes from an import, whose file may be stale. It then replaces only a plan that is
	// assumed, or that an earlier import has set.
	ImportsPlan bool
	// OwnAnchor confines Anchor and Renewal to this account. Without it, those of a monthly or yearly budget are the
	// customer's (amend_dates.go).
	OwnAnchor bool
	// MovesLonger lets the customer's new Anchor also move their used periods of several months.
	MovesLonger bool
}

// Brought is credit and usage imported from another account or system. An account accepts each of the two once.
type Brought struct {
	Balance quota.Tokens
	// Used counts against the limit, but is not invoiced, because its source has billed it.
	Used quota.Tokens
}

// Imports and renewals are deduplicated in the list of top-ups, under these reserved ids. Callers' ids never begin with
// a space.
const (
	BroughtBalance = " balance"
	BroughtUsed    = " used"
	renewalPrefix  = " renewal "
)

// topUps returns the recent top-ups, which outlive the removal of the record.
func (c *Customer) topUps() []TopUp {
	if c.Record != nil {
		return c.Record.TopUps
	}
	return c.Former
}

// HasTopUps reports whether the account remembers a top-up or import of credit.
func (c *Customer) HasTopUps() bool {
	used := digest(BroughtUsed)
	return slices.ContainsFunc(c.topUps(), func(t TopUp) bool { return t.Tokens != 0 && t.ID != used })
}

// TopUp returns the top-up with the given id, if the account remembers it.
func (c *Customer) TopUp(id string) (t TopUp, had bool) {
	all := c.topUps()
	want := digest(id)
	if i := slices.IndexFunc(all, func(t TopUp) bool { return t.ID == want }); i >= 0 {
		return all[i], true
	}
	return t, false
}

// Why the books refuse an amendment. Nothing is changed.
var (
	ErrRecordVersion = errors.New("the record has another version")
	ErrNoRecord      = errors.New("the customer has no record")
	ErrRecords       = errors.New("too many records")
	// ErrRepeated means that the account has had this top-up or renewal,
	// and ErrOtherTopUp that it has had its id with another amount.
	ErrRepeated   = errors.New("the top-up is counted already")
	ErrOtherTopUp = errors.New("the id belongs to another top-up")
	// ErrOtherRenewal means that the account has had the id of a renewal with another limit.
	ErrOtherRenewal = errors.New("the id belongs to another renewal, with another limit; nothing has changed")
	ErrBalance      = errors.New("the balance would be out of range")
)

// renewalTerms returns TopUp.Terms for a renewal. It leaves out the anchor, which is the time of sending and so differs
// in a retry.
func (c *Change) renewalTerms() uint64 {
	if c.Limit == nil {
		return digest("no limit") | 1
	}
	return digest("limit", int64(*c.Limit)) | 1
}

// NamesPlan reports whether the change sets the customer's plan.
func (c *Change) NamesPlan() bool { return c.entry().NamesPlan() }

// entry returns an entry with the plan of a change.
func (c *Change) entry() usage.Entry { return usage.Entry{Key: c.Key, Chosen: c.Chosen, Plan: c.Plan} }

func validLimit(n quota.Tokens) bool {
	return n == usage.None || 0 <= n && n <= usage.MaxLimit && n == usage.RoundDown(n)
}

// needsInvoices reports whether a change has a field that only quota.InvoiceVersion and later ones know.
func (c *Change) needsInvoices() bool {
	return c.AnchorTime != 0 || c.Renewal != "" || c.NamesPlan() || c.Brought != Brought{} || c.Revises
}

func (c *Change) invalid() bool {
	hasDate := c.Anchor != nil && *c.Anchor != 0
	switch {
	case c.Key == "", c.Plan > rules.MaxPlanID:
		return true
	case usage.IsOutside(0, c.Chosen, c.Brought.Used), usage.IsOutside(-quota.MaxTokens, c.Brought.Balance, c.TopUp):
		return true
	case c.Limit != nil && !validLimit(*c.Limit):
		return true
	case hasDate && !c.Anchor.Valid():
		return true
	case !c.AnchorTime.Valid(), c.AnchorTime != 0 && !hasDate:
		return true
	case c.Remove && c.needsInvoices(), c.ImportsPlan && !c.NamesPlan(), c.OwnAnchor && c.Anchor == nil:
		return true
	case c.MovesLonger && !c.setsCustomerDate():
		return true
	}
	return (c.ID == "") != (c.TopUp == 0) // a top-up has both
}

// check returns an error if the change conflicts with the customer's current state, has.
func (newestVersion) check(c *Change, has *Customer) error {
	var version uint64
	if has.Record != nil {
		version = has.Record.Version
	}
	earlier, repeated := has.TopUp(c.ID)
	renewal, renewed := has.TopUp(renewalPrefix + c.Renewal)
	switch {
	case renewed && renewal.Terms != 0 && renewal.Terms != c.renewalTerms():
		return ErrOtherRenewal
	case repeated && earlier.Tokens == c.TopUp, renewed:
		return ErrRepeated
	case repeated:
		return fmt.Errorf("%w, of %s", ErrOtherTopUp, earlier.Tokens)
	case c.Version != nil && *c.Version != version:
		return fmt.Errorf("%w: it is %d, not %d", ErrRecordVersion, version, *c.Version)
	case c.Remove && has.Record == nil:
		return ErrNoRecord
	case c.TopUp > 0 && has.Balance+c.TopUp > quota.MaxTokens: // refunds can take a balance beyond it
		return outOfRange(has.Balance)
	}
	return nil
}

func outOfRange(balance quota.Tokens) error {
	return fmt.Errorf("%w: it is %s, but must be from 0 to %d; %s", ErrBalance, balance, quota.MaxWhole,
		quota.LargerUnits)
}

// A Change is applied to an account in two steps. revise computes the new record and balance without modifying
// anything, so that the caller can skip a no-op and look up the limit for the new anchor (billing date). amend then
// stores the result.

// amend applies a change of the customer's record. r is the result of revise, and limit is the account's limit with the
// new anchor.
func (a *account) amend(t *accountContext, c *Change, r revision, limit *rules.Limit) []Event {
	events := a.advance(t)
	if c.Remove {
		a.noteReplacedLimit(t, usage.None)
		a.removeRecord()
	} else {
		a.noteReplacedLimit(t, r.record.Limit)
		events = append(events, a.setRecord(t, c, r)...)
	}
	a.setLimit(t, limit)
	events = append(events, a.rollOver(t)...)
	if r.used > 0 {
		a.ensurePeriod(t)
		a.addUsage(t, r.used)
		a.take(r.used)
		t.version.noteImported(a, r.used)
	}
	a.restate()
	return append(events, a.checkThresholds(t)...)
}

// noteImported adds imported usage to the running period, if the account has periods.
func (newestVersion) noteImported(a *account, used quota.Tokens) {
	if a.hasPeriod() {
		a.period.Imported = usage.Add(a.period.Imported, used)
	}
}

func (a *account) setRecord(t *accountContext, c *Change, r revision) (events []Event) {
	limitBefore := a.included(a.chosen)
	customer := a.ensureCustomer()
	customBefore := usage.None
	if customer.Record != nil {
		customBefore = customer.Record.Limit
	}
	customer.Record = r.record
	customer.Former = nil
	customer.Balance = r.balance
	if r.funding != 0 {
		customer.Funding = r.funding
	}
	t.version.rememberTerms(t, c, customer)
	if c.Renewal != "" {
		closing := *r.record // the new custom limit is for the next period
		closing.Limit = customBefore
		customer.Record = &closing
		events = a.renew(t, limitBefore)
		customer.Record = r.record
	}
	if c.NamesPlan() {
		t.version.storePlan(t, a, c, r.plan)
	}
	return events
}

// storePlan gives an account with a record the plan of a change (account_plan_change.go).
func (newestVersion) storePlan(t *accountContext, a *account, c *Change, p usage.PlanLimit) {
	if !a.takesPlanOf(c) {
		return
	}
	t.version.dateLargestPlan(a)
	if !c.ImportsPlan {
		a.noteCommand(t, c.Plan)
	}
	a.setPlan(p)
	a.chosenAt = t.now
	a.customer.PlanImported = c.ImportsPlan
	a.refreshPlans(t)
	if !c.ImportsPlan {
		t.version.notePlan(t, a, usage.Entry{Chosen: c.Chosen, Plan: c.Plan, Latest: t.now}, 0)
	}
}

// rememberTerms stores two details of a change that was just applied: the part of a negative top-up that the balance
// could not cover, which later refunds repay, and a digest of a renewal's limit, which detects its id being reused with
// another limit.
func (newestVersion) rememberTerms(t *accountContext, c *Change, customer *Customer) {
	if topUp, had := customer.TopUp(c.ID); had && topUp.Missing > 0 {
		customer.Missing = t.version.sumRange().withPending(customer.Missing, Pending{Made: t.now, Tokens: topUp.Missing})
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
	plan usage.PlanLimit
}

// revise computes the result of applying c to the customer has. A negative top-up does not overdraw: -500 against a
// balance of 200 leaves 0, and records 300 as missing.
func (m *Amendment) revise(c *Change, has *Customer, plan planEntry, sums sumRange) revision {
	if c.Remove {
		return revision{differs: true}
	}
	r := revision{record: &Record{Limit: usage.None, TopUps: has.Former}, balance: has.Balance, differs: has.Record == nil}
	if has.Record != nil {
		*r.record = *has.Record
	}
	r.plan = c.entry().PlanLimit()
	r.setTerms(c)
	r.differs = r.differs || plan.isNews
	edit := Edit{At: m.At, Who: m.Who, Reason: m.Reason, ID: c.ID, Renewal: c.Renewal, Plan: plan.name}
	if c.ID != "" {
		missing := max(0, -c.TopUp-max(0, r.balance))
		r.fund(TopUp{ID: digest(c.ID), Tokens: c.TopUp, Missing: missing}, sums)
	}
	if c.Renewal != "" {
		r.remember(TopUp{ID: digest(renewalPrefix + c.Renewal)})
	}
	if _, had := has.TopUp(BroughtBalance); !had && c.Brought.Balance != 0 {
		edit.ID = "import"
		r.fund(TopUp{ID: digest(BroughtBalance), Tokens: c.Brought.Balance}, sums)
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

func (r *revision) fund(t TopUp, sums sumRange) {
	r.balance = sums.add(r.balance, t.Tokens+t.Missing)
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
