package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A standing share sleeps while its region has a smaller lease. Other regions may use it then. It
// wakes by itself when its region has stored no new answer for Timing.WakeAfter. So each answer
// says how long the shares of all other regions sleep for certain, and a region uses its leases no
// longer than that:
//
//	region A stores an answer ───────── Wake ─────────▶ its shares wake
//	          ▲
//	the leader has made it ─── Wake*(1-2*rho) ──▶ B may use them until here
//
// This is safe, because the leader counts from when it made the answer, and the region from when it
// stored the answer, which is later. The next request of the region says which answer it has
// stored.

// sleepClock follows how long the shares of all regions sleep, and keeps the ledger's time within that.
type sleepClock struct {
	timing      quota.Timing
	regions     regions
	asleepUntil quota.Micros // see trust; it never falls
	// readAt is when the clock was last read, and stood how long it has stood still in total.
	readAt, stood quota.Micros
}

// read is Term.Clock.
func (c *sleepClock) read(now quota.Micros, l *ledger.Ledger) quota.Micros {
	c.stood += max(0, now-max(c.readAt, c.trust(now, l)))
	c.readAt = max(c.readAt, now)
	return c.readAt - c.stood
}

// trust returns until when, on the leader's clock, all sleeping shares sleep for certain. This time
// does not advance while it is unknown for some region. It does not advance either while an account
// is overdrawn, because then another region may still use a share that has woken.
func (c *sleepClock) trust(now quota.Micros, l *ledger.Ledger) quota.Micros {
	if l.Overdrawn() > 0 {
		return c.asleepUntil
	}
	stored := now
	for _, lr := range l.Regions() {
		if lr.Session != nil {
			stored = min(stored, c.regions[lr.Name].answerStored)
		}
	}
	if stored > 0 {
		c.asleepUntil = max(c.asleepUntil, stored+quota.MicrosOf(c.timing.Sure(c.timing.WakeAfter)))
	}
	return c.asleepUntil
}

// ignoresRecall reports whether the region has not answered the recall of an overdrawn account for
// long. All regions wait for this answer, see trust.
func (r *region) ignoresRecall(now quota.Micros, l *ledger.Ledger) bool {
	if l.Overdrawn() == 0 {
		return false
	}
	for k, f := range r.flights {
		if f.first > 0 && now-f.first > recallAge {
			if a := l.Account(k); a != nil && a.Overdrawn() {
				return true
			}
		}
	}
	return false
}

// maxAsleep bounds the keys of one answer.
const maxAsleep = 20_000

// asleep answers an agent that does not reach its region's store and serves standing shares from
// memory. It lists the keys whose share the agent must not use: the share sleeps, or it has woken
// and other regions have not given it back yet.
func asleep(l *ledger.Ledger, lr *ledger.Region, req quota.SyncRequest) *quota.Asleep {
	type key struct {
		quota.Key
		quota.Epoch
	}
	var keys []key
	var after quota.Epoch
	a := &quota.Asleep{}
	if s := lr.Session; s != nil {
		a.Session, a.Epoch = s.ID, s.Epochs
		// Other rules have other shares. So a share can begin to sleep without an assignment.
		if req.Session == s.ID && req.Config == l.Current().Version {
			after = req.Epoch
		}
	}
	if s := lr.Session; s == nil && l.Overdrawn() == 0 || s != nil && after == s.Epochs {
		return a // nothing has changed for the region, and there may be many accounts
	}
	l.Accounts(func(acct *ledger.Account) bool {
		h, held := acct.Holding(lr.Name)
		if held && h.Epoch > after && h.Asleep(acct.Share(lr.Name)) || lr.Session == nil && acct.Overdrawn() {
			keys = append(keys, key{acct.Key, h.Epoch})
		}
		return true
	})
	slices.SortFunc(keys, func(a, b key) int { return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Key, b.Key)) })
	if a.More = len(keys) > maxAsleep && a.Session != 0; a.More {
		keys = keys[:maxAsleep]
		a.Epoch = keys[maxAsleep-1].Epoch
	}
	for _, k := range keys {
		a.Keys = append(a.Keys, k.Key)
	}
	return a
}
