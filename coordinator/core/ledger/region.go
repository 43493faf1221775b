package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Region is a registered region.
type Region struct {
	Name string
	// Session is the live session, nil when there is none.
	Session *Session
	// First is the incarnation (the id of the data in its store) with which the region began. Buckets of a later one start
	// empty, because the store has lost what was spent. It is "" before the first session, and for a late region. New
	// rules can bring full buckets at any time: see startsFull.
	First string
	// Late says that others may have used the region's shares before it had any: the region joined
	// when there were rules already, or had adopted none when rules or weights changed. Its shares
	// begin without tokens.
	Late bool
	// Confirmed is the version of the configuration that the region has adopted. Offered, when larger, is the last one
	// that it may have adopted. Earlier are the offers between the two, because an offer does not wait until the one
	// before it is confirmed. A region on version 5 that was offered 6, 7 and 8 has Offered 8, and Earlier 6 and 7. It may
	// be using any of the four.
	Confirmed, Offered uint64
	Earlier            []uint64
	// Lingers says that the region was removed without force, from cluster version 5 on. It is forgotten only when it
	// has no session and no allowance, so all that it has spent is booked. It gets no new session.
	Lingers bool
	// WeightBeforeDrain is the weight that a drained region had, so that it can return with it. It is 0 for other regions.
	WeightBeforeDrain int64
}

// Regions returns the registered regions, sorted by name. Read only.
func (l *Ledger) Regions() []*Region { return l.regions }

// Region returns a registered region, nil when there is none. Read only.
func (l *Ledger) Region(name string) *Region {
	if i, ok := l.findRegion(name); ok {
		return l.regions[i]
	}
	return nil
}

// live returns the region and checks that session is its live one.
func (l *Ledger) live(region string, session quota.SessionID) (*Region, error) {
	r := l.Region(region)
	if r == nil {
		return nil, ErrUnknownRegion
	}
	if r.Session == nil || r.Session.ID != session {
		return nil, ErrSession
	}
	return r, nil
}

func (op AddRegion) apply(l *Ledger) error {
	if op.Region == "" || op.Weight < 0 || op.Weight > quota.MaxWeight {
		return ErrInvalid
	}
	cur := l.current()
	if i := slices.IndexFunc(cur.Shares, func(s quota.Share) bool { return s.Region == op.Region }); i >= 0 && cur.Shares[i].Weight == op.Weight {
		return nil
	}
	next := l.next(reweigh(op.Region, op.Weight))
	if err := l.leavesRoom(next); err != nil {
		return err
	}
	l.register(op.Region, cur.RulesVersion > 0)
	l.Region(op.Region).Lingers = false
	l.noteWeights(op.Region, weightOf(cur.Shares, op.Region), op.Weight)
	l.reconfigure(next)
	l.record(Edit{Origin: op.Origin})
	return nil
}

func (op DrainRegion) apply(l *Ledger) error {
	if l.Region(op.Region) == nil {
		return ErrUnknownRegion
	}
	weight := weightOf(l.current().Shares, op.Region)
	if weight == 0 {
		return nil
	}
	if err := l.edit(reweigh(op.Region, 0)); err != nil {
		return err
	}
	l.noteWeights(op.Region, weight, 0)
	l.record(Edit{Origin: op.Origin})
	return nil
}

// noteWeights keeps Region.WeightBeforeDrain when the weight of a region changes.
func (l *Ledger) noteWeights(region string, before, after int64) {
	r := l.Region(region)
	r.WeightBeforeDrain = 0
	if after == 0 && remembersDrainedWeights(l.Version()) {
		r.WeightBeforeDrain = before
	}
}

// apply takes a region out of the share table. If it has a session, it leaves: the leader does not renew
// the session any more, and the region is forgotten when the session ends, unless it Lingers.
func (op RemoveRegion) apply(l *Ledger) error {
	r := l.Region(op.Region)
	if r == nil {
		return nil
	}
	if err := l.Drained(r); err != nil && !op.Force && !r.Lingers {
		return err
	}
	if !l.Leaves(r) {
		r.Lingers = keepsRemovedRegions(l.Version())
		l.reconfigure(l.next(reweigh(r.Name, -1)))
		l.record(Edit{Origin: op.Origin})
	}
	if op.Force {
		r.Lingers = false
	}
	if r.Session == nil && !l.awaitsBooking(r) {
		l.forget(r)
	}
	return nil
}

// awaitsBooking reports whether a removed region has to stay, because it may have charges that are not booked.
func (l *Ledger) awaitsBooking(r *Region) bool { return r.Lingers && l.books.Holds(r.Name) }

// forgetBooked forgets the removed regions that have stayed only for their charges, if these are booked now.
func (l *Ledger) forgetBooked() {
	booked := func(r *Region) bool { return r.Lingers && r.Session == nil && !l.awaitsBooking(r) }
	for {
		i := slices.IndexFunc(l.regions, booked)
		if i < 0 {
			return
		}
		l.forget(l.regions[i])
		l.followStores()
		l.followBooks()
	}
}

// Drained returns nil if the region has no standing shares any more, so that it only has what ends with its
// session. Otherwise it returns an ErrNotDrained that says what is missing.
func (l *Ledger) Drained(r *Region) error {
	switch {
	case weightOf(l.current().Shares, r.Name) > 0:
		return fmt.Errorf("%w: region %s still holds its share of every limit", ErrNotDrained, r.Name)
	case l.books != nil && (r.Session == nil || r.Session.Silent) && l.books.Holds(r.Name):
		return fmt.Errorf("%w: region %s is not connected, and may have unreported budget usage", ErrNotDrained, r.Name)
	case !slices.ContainsFunc(append(r.Offers(), r.Confirmed), func(v uint64) bool {
		c := l.Config(v)
		return c != nil && weightOf(c.Shares, r.Name) > 0
	}):
		return nil
	case r.Session == nil:
		return fmt.Errorf("%w: region %s is not connected, so it cannot confirm that it has released its share of "+
			"every limit", ErrNotDrained, r.Name)
	}
	return fmt.Errorf("%w: an agent in region %s has not yet confirmed that the region has released its share of "+
		"every limit", ErrNotDrained, r.Name)
}

// Leaves reports whether the region was removed, and still has a session or Lingers.
func (l *Ledger) Leaves(r *Region) bool {
	return !slices.ContainsFunc(l.current().Shares, func(s quota.Share) bool { return s.Region == r.Name })
}

// forget deletes a region without a session, and what it has kept of fixed windows.
func (l *Ledger) forget(r *Region) {
	if byForce := !r.Lingers; byForce && billsReturningRegions(l.Version()) {
		l.books.AwaitReturn(r.Name)
	}
	l.accounts.endLeases(r.Name, "", true, l.now())
	l.regions = slices.DeleteFunc(l.regions, func(o *Region) bool { return o == r })
	l.collect()
	l.resplit(true)
}

// reweigh changes one weight in the share table; a negative weight takes the
// region out.
func reweigh(region string, weight int64) func(next *Config) {
	return func(next *Config) {
		next.Shares = slices.DeleteFunc(slices.Clone(next.Shares), func(s quota.Share) bool { return s.Region == region })
		if weight >= 0 {
			next.Shares = sortedShares(append(next.Shares, quota.Share{Region: region, Weight: weight}))
		}
	}
}

func sortedShares(s quota.Shares) quota.Shares {
	s = slices.Clone(s)
	slices.SortFunc(s, func(a, b quota.Share) int { return cmp.Compare(a.Region, b.Region) })
	return s
}

func weightOf(s quota.Shares, region string) int64 {
	for _, e := range s {
		if e.Region == region {
			return e.Weight
		}
	}
	return 0
}
