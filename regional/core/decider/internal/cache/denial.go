package cache

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
)

// denial is a copy of a bucket that denied a request, so that a client that asks again at once costs
// no script call.
//
// It has the bucket's level and its refill. As long as the bucket only serves requests, its level in
// the store is at most that of the copy. So if the copy has too few tokens for a cost, the store has
// too few, too. If the copy has enough, the store is asked. So a denial from a copy ends no later
// than the store's, and its Retry counts down.
//
// Other events can give the bucket more tokens than the copy has. If this agent causes the event, it
// drops the copy: it applies an assignment, adopts a configuration, renews a session, or gives tokens
// back. It does not see it if another agent does that, if a deadline passes, or if a share wakes. So a
// copy is used for denialLife at most. Then a key that is denied thousands of times costs ten script
// calls a second. denialLife is also well below the round trip that a larger lease takes.
type denial struct {
	at     time.Duration // before the store was asked
	cost   quota.Tokens
	bucket bucket.Balance
	budget *allowance.Outcome // in place of bucket, for the key of a budget
	checks []check            // oldest first
}

// denialLife is how long a copy of a bucket that denied is used.
const denialLife = 100 * time.Millisecond

// holds reports whether a denial may be used. d may be nil.
func (d *denial) holds(now time.Duration) bool { return d != nil && now-d.at < denialLife }

// keep keeps a copy of a bucket that denied. before is what c.invalidations was when the store was asked.
func (c *Cache) keep(k quota.Key, d *denial, before uint64) {
	if len(k) > MaxKey {
		return
	}
	s := &c.shards[hash(k)%shards]
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.invalidations.Load() == before && (len(s.entries) < maxDenials/shards || s.entries[k] != nil) {
		e := s.entryOf(k)
		d.checks = slices.Concat(e.denial.Load().recentChecks(d.at), d.checks)
		e.denial.Store(d)
	}
}

// deny answers a query if copies deny one of its asks.
func (q *Query) deny(verdicts []bucket.Verdict) (denied bool) {
	for i := range q.Asks {
		e := q.Handles[i].entry
		if e == nil {
			continue
		}
		if v := e.denial.Load().verdict(q.At, &q.Asks[i]); !v.Admitted {
			if !denied {
				clear(verdicts)
			}
			verdicts[i], denied = v, true
		}
	}
	return denied
}

// mayAdmit is the verdict of a copy that leaves the decision to the store.
var mayAdmit = bucket.Verdict{Admitted: true}

// verdict denies an ask if the store would certainly deny it. If it admits the ask, the store must be
// asked.
func (d *denial) verdict(now time.Duration, a *bucket.Ask) bucket.Verdict {
	if !d.holds(now) || now < d.at || d.budget != nil {
		return mayAdmit
	}
	// The denial must hold even if the store's clock is fast. But the wait must not be too short if it is not.
	elapsed := quota.MicrosOf(now - d.at)
	if d.after(elapsed+elapsed/ClockError+1, a).Admitted {
		return mayAdmit
	}
	return d.after(elapsed, a)
}

// after judges an ask by the copy, refilled for some time.
func (d *denial) after(elapsed quota.Micros, a *bucket.Ask) bucket.Verdict {
	b := d.bucket
	if b.Fresh > 0 {
		// A sliding window does not refill: the denied cost waits for its slots. For a smaller
		// cost, ask the store.
		if a.Cost < d.cost || elapsed >= b.Wait {
			return mayAdmit
		}
		b.Wait, b.Reset = b.Wait-elapsed, max(0, b.Reset-elapsed)
	}
	b.Level, b.Unspent = b.Capacity.Refill(b.Level, b.Unspent+elapsed)
	return bucket.Judge(a, b, false)
}
