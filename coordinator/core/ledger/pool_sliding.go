package ledger

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// slidingPool is the pool of a sliding window. Instead of a level that grows (I3), this holds while the pool is not negative:
//
//	level + returns + what the regions have = limit
//
// In a sliding window a token is a slot. An admitted request uses its slot for a whole window W, and then
// the slot is free again. Nothing refills. A region gives back only slots that are free, and these are free
// in the pool at once. The pool can also get slots that may be in use, and these come back one window later:
//
//   - when a session ends, what the region had beyond its standing share;
//   - when a rule or a standing share becomes smaller;
//   - when an assignment has not arrived.
type slidingPool struct{}

// Return is a number of slots of a sliding window that come back to the pool at a ledger time. Until then they may be in use.
type Return struct {
	At     quota.Micros
	Tokens quota.Tokens
	// From is Session.Counters of the region that had these slots when its session ended. When the region is
	// back with these counters, it says how many are in use. It is "" if nobody can say that.
	From string
}

// longSliding is the length from which on a region need not wait for room for its new slots. It counts them as used for one window. Other
// regions can still use them for some seconds, until they have given them back. In an hour that is less than clocks may differ.
const longSliding = 3600 * quota.Second

// maxReturns bounds the memory of one account. If there are more, two of them come back together, at the
// later time.
const maxReturns = 8

// mayLast is how long a slot may be in use by the ledger's clock. The clock of its region may be slower, so
// that is W*(1+2*rho).
func mayLast(w quota.Micros) quota.Micros { return w + w/50 }

func (slidingPool) unseenPool() pool { return unseenWindows{} }
func (slidingPool) idSuffix(per quota.Micros) string {
	return fmt.Sprintf("#sliding+%d", per/quota.Second)
}
func (slidingPool) overflow(*Account, moment) quota.Tokens { return 0 }
func (slidingPool) sleeps() bool                           { return false }
func (slidingPool) overdrawn(*Account) bool                { return false }
func (slidingPool) inShare(*Account, string) quota.Tokens  { return 0 }

func (slidingPool) begin(a *Account) {
	if a.unseen == "" {
		a.fill()
		return
	}
	a.keepFor = mayLast(a.split.Limit.Window)
	a.beginWindow()
}

func (slidingPool) inherit(a, u *Account, now moment) {
	if !u.over(now.clock) {
		a.aftermath.keep(u.Most[0].Limit)
		a.change(moment{clock: u.at}, func() { a.level = u.Whole }) // the other slots return one window after the edit
	}
}

func (p slidingPool) level(a *Account, clock quota.Micros) quota.Tokens {
	then := *a
	p.advance(&then, moment{clock: clock})
	return then.level
}

func (p slidingPool) full(a *Account, clock quota.Micros) bool {
	return !a.aftermath.lasts(a.Capacity().Burst, clock-a.at, a.split.Limit.Window) && p.level(a, clock) >= a.room()
}

func (slidingPool) advance(a *Account, now moment) {
	for len(a.returns) > 0 && a.returns[0].At <= now.clock {
		a.level += a.returns[0].Tokens
		a.returns = a.returns[1:]
	}
	a.level, a.at = min(a.level, a.room()), now.clock
}

func (slidingPool) settle(a *Account) {
	a.balance("")
	a.boundDebt()
}

// check lets a lease grow by its credit only, because here
// capacity and tokens are the same. A lease does not change while its region may be adopting a different
// standing share: other regions may still use slots of the new share for one window, and only a region that
// has adopted the configuration takes account of that.
func (slidingPool) check(a *Account, r *Region, op Assign, growth quota.Tokens) error {
	switch {
	case growth > 0 && op.Credit != growth:
		return ErrCredit
	case !op.Release && a.Adopting(r):
		return ErrInFlight
	}
	return nil
}

// confirm frees the slots that are not in use. Slots that the region has lost with its last session, and still uses,
// are in its lease again.
func (slidingPool) confirm(a *Account, h *Holding, op Confirm, incarnation string) {
	f, before := *h.Flight, a.Reserved(h.Region).Burst
	free, lost := h.freeSlots(op.InUse), a.find(incarnation)
	if inUse := min(op.InUse, before+lost); inUse > f.Lease.Burst {
		f.Lease.Burst, f.Release = inUse, false
	}
	gives := a.land(h, f)
	a.level += min(free, max(gives, 0)) + lost + min(gives, 0)
}

// freeSlots returns how many slots the region gives back that are certainly free, when it confirms an
// assignment and inUse of its slots are in use. A standing share gives back none: it may have grown lately,
// by slots that other regions still use.
func (h *Holding) freeSlots(inUse quota.Tokens) quota.Tokens {
	if !h.Leased {
		return 0
	}
	return max(0, h.Lease.Burst-max(inUse, h.Flight.Lease.Burst-h.Flight.Credit))
}

func (slidingPool) endSession(a *Account, h *Holding, incarnation string, _ bool) {
	a.release(h.Region)
	a.balance(incarnation)
}

// adopt gives the pool the new slots of a raised limit at once. A lower limit takes only those that have no room any more.
func (p slidingPool) adopt(a *Account, e splitChange) {
	at, unused := a.at, len(a.held) == 0 && p.level(a, e.now.clock) >= a.room()
	a.change(e.now, func() {
		a.aftermath.noteFill(e)
		a.aftermath.keep(e.was.Limit.Burst + e.was.Excess) // with the slots of regions that are away
		a.level += a.aftermath.brings(e)
		a.setSplit(e.next)
	})
	if unused {
		a.at = at // nobody has used the window because of an edit
	}
}

func (slidingPool) needsRoom(a *Account, r *Region) bool {
	return a.split.Limit.Window < longSliding || a.split.counts.startsFull(r)
}

func (slidingPool) delaysOffer(a *Account, r *Region) bool {
	h := a.holding(r.Name)
	return h != nil && h.Flight != nil && !h.Flight.Release && a.NeedsOldShare(r)
}

// Adopting reports whether the region may be adopting a different standing share.
func (a *Account) Adopting(r *Region) bool {
	c, per := a.split.counts, a.split.Limit.Rate.Per
	return slices.ContainsFunc(r.Offers(), func(v uint64) bool { return c.share(v, r.Name, per) != c.share(r.Confirmed, r.Name, per) })
}

// NeedsOldShare reports whether the region's next lease would include slots of its standing share, and the newest
// configuration makes this share smaller. If the share has grown lately, other regions may still use these slots. A
// region with the smaller share would take them for free ones. So the configuration is not offered while such a lease is in flight.
func (a *Account) NeedsOldShare(r *Region) bool {
	if h := a.holding(r.Name); h != nil && h.Leased && h.Lease.Covers(a.Share(r.Name)) {
		return false // its log has these slots already
	}
	c := a.split.counts
	return c.share(c[len(c)-1].config.Version, r.Name, 0).Burst < c.share(r.Confirmed, r.Name, 0).Burst
}

// Returns are the slots that come back to the pool, sorted by time. Read only.
func (a *Account) Returns() []Return { return a.returns }

// balance restores "level + returns = burst of the pool" after the account has changed. New slots come back
// one window later. Missing slots are taken from the level first, and then from the earliest returns. from is that
// of new returns.
func (a *Account) balance(from string) {
	burst, coming := a.room(), a.returning()
	a.level = min(a.level, max(burst-coming, 0))
	missing := burst - a.level - coming
	if missing > 0 {
		a.addReturn(Return{a.at + mayLast(a.split.Limit.Window), missing, from})
	}
	for missing < 0 && a.returns[0].Tokens+missing <= 0 {
		missing += a.returns[0].Tokens
		a.returns = a.returns[1:]
	}
	if missing < 0 {
		a.returns = slices.Clone(a.returns)
		a.returns[0].Tokens += missing
	}
	if len(a.returns) == 0 {
		a.returns = nil
	}
}

// addReturn adds a return. It must not be earlier than the others.
func (a *Account) addReturn(r Return) {
	a.returns = append(slices.Clip(a.returns), r)
	if n := len(a.returns); n > 1 && a.returns[n-2].At == r.At && a.returns[n-2].From == r.From || n > maxReturns {
		a.merge()
	}
}

// returning is the sum of all returns.
func (a *Account) returning() (sum quota.Tokens) {
	for _, r := range a.returns {
		sum += r.Tokens
	}
	return sum
}

// merge joins the two returns that are closest to each other in time.
func (a *Account) merge() {
	at := 1
	for i := 2; i < len(a.returns); i++ {
		if a.returns[i].At-a.returns[i-1].At < a.returns[at].At-a.returns[at-1].At {
			at = i
		}
	}
	a.mergeInto(at)
}

// makeRoomForReturn joins two neighbours that have the same From, if the returns are about to be too many. Otherwise
// the payments of an outage would make merge forget which slots the failed region can find again.
//
// It delays the fewest slots for the shortest time. To join the closest ones would postpone the latest return with each
// payment, and nearly double the time for which a steady client's slots are in use.
func (a *Account) makeRoomForReturn() {
	if len(a.returns) < maxReturns-1 { // one more stays free for the end of a session
		return
	}
	delay := func(i int) float64 {
		early := a.returns[i-1]
		return float64(early.Tokens) * float64(a.returns[i].At-early.At)
	}
	at := 0
	for i := 1; i < len(a.returns); i++ {
		if a.returns[i].From == a.returns[i-1].From && (at == 0 || delay(i) < delay(at)) {
			at = i
		}
	}
	if at > 0 {
		a.mergeInto(at)
	}
}

// mergeInto adds the return before the one with this index to it.
func (a *Account) mergeInto(at int) {
	early := a.returns[at-1]
	a.returns = slices.Delete(slices.Clone(a.returns), at-1, at)
	late := &a.returns[at-1]
	if late.Tokens += early.Tokens; late.From != early.From {
		late.From = ""
	}
}

// Lost returns how many slots a region had when its last sessions ended, if it has not said since how many are in
// use.
func (a *Account) Lost(incarnation string) (sum quota.Tokens) {
	for _, r := range a.returns {
		if r.From == incarnation {
			sum += r.Tokens
		}
	}
	return sum
}

// find takes the lost slots of a region out of the returns, and returns their number.
func (a *Account) find(incarnation string) (lost quota.Tokens) {
	if lost = a.Lost(incarnation); lost > 0 {
		a.returns = slices.DeleteFunc(slices.Clone(a.returns), func(r Return) bool { return r.From == incarnation })
	}
	return lost
}
