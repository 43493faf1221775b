package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// An account is one customer's usage and money under one budget. The files account*.go implement it, and know nothing
// of shards, regions or the Raft log. Five operations change it. Each takes an accountContext (the time), and returns
// the webhook events that it causes:
//
//	advance  closes the periods that have ended, and frees what has refilled   (below)
//	charge   bills a cost: first to the limit, then to the balance             (account_charge.go)
//	hold     counts the estimate of a running call, or releases it             (account_hold.go)
//	refund   takes a cost back, from the period that was charged with it       (account_refund.go)
//	amend    changes the customer's record: own limit, anchor, top-up, renewal (account_change.go)
//
// Three amounts are easy to confuse. A customer with a limit of 1,000 and a top-up of 500 who spends 1,200 has used
// 1,000, the balance has paid 200, and the period has charged 1,200. A reset (forgive) clears only the first, and
// re-arms the threshold events. The period's statement says what to invoice of its charges (account_statement.go).

// account is the booked usage of one key, summed over all regions.
type account struct {
	place
	// sum is the digest with which it counts in the state hash.
	sum uint64
	// limit is the budget that applies to the key, or nil if no rule matches it any more ("uncounted"). The usage stays
	// while it is nil, and a rule that is put back refills it for the time since at. Reported charges are still booked,
	// and the period still ends.
	limit  *rules.Limit
	chosen quota.Tokens // as in Entry; unless it is 0, it takes the place of the limit's number
	planID rules.PlanID // as Entry.Plan; with one, a chosen of 0 is the limit too
	// lowestPlan is planLimit.lowest, where chosen is planLimit.highest.
	lowestPlan quota.Tokens
	// chosenAt is the time of the request or the amendment that set chosen. Older requests cannot change the plan.
	chosenAt quota.Micros
	used     quota.Tokens // counts against the limit at the time at; never below 0
	at       quota.Micros // when used was last brought up to date
	slots    []Slot       // of a sliding window, the oldest first; their sum is used
	// customer holds the billing state, and is nil for most accounts. What its balance pays is not included in used.
	customer *Customer
	// inherited is the billing date of the account's customer, which takes the place of its record's. It is nil if there
	// is none, or the record holds it or has another (billing_date.go). What it points to never changes.
	inherited *rules.Anchor
	// period is the running billing period.
	period Running
	// statement is what the statement of that period is computed from.
	statement Statement
	// holds are the estimates of running calls, sorted by their expiry. They outlast periods.
	holds []Hold
	// timeline records when charges and refunds were made, oldest first, so that a refund cannot cancel a later charge.
	timeline []Stretch
	// edition is below Books.edition until the last edit of the rules has been applied to the account (catch_up.go).
	edition uint64
	// changedAt is when a command last changed the account's hint, and tells the planner what to resend (changes.go).
	// Snapshots lack it, so a restored account assumes the time of the snapshot.
	changedAt quota.Micros
	// isTouched is true while the account is in changeFeed.touched.
	isTouched bool
	// sums follows from the cluster version: see account_sums.go.
	sums sumRange
}

// advance brings an account to the present. Charges, refunds and amendments begin with it.
func (a *account) advance(t *accountContext) []Event {
	events := a.rollOver(t)
	a.refill(t)
	return events
}

// startAt sets the time of an account that was opened before the books had a clock.
func (a *account) startAt(t *accountContext, first quota.Micros) {
	a.at = first
	a.slots = nil
	a.setLimit(t, a.limit)
}

// forgive resets the usage that counts against the limit to 0. The period keeps its charges, so the invoice is
// unchanged.
func (newestVersion) forgive(t *accountContext, a *account) []Event {
	events := a.rollOver(t)
	a.keepIncluded(t)
	a.statement.Taken = 0
	a.used = 0
	a.slots = nil
	a.at = t.now
	if a.customer != nil {
		a.customer.setNotified(0)
		a.customer.Doubtful = 0
	}
	return events
}

// dropHistory drops the periods of an account without a record. The balance and the ids of top-ups stay.
func (a *account) dropHistory(t *accountContext) []Event {
	bought := Customer{Balance: a.customerOrZero().Balance, Former: a.customerOrZero().Former}
	a.customer = nil
	a.period = Running{}
	a.statement.endPeriod()
	a.holds = nil
	a.timeline = nil
	if bought.Balance != 0 || len(bought.Former) > 0 {
		a.customer = &bought
	}
	return a.rollOver(t)
}

// switchLimit replaces the limit with one that renews differently, such as a monthly window with a token bucket. l is
// nil if the rule was removed.
func (a *account) switchLimit(t *accountContext, l *rules.Limit) (events []Event) {
	if a.hasPeriod() && a.limit != nil {
		a.period.Limit = a.capacity().Burst
		a.period.Period = t.version.withLimitName(a, a.period.Period)
	}
	a.setLimit(t, l)
	t.version.leaveCalendar(t, a)
	if l != nil && !l.InFixedWindows() && !l.Prepaid() && a.period.IsZero() { // it would never end
		a.period = Running{}
		a.statement.endPeriod()
		a.timeline = nil
	}
	if l != nil && !a.hasPeriod() {
		events = t.version.closeIdle(t, a)
	}
	return append(events, a.rollOver(t)...)
}

// leaveCalendar marks the running period of an account that has become a token bucket or a sliding window. That period
// still ends when it was going to, but only for the invoice. It has no statement, because its limit refills meanwhile.
// The late usage that it holds becomes usage, which the new algorithm frees like any other.
func (newestVersion) leaveCalendar(t *accountContext, a *account) {
	if !a.hasPeriod() || a.limit == nil || a.inFixedWindows() || a.isPrepaid() {
		return
	}
	a.period.Calendar = formerCalendar
	a.period.HasStatement = false
	a.statement.endPeriod()
	if a.customer != nil && a.customer.Doubtful != 0 {
		a.addUsage(t, a.doubtfulAt(t))
		a.customer.Doubtful = 0
	}
}

// endFreesUsage reports whether the usage resets when the running period ends. The other algorithms free it by
// themselves, so an account without a rule goes by the last one that it had.
func (newestVersion) endFreesUsage(a *account) bool {
	if a.limit == nil {
		return a.period.Calendar != formerCalendar
	}
	return a.limit.InFixedWindows()
}

// keepIDs is how long an otherwise empty account is kept to recognise a repeated top-up by its id.
const keepIDs = 400 * 24 * 3600 * quota.Second

// matters reports whether an account has billing state that deleting it would lose. It ignores used and the ids of
// top-ups.
func (a *account) matters() bool {
	refusedInPeriod := a.period.End != 0 && a.customerOrZero().Refused != 0
	hasUsage := a.period.Charged != 0 || len(a.holds) > 0
	return hasUsage || refusedInPeriod || a.unplacedAt(never) > 0 || a.customerOrZero().matters()
}

// isSpare reports whether an account may be deleted: it has no state worth keeping, or the retention time has passed.
func (a *account) isSpare(t *accountContext) bool {
	c := a.customerOrZero()
	age := t.now - a.at
	switch {
	case len(c.Former) > 0 && age < keepIDs, len(c.Waiting) > 0 && age < t.version.refundWait():
		return false
	case a.limit != nil:
		return a.usedAt(t) == 0 && !a.matters()
	case c.Record != nil || c.Balance != 0:
		return false
	case a.period.Charged != 0: // its period is yet to be invoiced, also if no calendar ends it
		return false
	}
	return !a.matters() || age >= KeepUninvoiced
}

// isBlank reports whether an account is equivalent to a new one.
func (a *account) isBlank() bool {
	return a.used == 0 && !a.matters() && len(a.customerOrZero().Former)+len(a.customerOrZero().Waiting) == 0
}

func (a *account) digest(k quota.Key) uint64 {
	h := digest(k, int64(a.chosen), int64(a.used), int64(a.at))
	for _, s := range a.slots {
		h = mix(mix(h, int64(s.At)), int64(s.Tokens))
	}
	for _, s := range a.timeline {
		h = digest("made", int64(h), int64(s.From), int64(s.To), int64(s.Net))
	}
	h = mixUnlessZero(h, int64(a.chosenAt))
	if a.lowestPlan != 0 {
		h = digest("lowest", int64(h), int64(a.lowestPlan))
	}
	if a.planID != 0 {
		h = digest("plan", int64(h), int64(a.planID))
	}
	for _, x := range a.holds {
		h = x.digest(h)
	}
	h = a.statement.digest(h)
	if a.customer != nil {
		h = a.customer.digest(h)
	}
	if a.inherited != nil {
		h = digestOfAnchor(h, *a.inherited)
	}
	if a.hasPeriod() {
		h = mix(a.period.digest(h), int64(a.period.Calendar))
	}
	return h
}

// place says where the books keep a key (books_rows.go). Its row is 0 if it has no account. A copy is valid until the
// key gets or loses its account.
type place struct {
	key   quota.Key
	row   uint32
	shard uint8
}

// never is later than any time.
const never = quota.Micros(1<<63 - 1)

// accountContext is the read-only input that every account operation needs: the replicated clock, the calendars and the
// cluster version. Books embeds it. Passing it instead of the books keeps accounts independent of shards and regions.
type accountContext struct {
	now       quota.Micros // Unix time; it never goes back
	calendars calendars
	// ahead is how far now is ahead of the clocks that date entries. It is 0 between commands.
	ahead quota.Micros

	edited quota.Micros // when the rules last changed
	lost   gap          // the time whose usage the last restore has lost
	// earlierGaps are the gaps of earlier restores, oldest first. The slice is immutable.
	earlierGaps []rules.Window

	version accountBehaviour
	// relatives are the books.
	relatives relatives
}

// relatives answers what an account needs to know of other accounts and rules. It modifies nothing.
type relatives interface {
	// hasSeveralPlans reports whether the account's limit depends on which plan the customer has.
	hasSeveralPlans(a *account) bool
	// planOf returns one of the plans of the account's counter.
	planOf(a *account, id rules.PlanID) (p Plan, ok bool)
	// finalMeterOf is for version14.withoutEstimates.
	finalMeterOf(a *account) *account
	// hasBilledBudget reports whether the account's budget is one that somebody invoices: see rules.Budget.IsBilled.
	hasBilledBudget(a *account) bool
	// reportedUntil is for version16.refundCutoff. It returns the start of the oldest absence whose usage may be
	// unreported at some time, or else that time.
	reportedUntil(at quota.Micros) quota.Micros
}

// accountBehaviour holds the account operations that differ between cluster versions, because old log entries must
// replay with their old meaning. To follow a call, read the method of newestVersion, which is declared next to its
// caller.
type accountBehaviour interface {
	notePayment(a *account, e usage.Entry, paid quota.Tokens)
	needsPeriod(a *account) bool
	beginTimeline(a *account, charged quota.Tokens)
	evictFromTimeline(a *account, oldest Period)
	endOfLatePeriods(a *account, lastRequest quota.Micros) quota.Micros
	startOfUnusedPeriod(t *accountContext, a *account, end quota.Micros) quota.Micros
	movePeriod(t *accountContext, a *account, w rules.Window)
	needsMonth(a *account) bool
	keepsIdlePeriod(a *account) bool
	overdrawnAtEnd(a *account) quota.Tokens
	closeIdle(t *accountContext, a *account) []Event
	forgive(t *accountContext, a *account) []Event
	check(c *Change, has *Customer) error
	rememberTerms(t *accountContext, c *Change, customer *Customer)
	followsThresholds(a *account) bool
	inUnit(a *account, name uint64) uint64
	assumesPlan(t *accountContext, a *account) bool
	isCustomer(a *account) bool
	storePlan(t *accountContext, a *account, c *Change, p usage.PlanLimit)
	noteImported(a *account, used quota.Tokens)
	addToPeriod(p *Period, net, paid quota.Tokens)
	awaitsInvoice(t *accountContext, a *account, p Period, now quota.Micros) bool
	announcesEnd(t *accountContext, a *account) bool
	withClosingBalance(a *account, p Period) Period
	withLimitName(a *account, p Period) Period
	coversLateUsage(a *account) bool
	isSparedForfeits(a *account) bool
	reachesRunningPeriod(t *accountContext, a *account, e usage.Entry) bool
	placeOrAwait(t *accountContext, a *account, refund Pending)
	refundWait() quota.Micros
	refundCutoff(t *accountContext, a *account, at quota.Micros) quota.Micros
	protectIncluded(t *accountContext, a *account, merged quota.Tokens)
	placeMergedRefunds(t *accountContext, a *account)
	leaveCalendar(t *accountContext, a *account)
	endFreesUsage(a *account) bool
	keepsStatements() bool
	notePlan(t *accountContext, a *account, e usage.Entry, used quota.Tokens)
	notePlanChange(a *account, next rules.PlanID, at quota.Micros)
	planEntryOf(t *accountContext, a *account, c *Change) planEntry
	outlastsPlan(a *account, e usage.Entry) bool
	hasJustBegun(t *accountContext, a *account) bool
	precedesFirstDate(a *account) bool
	endsAsMeter(a *account) bool
	dateLargestPlan(a *account)
	hasLargerUnnamedPlan(a *account, known *Plan) bool
	tellsHoldsApart() bool
	sumRange() sumRange
	withoutEstimates(t *accountContext, a *account, used quota.Tokens) quota.Tokens
}

// newestVersion is the behaviour of a cluster that is fully upgraded.
type newestVersion struct{}

// gap is the time between a backup and its restore, whose usage is lost. End is 0 until a region has reported after the
// restore.
type gap rules.Window

func (g gap) isOpen() bool { return g.Start != 0 && g.End == 0 }

// touches reports whether a period overlaps the gap.
func (g gap) touches(w rules.Window) bool {
	endsBefore := w.End != 0 && w.End <= g.Start
	beginsAfter := g.End != 0 && w.Start >= g.End
	return g.Start != 0 && !endsBefore && !beginsAfter
}

// hasLost reports whether some restore has lost a part of a period.
func (t *accountContext) hasLost(w rules.Window) bool {
	return t.lost.touches(w) || slices.ContainsFunc(t.earlierGaps, func(g rules.Window) bool { return gap(g).touches(w) })
}

func (a *account) plan() usage.PlanLimit {
	return usage.PlanLimit{ID: a.planID, Highest: a.chosen, Lowest: a.lowestPlan}
}

// hasPlan reports whether a request or an amendment has named the account's plan.
func (a *account) hasPlan() bool { return a.chosen > 0 || a.planID != 0 }

func (a *account) setPlan(p usage.PlanLimit) {
	a.planID = p.ID
	a.chosen = p.Highest
	a.lowestPlan = p.Lowest
}

// safePlan returns the plan limit that the customer has at least.
func (a *account) safePlan() quota.Tokens { return cmp.Or(a.lowestPlan, a.chosen) }

// grantableAt returns what the regions' allowances may add up to. It is leftAt, unless the plan is in doubt.
func (a *account) grantableAt(t *accountContext) quota.Tokens {
	used, balance := a.withHolds(t, a.safePlan())
	return leftOf(a.capacityUnder(a.safePlan()).Burst, used, balance)
}

// followPlan gives the account's plan the limit that it has after an edit. A token bucket refills at the old rate until
// now. Call rollOver first.
func (a *account) followPlan(t *accountContext, p usage.PlanLimit) {
	if p.Highest != a.chosen && !a.inFixedWindows() {
		a.refill(t)
	}
	a.setPlan(p)
	a.refreshPlans(t)
}
