package ledger

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// fixedPool is the pool of one fixed window. It never refills: its level starts as Memory.Whole, and changes only by
// credits, by tokens that regions return, and by what an edit changes of Whole. So all regions together never get more
// than the highest limit of the window. Of 100 a minute with standing shares of 90, the pool has 10 for that minute.
//
// A limit with fixed windows has a key, and so an account, for each window (rules.Window). All tokens
// exist when the window begins, in the pool and in the standing shares. Only a raised limit adds more.
//
// So the pool of a window that is over may never be full again. When may its account be forgotten? The
// clocks of the agents decide which window it is, and the ledger has no such clock. But when an account
// changes, some agent is in its window. When the length of the window has passed since then, this agent
// has left the window. After a margin all others have left it too, if their clocks differ by less than
// the margin. An agent whose clock is further behind would get the same window again.
type fixedPool struct{}

const (
	// The margin is as long as the window, within these bounds.
	minMargin = 600 * quota.Second
	maxMargin = 3600 * quota.Second
)

// windowSpan returns how long after the last use of a window its account must be kept, because some agent may still be
// in it. For a window of a minute, that is about 11 minutes.
func windowSpan(length quota.Micros) quota.Micros {
	// Two clocks differ by 1 % at most; twice that is for certain.
	return length + length/50 + min(max(length, minMargin), maxMargin)
}

// beginsAfter returns how long it takes at most until every agent is in a window that began after now, allowing for
// clock skew and drift. per is the nominal period of the limit. For a minute, it returns about 3 minutes.
func beginsAfter(per quota.Micros) quota.Micros {
	const skew, day = 60 * quota.Second, 86400 * quota.Second
	if per >= day {
		per += per/24 + 26*3600*quota.Second // a month of 31 days, in which clocks are put back
	}
	return per + per/50 + 2*skew
}

func (fixedPool) unseenPool() pool                                    { return unseenWindows{} }
func (fixedPool) idSuffix(per quota.Micros) string                    { return fmt.Sprintf("#fixed+%d", per/quota.Second) }
func (fixedPool) level(a *Account, _ quota.Micros) quota.Tokens       { return a.inPool() }
func (fixedPool) full(a *Account, _ quota.Micros) bool                { return a.level >= a.Whole }
func (fixedPool) sleeps() bool                                        { return true }
func (fixedPool) overdrawn(*Account) bool                             { return false }
func (fixedPool) check(*Account, *Region, Assign, quota.Tokens) error { return nil }
func (fixedPool) delaysOffer(*Account, *Region) bool                  { return false }
func (fixedPool) advance(a *Account, now moment)                      { a.at = now.clock }
func (fixedPool) settle(*Account)                                     {}

// needsRoom is false for the window of a key, because a share that grows in a window gets no tokens.
func (fixedPool) needsRoom(a *Account, _ *Region) bool { return a.unseen != "" }

// overflow needs no state: nothing refills, so the level can simply be above the burst.
func (fixedPool) overflow(a *Account, _ moment) quota.Tokens { return max(0, a.level-a.room()) }

func (fixedPool) begin(a *Account) {
	if w := rules.WindowOf(a.Key); a.unseen == "" {
		a.keepFor, a.Window = windowSpan(w.Length()), w.Start
	} else {
		a.keepFor = beginsAfter(a.Capacity().Rate.Per)
	}
	a.beginWindow()
}

func (fixedPool) inherit(a, u *Account, now moment) {
	if !u.over(now.clock) {
		a.Most = u.Most
		a.add(u.Most[len(u.Most)-1])
	}
	if u.Window == a.Window { // another one may have begun after the shares had grown
		a.Least = min(a.Least, u.Least)
	}
	a.Whole = a.whole()
	a.level = a.Whole
}

// inShare returns the tokens that came with a region's standing share in this window. A share that grows within a
// window gets none: if all shares have doubled, one of 60 still has only 30.
func (fixedPool) inShare(a *Account, region string) quota.Tokens {
	share, sum := a.Share(region).Burst, a.split.Sum.Burst
	if a.Least >= sum {
		return share
	}
	return min(share, quota.Whole(uint64((share.Part(a.Least, sum) + quota.Token - 1).Floor())))
}

// confirm gives the pool all tokens that the region returns. It can have more than its lease, because of refunds.
func (fixedPool) confirm(a *Account, h *Holding, op Confirm, _ string) {
	f := *h.Flight
	gives := a.land(h, f)
	a.level += op.Surrendered + min(gives, 0)
	if f.Release {
		a.recountShares()
	}
}

// endSession lets the region keep what it has, and go on with it in its next session. Nothing refills, so others
// gain nothing if a lease ends.
func (fixedPool) endSession(a *Account, h *Holding, _ string, leaves bool) {
	if leaves {
		a.release(h.Region)
		a.recountShares()
	} else {
		*h = Holding{Region: h.Region, Leased: true, Lease: a.Reserved(h.Region), Began: h.Began}
	}
}

// adopt leaves a.at as it is. An edit is no use of the window, so it must not delay the account's expiry.
func (fixedPool) adopt(a *Account, e splitChange) {
	a.adoptWindow(e, a.inShares())
}
