// Package outage is the in-memory fallback for rate limits while the region's store is unavailable. Agents cannot
// coordinate then, so each has a bucket for each key, with its part of the region's standing share: of 90 a second,
// each of 3 agents gets 30. What a bucket admits is a debt, which is charged to the store when it recovers.
//
// Begin and End move the agent between the three states of its store: healthy, down and recovering (health.go).
//
// An agent cannot know what the store's bucket holds, because other agents may have spent it since its last answer. The
// policies of on_store_failure differ in what they assume:
//
//   - bounded, the default, starts with the agent's part, or with less if the store has last reported less (levels.go).
//     That initial burst is all that it can add to the limit, however often the store fails. A bucket refills only in a
//     long outage, and starts afresh only when the store has repaid its debt (bucket_bounded.go, probe.go).
//   - local_full starts full too, but is renewed by time alone, and needs no word from the coordinator. It prefers
//     availability to a bound (bucket_local_full.go).
//   - local starts empty, so it never exceeds the limit, and denies the first requests of an outage. A key with a debt
//     is decided here until the store is charged (bucket_local.go). Windows under bounded use these buckets, too.
//
// The first two share their type of bucket (bucket_optimistic.go). A request that a bounded bucket denies can still be
// admitted by a remote charge, or as an unpaid hit: package decider decides that. After a long outage, catch_up.go
// keeps the store from handing out what other agents have not charged yet.
//
// All times are of the agent's monotonic clock, unless a comment says otherwise.
package outage

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/lease"
)

// Outage is one agent's fallback: the State of its store, and the debts that this or earlier outages have left. One
// value serves for the agent's lifetime. It is safe for concurrent use.
type Outage struct {
	health

	// Denials and Levels are filled while the store is healthy, and are not reset by Begin.
	Denials Denials
	Levels  Levels

	maxKeys    int
	wake       time.Duration
	chargeSoon func()

	// These are read without mu, so that a request pays no lock while the store answers.
	hasDebts atomic.Bool                    // there are debts
	ahead    atomic.Pointer[lease.Adoption] // of this outage, see SetAhead; stored under mu
	agents   atomic.Int64                   // of this outage, see Agents; stored under mu

	mu         sync.Mutex
	debts      map[quota.Key]*debt        // buckets of `local` with a debt
	repaid     map[quota.Key]*debt        // buckets of `local` without a debt, while the store catches up
	reserved   map[quota.Key]quota.Tokens // taken from buckets for store calls in flight, see Reserve
	spell      spell
	optimistic optimisticBuckets
	asleep     sleepingShares
	membership membership
	idle       idleStore
}

// New returns the state of an agent whose store answers. At most maxKeys keys can have a debt. wake is
// quota.Timing.WakeAfter. chargeSoon is called after the first debt, and when an outage ends with debts. It must not
// block.
func New(maxKeys int, wake time.Duration, chargeSoon func()) *Outage {
	return &Outage{
		maxKeys:    maxKeys,
		wake:       wake,
		chargeSoon: chargeSoon,
		debts:      map[quota.Key]*debt{},
		repaid:     map[quota.Key]*debt{},
		reserved:   map[quota.Key]quota.Tokens{},
		optimistic: optimisticBuckets{
			byKey: map[quota.Key]*optimisticBucket{},
			owing: map[quota.Key]*optimisticBucket{},
		},
	}
}

// Buckets gives access to the agent's in-memory buckets at one instant. It is valid only inside the callback of Step.
type Buckets struct {
	Now    quota.Micros
	outage *Outage
	agents quota.Tokens // that divide the standing share
}

// Step calls f with all buckets locked, so that f can check several and then charge all or none, as the store does. If
// now is before the start of the outage, that start is used instead.
func (o *Outage) Step(now time.Duration, agents int64, f func(Buckets)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f(Buckets{Now: quota.MicrosOf(max(now, o.Since())), outage: o, agents: quota.Tokens(agents)})
}

// Begin starts an outage, unless one is in progress. A store call made at now has failed after waited. The buckets fill
// only from now + waited, because until then the store may have given the refill to other requests. noneAsleep says
// that no standing share was lent out just before. Otherwise all count as lent until the coordinator says which are, or
// until WakeAfter has passed.
func (o *Outage) Begin(now, waited time.Duration, noneAsleep bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.becomeDown(now+waited, func() {
		o.spell.begin(o.Since())
		clear(o.repaid)
		o.asleep = sleepingShares{earlier: o.asleep.lastList()}
		if !noneAsleep {
			o.asleep.awakeFrom = o.Since() + o.wake
		}
		o.membership = membership{joined: o.membership.joined}
		o.idle = idleStore{failedAt: o.Since()}
		o.agents.Store(0)
		o.ahead.Store(nil) // the region may have adopted other rules since the last outage
	})
}

// End records that the store has answered. If that ends an outage with debts, it asks for them to be charged.
func (o *Outage) End(now time.Duration) {
	if o.becomeRecovering(now) && o.HasDebts() {
		o.chargeSoon()
	}
}

// SetAhead keeps rules that are newer than the adopted ones, for this outage. They may change which shares are lent
// out, so all count as lent until the next SetAsleep.
func (o *Outage) SetAhead(a *lease.Adoption) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.Down() {
		o.ahead.Store(a)
		o.asleep.newRules = true
	}
}

// Ahead returns the newer rules that the coordinator has sent during an outage, or nil. They apply only while Down.
func (o *Outage) Ahead() *lease.Adoption { return o.ahead.Load() }
