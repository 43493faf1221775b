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
	// KeptEdits is how many of its edits a record keeps, and KeptTopUps how many ids.
	KeptEdits, KeptTopUps = 10, 1000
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
	// TopUp is added to the balance, if there is an ID. It can be below 0.
	ID    string
	TopUp quota.Tokens
	// Remove removes the record, with its balance.
	Remove bool
}

// Why the books refuse an amendment. Nothing is changed.
var (
	ErrRecordVersion = errors.New("the record has another version")
	ErrNoRecord      = errors.New("the customer has no record")
	ErrRecords       = errors.New("too many records")
	// ErrRepeated means that the record has had this top-up, and ErrOtherTopUp that it has had its id with another amount.
	ErrRepeated   = errors.New("the top-up is counted already")
	ErrOtherTopUp = errors.New("the id belongs to another top-up")
	ErrBalance    = errors.New("the balance would be out of range")
)

func validLimit(n quota.Tokens) bool { return n == None || 0 <= n && n <= MaxLimit && n == whole(n) }

func (c *Change) invalid() bool {
	return c.Key == "" || c.Limit != nil && !validLimit(*c.Limit) || c.Anchor != nil && *c.Anchor != 0 && !c.Anchor.Valid() ||
		c.TopUp < -quota.MaxTokens || c.TopUp > quota.MaxTokens || (c.ID == "") != (c.TopUp == 0)
}

// Check returns why the books would refuse changes now.
func (b *Books) Check(changes []Change) error {
	records, seen := b.records, make(keys, len(changes))
	for i := range changes {
		c := &changes[i]
		if _, twice := seen[c.Key]; twice || c.invalid() {
			return ErrPosting
		}
		seen.add(c.Key)
		has := &nobody
		if a := b.account(c.Key); a != nil {
			has = a.of()
		}
		if err := c.check(has); err != nil {
			return err
		}
		if has.Record == nil {
			records++
		}
	}
	if records > MaxRecords && records > b.records {
		return fmt.Errorf("%w: the cluster has %d, and may have %d", ErrRecords, b.records, MaxRecords)
	}
	return nil
}

func (c *Change) check(has *Customer) error {
	var r Record
	if has.Record != nil {
		r = *has.Record
	}
	id := digest(c.ID)
	switch i := slices.IndexFunc(r.TopUps, func(t TopUp) bool { return t.ID == id }); {
	case i >= 0 && r.TopUps[i].Tokens == c.TopUp:
		return ErrRepeated
	case i >= 0:
		return fmt.Errorf("%w, of %s", ErrOtherTopUp, r.TopUps[i].Tokens)
	case c.Version != nil && *c.Version != r.Version:
		return fmt.Errorf("%w: it is %d, not %d", ErrRecordVersion, r.Version, *c.Version)
	case c.Remove && has.Record == nil:
		return ErrNoRecord
	case c.TopUp < 0 && has.Balance+c.TopUp < 0, has.Balance+c.TopUp > quota.MaxTokens:
		return fmt.Errorf("%w: it is %s, and may be from 0 to %d", ErrBalance, has.Balance, quota.MaxWhole)
	}
	return nil
}

// amend applies an amendment that Check has passed. No page becomes stale: with thousands of changes a second every batch would check
// its whole shard. The planner names the keys instead.
func (b *Books) amend(m *Amendment) {
	for i := range m.Changes {
		c := &m.Changes[i]
		a := b.open(c.Key)
		was, next := a.of().Record, m.record(c, a.of())
		if next == was {
			continue
		}
		b.change(c.Key, a, func() {
			b.settle(a)
			own := a.own()
			if own.Record, own.Balance = next, own.Balance+c.TopUp; next == nil {
				own.Balance, own.Paid = 0, a.paidInWindow()
			}
			b.count(a, b.limitFor(c.Key, a))
			b.notify(c.Key, a)
		})
		if was == nil {
			b.records++
		} else if next == nil {
			b.records--
		}
	}
}

// record returns a customer's record after a change: the same one if nothing differs, and nil if it is removed.
func (m *Amendment) record(c *Change, has *Customer) *Record {
	if c.Remove {
		return nil
	}
	r := Record{Limit: None}
	if has.Record != nil {
		r = *has.Record
	}
	if c.Limit != nil {
		r.Limit = *c.Limit
	}
	if c.Anchor != nil {
		r.Anchor = *c.Anchor
	}
	if c.ID != "" {
		r.Funded, r.TopUps = has.Balance+c.TopUp, appendLast(r.TopUps, TopUp{digest(c.ID), c.TopUp}, KeptTopUps)
	} else if was := has.Record; was != nil && was.Limit == r.Limit && was.Anchor == r.Anchor {
		return was
	}
	r.Version++
	r.Edits = appendLast(r.Edits, Edit{m.At, m.Who, m.Reason, r.Limit, r.Anchor, c.ID, c.TopUp}, KeptEdits)
	return &r
}

// Records returns the number of records.
func (b *Books) Records() int { return b.records }
