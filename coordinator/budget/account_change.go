package budget

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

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

// Amendment changes records, all or none. It names each key once.
type Amendment struct {
	// At, Who and Reason are for the records' edits.
	At          quota.Micros
	Who, Reason string
	Changes     []Change
}

// Change changes the record of a key, and makes one if there is none. What is nil stays. What was used always does.
type Change struct {
	Key quota.Key
	// Version is the one that the record must have, 0 for none.
	Version *uint64
	// Limit is None, and Anchor 0, to go by the rule again.
	Limit  *quota.Tokens
	Anchor *rules.Date
	// TopUp is added to the balance, if there is an ID. Below 0 it takes as much as is left.
	ID    string
	TopUp quota.Tokens
	// Remove removes the record, with its balance.
	Remove bool

	// AnchorTime belongs to Anchor.
	AnchorTime rules.TimeOfDay
	// Renewal is an id. The running period is closed with the limit that it has had, once for each id.
	Renewal string
	// Chosen is as in Entry.
	Chosen quota.Tokens
	// Brought is added if the account has not had it yet.
	Brought Brought
	// Revises gives the record a new version in any case. It is for a change of the own rate, which the ledger keeps.
	Revises bool
}

// Brought is what a customer brings from another account or system. An account takes each of the two once.
type Brought struct {
	Balance quota.Tokens
	// Used counts against the limit. It is not charged, because it has been where it comes from.
	Used quota.Tokens
}

// The ids under which an account remembers what is no top-up. The ids of callers do not begin with a space.
const (
	BroughtBalance = " balance"
	BroughtUsed    = " used"
	renewalPrefix  = " renewal "
)

// topUps returns the last ones of the account, with or without a record.
func (c *Customer) topUps() []TopUp {
	if c.Record != nil {
		return c.Record.TopUps
	}
	return c.Former
}

// HasTopUps reports whether the account remembers one that has changed its balance.
func (c *Customer) HasTopUps() bool {
	used := digest(BroughtUsed)
	return slices.ContainsFunc(c.topUps(), func(t TopUp) bool { return t.Tokens != 0 && t.ID != used })
}

// TopUp returns the one with an id, if the account remembers it.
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

// renewalTerms returns TopUp.Terms for a renewal. Its anchor is the moment at which it is sent, and so does not count.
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

// check returns why a customer does not take the change.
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
	return fmt.Errorf("%w: it is %s, and may be from 0 to %d", ErrBalance, balance, quota.MaxWhole)
}
