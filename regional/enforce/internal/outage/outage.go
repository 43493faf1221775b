// Package outage is the in-memory fallback for rate limits while the region's store is unavailable. Each key has one
// token bucket, with the region's standing share divided by its live agents. It is empty when the outage begins.
//
//	store answers ──Begin──► down ──End──► recovered: keys without a debt
//	                          │                use the store again
//	                          └─ Charge ─► debt ──BeginCharges, EndCharges──► charged
//
// A debt is what the agent has admitted from memory. Its key is decided here until the store is charged, because the
// store's bucket still holds those tokens. Other keys need no state: their level is the refill since the outage began.
//
// A bucket does not begin with a part of the level that the store reported last, because other
// agents may have spent that since. Say agent A has seen 100 tokens. Then agent B takes 50 and sees
// 50. Half of what each has seen is 75 together, but only 50 are left. Instead, a request that
// would be denied waits longer for a slow store.
//
// That is on_store_failure: local. bucket_begins_full.go has local_full, and bucket_bounded.go has bounded. After a
// long outage, catch_up.go keeps the store from handing out what other agents have not charged yet.
//
// All times are of the agent's monotonic clock, unless a comment says otherwise.
package outage

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/lease"
)

// Outage is one agent's fallback state: whether the store is down and since when, and the debts that this or earlier
// outages have left. One value serves for the agent's lifetime. It is safe for concurrent use.
type Outage struct {
	// Denials and Levels are filled while the store is healthy, and are not reset by Begin.
	Denials Denials
	Levels  Levels

	maxKeys int
	wake    time.Duration
	owes    func()

	// These are read without mu, so that a request pays no lock while the store answers.
	down   atomic.Bool                    // there is an outage
	owing  atomic.Bool                    // there are debts
	since  atomic.Int64                   // when the outage began; stored under mu
	ahead  atomic.Pointer[lease.Adoption] // of this outage, see SetAhead; stored under mu
	agents atomic.Int64                   // of this outage, see Agents; stored under mu

	answeredAt   atomic.Int64 // about when the store has last answered
	catchUpUntil atomic.Int64 // see IsCatchingUp
	doubtUntil   atomic.Int64 // see HasJustFailed

	mu         sync.Mutex
	debts      map[quota.Key]*debt
	repaid     map[quota.Key]*debt        // buckets of `local` without a debt, while the store catches up
	reserved   map[quota.Key]quota.Tokens // taken from buckets for store calls in flight, see Reserve
	spell      spell
	full       fullBuckets
	asleep     sleepingShares
	membership membership
}

// New returns the state of an agent whose store answers. At most maxKeys keys can have a debt. wake is quota.Timing.WakeAfter.
// owes is called after the first debt, and when an outage ends with debts. It must not block.
func New(maxKeys int, wake time.Duration, owes func()) *Outage {
	o := &Outage{maxKeys: maxKeys, wake: wake, owes: owes, debts: map[quota.Key]*debt{}, repaid: map[quota.Key]*debt{}}
	o.reserved = map[quota.Key]quota.Tokens{}
	o.full = fullBuckets{byKey: map[quota.Key]*fullBucket{}, owing: map[quota.Key]*fullBucket{}}
	return o
}

// Since returns when the present or the last outage began.
func (o *Outage) Since() time.Duration { return time.Duration(o.since.Load()) }

// Begin starts an outage, unless one is in progress. A store call made at now has failed after waited. The buckets fill
// only from now + waited, because until then the store may have given the refill to other requests. noneAsleep says
// that no standing share was lent out just before. Otherwise all count as lent until the coordinator says which are, or
// until WakeAfter has passed.
func (o *Outage) Begin(now, waited time.Duration, noneAsleep bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.doubtUntil.Store(int64(now + waited + doubtTime))
	if !o.down.Load() {
		o.since.Store(int64(now + waited))
		o.spell.begin(o.Since())
		clear(o.repaid)
		o.asleep = sleepingShares{earlier: o.asleep.lastList()}
		if !noneAsleep {
			o.asleep.awakeFrom = o.Since() + o.wake
		}
		o.membership = membership{joined: o.membership.joined}
		o.agents.Store(0)
		o.ahead.Store(nil) // the region may have adopted other rules since the last outage
		o.down.Store(true)
	}
}

// SetAhead keeps rules that are newer than the adopted ones, for this outage. They may change which shares are lent
// out, so all count as lent until the next SetAsleep.
func (o *Outage) SetAhead(a *lease.Adoption) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.down.Load() {
		o.ahead.Store(a)
		o.asleep.newRules = true
	}
}
