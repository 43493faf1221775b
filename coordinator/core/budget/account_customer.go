package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Customer is the billing state of an account: its record, prepaid balance, closed periods and sent notifications. It
// is separate because most accounts need only a counter. Its record and slices are copy-on-write, so shallow copies are
// safe. Backups store it as JSON.
type Customer struct {
	// Record is nil unless somebody has set one.
	Record *Record `json:"record,omitempty"`
	// Balance is the prepaid credit, which pays for usage beyond the limit. Only a prepaid budget can take it below 0.
	Balance quota.Tokens `json:"balance,omitempty"`
	// Paid is what the balance has paid in the running period, and caps what refunds return to it. Under a token bucket or
	// sliding window, it resets when the limit covers a charge again.
	Paid quota.Tokens `json:"paid,omitempty"`
	// Waived is usage of the current fixed window that is invoiced but does not count against the limit: what a reset has
	// cleared, less refunds beyond the usage. Only older cluster versions raise it; newer ones have Period.Charged.
	Waived quota.Tokens `json:"waived,omitempty"`
	// NotifiedPercent is the highest threshold that was notified, in percent of the limit NotifiedLimit.
	NotifiedPercent uint32       `json:"told,omitempty"`
	NotifiedLimit   quota.Tokens `json:"told_of,omitempty"`
	// Closed are the retained periods, the oldest first (account_retention.go).
	Closed []Period `json:"closed,omitempty"`

	// Corrections are the refunds for closed periods that arrived in the running period, or in one of Closed.
	Corrections []Correction `json:"corrections,omitempty"`
	// Former keeps the TopUps of a removed record, so that a repeated one is still recognised. It is empty while there is
	// a record.
	Former []TopUp `json:"former_top_ups,omitempty"`
	// Funding is the ID of the last top-up that has added something.
	Funding uint64 `json:"funding,omitempty"`
	// Round counts how often thresholds were re-armed in the running period, and is part of their deduplication keys. It
	// is unrelated to a reporter's rounds.
	Round uint32 `json:"round,omitempty"`
	// Refused is the deduplication key of the last customer.refused event in the running period.
	Refused uint64 `json:"refused,omitempty"`
	// Waiting holds refunds whose charge is not booked yet. Unplaced is the sum of those that timed out in the running
	// period.
	Waiting  []Pending    `json:"waiting,omitempty"`
	Unplaced quota.Tokens `json:"unplaced,omitempty"`
	// Missing holds what negative top-ups could not take because the balance was too low (account_refund.go).
	Missing []Pending `json:"missing,omitempty"`
	// Payments holds what the balance of an account without periods has paid and not got back, by the time of the
	// requests (account_balance.go).
	Payments []Pending `json:"payments,omitempty"`
	// Late says which periods cover the late usage in the running and the closed periods, sorted (account_late.go).
	Late []LateUsage `json:"late,omitempty"`
	// Doubtful is the covered late usage that may have been served in the running period. A strict budget holds it.
	Doubtful quota.Tokens `json:"doubtful,omitempty"`
	// PlanImported says that the account's plan comes from an import, and that no request has named one since.
	PlanImported bool `json:"plan_imported,omitempty"`
}

// Record holds the settings that a billing system has made for a customer: a custom limit, and an anchor (billing
// date).
type Record struct {
	// Version begins with 1, and grows with each change.
	Version uint64 `json:"version"`
	// Limit replaces the rule's limit, unless it is None.
	Limit  quota.Tokens `json:"limit"`
	Anchor rules.Date   `json:"anchor,omitempty"`
	// AnchorTime is 0 if Anchor is.
	AnchorTime rules.TimeOfDay `json:"anchor_time,omitempty"`
	// Shared has the billing dates that the record holds for its customer. It is nil if both are its own anchor.
	Shared *SharedDates `json:"shared,omitempty"`
	// Funded is the balance after the last top-up.
	Funded quota.Tokens `json:"funded,omitempty"`
	// Edits and TopUps are the last ones, the oldest first.
	Edits  []Edit  `json:"edits,omitempty"`
	TopUps []TopUp `json:"top_ups,omitempty"`
}

// Edit is an entry of a record's audit trail, with the limit and anchor after the change. Only a top-up has an ID, and
// TopUp is its effect on the balance.
type Edit struct {
	At     quota.Micros `json:"at_us,omitempty"`
	Who    string       `json:"who,omitempty"`
	Reason string       `json:"reason,omitempty"`
	Limit  quota.Tokens `json:"limit"`
	Anchor rules.Date   `json:"anchor,omitempty"`
	ID     string       `json:"id,omitempty"`
	TopUp  quota.Tokens `json:"top_up,omitempty"`

	AnchorTime rules.TimeOfDay `json:"anchor_time,omitempty"`
	// Renewal is the id of a renewal.
	Renewal string `json:"renewal,omitempty"`
	// Plan is the name of the plan that the edit has set, if any.
	Plan string `json:"plan,omitempty"`
}

// TopUp is the digest of a top-up's id, and its amount. Renewals and imports are remembered in the same way.
type TopUp struct {
	ID     uint64       `json:"id,omitempty"`
	Tokens quota.Tokens `json:"tokens,omitempty"`
	// Missing is the part of a negative top-up that the balance could not cover.
	Missing quota.Tokens `json:"missing,omitempty"`
	// Terms is the digest of the values that a renewal had, 0 if they are not known.
	Terms uint64 `json:"terms,omitempty"`
}

// nobody is the Customer of the accounts that have none.
var nobody Customer

// customerOrZero returns the account's Customer, or an empty one that must not be changed.
func (a *account) customerOrZero() *Customer {
	if a.customer == nil {
		return &nobody
	}
	return a.customer
}

// ensureCustomer returns the account's Customer, and creates it if there is none.
func (a *account) ensureCustomer() *Customer {
	if a.customer == nil {
		a.customer = new(Customer)
	}
	return a.customer
}

// ownLimit returns the customer's custom limit, or None if there is none or it does not apply.
func (a *account) ownLimit() quota.Tokens {
	if r := a.customerOrZero().Record; r != nil && a.limit != nil && !a.limit.Prepaid() {
		return r.Limit
	}
	return usage.None
}

func (a *account) anchor() rules.Anchor { return a.anchorWith(a.customerOrZero().Record) }

// anchorWith returns the anchor that an account would have with a record, which may be nil.
func (a *account) anchorWith(r *Record) rules.Anchor {
	if a.inherited != nil {
		return *a.inherited
	}
	return anchorOf(r)
}

// anchorOf returns the anchor of a record, which may be nil.
func anchorOf(r *Record) rules.Anchor {
	if r == nil {
		return rules.Anchor{}
	}
	return r.Anchored()
}

// Anchored returns the record's anchor with its time of day.
func (r *Record) Anchored() rules.Anchor { return rules.Anchor{Date: r.Anchor, Time: r.AnchorTime} }

// matters reports whether the customer has billing state that must not be lost.
func (c *Customer) matters() bool {
	return c.Record != nil || len(c.Closed) > 0 || c.Waived != 0 || c.Paid != 0 || c.Balance != 0
}

// hasInvoice reports whether there is anything to export: a closed period with an amount, a correction or a waiting
// refund.
func (c *Customer) hasInvoice() bool {
	hasAmount := func(p Period) bool { return p.Charged != 0 || p.Unplaced != 0 }
	return len(c.Corrections)+len(c.Waiting) > 0 || slices.ContainsFunc(c.Closed, hasAmount)
}

// closedUntil returns the end of the last closed period, 0 if there is none.
func (c *Customer) closedUntil() quota.Micros {
	if len(c.Closed) == 0 {
		return 0
	}
	return c.Closed[len(c.Closed)-1].End
}

// keep stores the result of retained, drops what belongs to older periods, and resets the per-period sums.
func (c *Customer) keep(closed []Period) {
	c.Closed = closed
	if len(c.Corrections) > 0 {
		tooOld := func(x Correction) bool { return x.In < c.Closed[0].Start }
		c.Corrections = slices.DeleteFunc(slices.Clone(c.Corrections), tooOld)
	}
	c.Late = slices.DeleteFunc(slices.Clone(c.Late), func(u LateUsage) bool { return u.In < c.Closed[0].Start })
	c.Paid = 0
	c.Payments = nil
	c.Waived = 0
	c.Unplaced = 0
	c.Doubtful = 0
}

// forgetEvents lets the events of a period happen again in the next one.
func (c *Customer) forgetEvents() {
	c.NotifiedPercent = 0
	c.NotifiedLimit = 0
	c.Round = 0
	c.Refused = 0
}

// digest mixes the customer into the state hash h. Of a record's lists it needs only the lengths, since the version
// covers the rest.
func (c *Customer) digest(h uint64) uint64 {
	h = digest("", int64(h), int64(c.Balance), int64(c.Paid), int64(c.Waived),
		int64(c.NotifiedPercent), int64(c.NotifiedLimit))
	if r := c.Record; r != nil {
		h = digest("record", int64(h), int64(r.Version), int64(r.Limit), int64(r.Anchor), int64(r.Funded),
			int64(len(r.Edits)), int64(len(r.TopUps)))
		h = mixUnlessZero(h, int64(r.AnchorTime))
		if r.Shared != nil {
			h = digestOfAnchor(digestOfAnchor(h, r.Shared.Monthly), r.Shared.Longer)
		}
	}
	for _, p := range c.Closed {
		h = p.digest(h)
	}
	for _, x := range c.Corrections {
		h = digest("correction", int64(h), int64(x.Of.Start), int64(x.In), int64(x.Refunded), int64(x.ToBalance))
	}
	for _, list := range [][]Pending{c.Waiting, c.Missing} {
		for _, p := range list {
			h = digest("pending", int64(h), int64(p.Made), int64(p.Tokens), int64(p.Until))
		}
	}
	for _, p := range c.Payments {
		h = mix(mix(h, int64(p.Made)), int64(p.Tokens))
	}
	for _, u := range c.Late {
		h = mix(mix(mix(h, int64(u.In)), int64(u.Of)), int64(u.Tokens))
		if u.Limit != 0 {
			h = mix(h, int64(u.Limit))
		}
	}
	if c.Doubtful != 0 {
		h = digest("doubtful", int64(h), int64(c.Doubtful))
	}
	if c.PlanImported {
		h = digest("plan imported", int64(h))
	}
	h = mixUnlessZero(h, int64(c.Unplaced))
	return mixUnlessZero(h, int64(len(c.Former)), int64(c.Funding), int64(c.Round), int64(c.Refused))
}

// invalid reports whether a customer from a snapshot or backup is malformed.
func (c *Customer) invalid() bool {
	if c.Record != nil && c.Record.invalid() || slices.ContainsFunc(c.Late, LateUsage.invalid) {
		return true
	}
	if slices.ContainsFunc(slices.Concat(c.Waiting, c.Missing, c.Payments), Pending.invalid) {
		return true
	}
	if isNoSum(0, c.Paid, c.NotifiedLimit, c.Unplaced, c.Doubtful) || isNoSum(-maxSum, c.Balance) ||
		usage.IsOutside(-quota.MaxTokens, c.Waived) {
		return true
	}
	for _, x := range c.Corrections {
		if isNoSum(0, x.Refunded, x.ToBalance) {
			return true
		}
	}
	for _, p := range c.Closed {
		isOutOfRange := usage.IsOutside(0, p.Limit, p.Paid, p.Imported) || usage.IsOutside(-quota.MaxTokens, p.Charged)
		hasInvalidSum := isNoSum(0, p.Unplaced, p.Overdrawn, p.Included, p.Entitlement) || isNoSum(-maxSum, p.Balance)
		if p.Start >= p.End || isOutOfRange || hasInvalidSum || p.hasInvalidCarry() {
			return true
		}
	}
	return false
}

func (r *Record) invalid() bool {
	if isInvalidAnchor(r.Anchored()) || r.Shared.invalid() {
		return true
	}
	return r.Version == 0 || !validLimit(r.Limit) || isNoSum(-maxSum, r.Funded)
}

// Bytes returns about how large the customer is in a snapshot or a backup. It is 0 for nil.
func (c *Customer) Bytes() (n int) {
	const numbers = 100
	if c == nil {
		return 0
	}
	if r := c.Record; r != nil {
		n = numbers + numbers/2*len(r.TopUps)
		for _, e := range r.Edits {
			n += numbers + len(e.Who) + len(e.Reason) + len(e.ID) + len(e.Plan)
		}
	}
	for _, p := range c.Closed {
		n += len(p.ClosedAs) + len(p.LimitName) + len(p.Plan) + len(p.OveragePlan)
	}
	n += numbers * len(c.Late)
	n += numbers / 2 * len(c.Payments)
	return n + numbers*(1+len(c.Closed)+len(c.Corrections)) + numbers/2*(len(c.Former)+len(c.Waiting)+len(c.Missing))
}

func (c *Customer) clone() *Customer {
	if c == nil {
		return nil
	}
	copied := *c
	return &copied
}

// appendLast appends v to a copy of list, and keeps the last n elements.
func appendLast[T any](list []T, v T, n int) []T {
	return slices.Concat(list[max(0, len(list)+1-n):], []T{v})
}
