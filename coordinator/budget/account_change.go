package budget

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file defines and validates the changes that a billing system can make to a customer's record. Top-ups and
// renewals carry an idempotency id, so that a retried call counts once. account_amend.go applies them.

const (
	// MaxRecords bounds the records of a cluster.
	MaxRecords = 1 << 20
	// MaxLimit is the largest limit of a record, as of a rule.
	MaxLimit = math.MaxUint32 * quota.Token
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
	// Chosen sets the limit of the customer's plan, unless it is 0.
	Chosen quota.Tokens
	// Brought is imported, unless the account has had such an import already.
	Brought Brought
	// Revises forces a new version of the record. It is set when only the customer's rate limit changes, which the ledger
	// stores.
	Revises bool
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

func validLimit(n quota.Tokens) bool { return n == None || 0 <= n && n <= MaxLimit && n == whole(n) }

// needsInvoices reports whether a change has a field that only quota.InvoiceVersion and later ones know.
func (c *Change) needsInvoices() bool {
	return c.AnchorTime != 0 || c.Renewal != "" || c.Chosen != 0 || c.Brought != Brought{} || c.Revises
}

func (c *Change) invalid() bool {
	hasDate := c.Anchor != nil && *c.Anchor != 0
	switch {
	case c.Key == "":
		return true
	case outside(0, c.Chosen, c.Brought.Used), outside(-quota.MaxTokens, c.Brought.Balance, c.TopUp):
		return true
	case c.Limit != nil && !validLimit(*c.Limit):
		return true
	case hasDate && !c.Anchor.Valid():
		return true
	case !c.AnchorTime.Valid(), c.AnchorTime != 0 && !hasDate:
		return true
	case c.Remove && c.needsInvoices():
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
	case has.Balance+c.TopUp > quota.MaxTokens:
		return outOfRange(has.Balance)
	}
	return nil
}

func outOfRange(balance quota.Tokens) error {
	return fmt.Errorf("%w: it is %s, but must be from 0 to %d", ErrBalance, balance, quota.MaxWhole)
}
