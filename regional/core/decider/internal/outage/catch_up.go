package outage

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// When a store recovers, its buckets still hold the refill that the agents have admitted from memory. The first agent
// to find it could hand that out again, before the others have charged their debts. So after a long outage, each agent
// keeps to its in-memory bucket until they have had the time.
//
// Meanwhile a request that fits this bucket goes to the store as well. That leaves no new debt, so agents need not end
// their catch-up at the same moment.

const (
	// longOutage is how long the store must have been silent for a catch-up.
	longOutage = time.Second
	// catchUpTime is how long other agents may need to find the store again, and to charge it.
	catchUpTime = 1500 * time.Millisecond
)

// isLong reports whether the present outage is long. It counts from the store's last answer, because an idle agent
// notices a failure only at its next poll.
func (h *health) isLong(now time.Duration) bool {
	return now-time.Duration(h.answeredAt.Load()) > longOutage
}

// IsCatchingUp reports whether the store may lack the debts of a long outage. That holds from its first second until
// catchUpTime into Recovering, and never while the store is Healthy. It takes no lock.
func (h *health) IsCatchingUp(now time.Duration) bool {
	return now < time.Duration(h.catchUpUntil.Load()) || h.Down() && h.isLong(now)
}

// MayHoldSpentTokens reports whether the store's bucket of a key may still have tokens that some of the region's agents
// have admitted from memory. A request must then fit this agent's bucket too.
//
// Besides a catch-up, that holds for a debt which cannot be charged while its bucket refills. Say a Redis Cluster has
// lost one node. A shared limit on another node is then admitted from memory for the requests that also need the lost
// one, and the store would hand out the same refill to the others.
func (o *Outage) MayHoldSpentTokens(now time.Duration, k quota.Key, policy rules.OnStoreFailure, agents int64) bool {
	isCatchingUp := o.IsCatchingUp(now)
	othersMayOwe := isCatchingUp && agents > 1
	switch policy {
	case rules.OnStoreFailureLocal:
		return othersMayOwe // a key with a debt of this agent does not reach the store
	case rules.OnStoreFailureBounded:
		o.mu.Lock()
		defer o.mu.Unlock()
		refillsInMemory := o.spell.until == never && now >= o.refillOpensAt()
		return othersMayOwe || o.optimistic.owing[k] != nil && (isCatchingUp || refillsInMemory)
	default:
		return false
	}
}

// Reserve takes an ask that its bucket admits from there, because the store is about to be asked for it. The policy is
// local or bounded. Commit or Release must follow.
func (b Buckets) Reserve(a BoundedAsk, policy rules.OnStoreFailure) {
	if policy == rules.OnStoreFailureBounded {
		b.lowerBounded(a)
	} else {
		b.lowerLocal(a.Ask)
	}
	b.outage.reserved[a.Key] += a.Cost
}

// lowerLocal takes an ask from its bucket under on_store_failure: local, and owes nothing for it.
func (b Buckets) lowerLocal(a *bucket.Ask) {
	o := b.outage
	balance := b.balance(a)
	d := o.localBucket(a.Key)
	if d == nil && len(o.repaid) >= o.maxKeys {
		return
	}
	if d == nil {
		d = &debt{}
		o.repaid[a.Key] = d
	}
	v := bucket.Judge(b.perAgent(*a), balance, true)
	d.setLevel(b.Now, &v, balance.Capacity.Burst)
}

// Commit makes a reservation final, after the store has admitted the ask.
func (b Buckets) Commit(a *bucket.Ask) { b.outage.endReservation(a) }

// Release undoes Reserve, after the store has not admitted the ask.
func (b Buckets) Release(a *bucket.Ask, policy rules.OnStoreFailure) {
	o := b.outage
	o.endReservation(a)
	if f := o.optimistic.byKey[a.Key]; f != nil && policy == rules.OnStoreFailureBounded {
		f.level += a.Cost
	}
	if d := o.localBucket(a.Key); d != nil && policy == rules.OnStoreFailureLocal {
		d.level += a.Cost
	}
}

func (o *Outage) endReservation(a *bucket.Ask) {
	o.reserved[a.Key] -= a.Cost
	if o.reserved[a.Key] <= 0 {
		delete(o.reserved, a.Key)
	}
}

// leaveRoom caps the refill of a bucket, so that its reserved tokens still fit when they are released. Otherwise a
// bucket of 15 could refill the 5 that wait for a slow store, admit 15, and then admit those 5 as well.
func (o *Outage) leaveRoom(k quota.Key, balance *bucket.Balance) {
	balance.Level = min(balance.Level, max(0, balance.Capacity.Burst-o.reserved[k]))
}

// localBucket returns a key's bucket under on_store_failure: local, nil if it is unused.
func (o *Outage) localBucket(k quota.Key) *debt {
	if d := o.debts[k]; d != nil {
		return d
	}
	return o.repaid[k]
}

// keepRepaid keeps the level of a bucket whose debt has been charged, which would otherwise count as unused. The caller
// holds the lock.
func (o *Outage) keepRepaid(k quota.Key) {
	d := o.debts[k]
	o.repaid[k] = &debt{level: d.level, at: d.at}
}
