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
func (o *Outage) isLong(now time.Duration) bool {
	return now-time.Duration(o.answeredAt.Load()) > longOutage
}

// IsCatchingUp reports whether the store may lack the debts of a long outage. It takes no lock.
func (o *Outage) IsCatchingUp(now time.Duration) bool {
	return now < time.Duration(o.catchUpUntil.Load()) || o.Down() && o.isLong(now)
}

// Reserve takes an ask that its bucket admits from there, because the store is about to be asked for it. The policy is
// local or bounded.
func (b Buckets) Reserve(a BoundedAsk, policy rules.OnStoreFailure) {
	if policy == rules.OnStoreFailureBounded {
		b.lowerBounded(a)
		return
	}
	o := b.outage
	balance := b.balance(a.Ask)
	d := o.localBucket(a.Key)
	if d == nil && len(o.repaid) >= o.maxKeys {
		return
	}
	if d == nil {
		d = &debt{}
		o.repaid[a.Key] = d
	}
	v := bucket.Judge(b.perAgent(*a.Ask), balance, true)
	d.setLevel(b.Now, &v, balance.Capacity.Burst)
}

// Release undoes Reserve, after the store has not admitted the ask.
func (b Buckets) Release(a *bucket.Ask, policy rules.OnStoreFailure) {
	o := b.outage
	if f := o.full.byKey[a.Key]; f != nil && policy == rules.OnStoreFailureBounded {
		f.level += a.Cost
	}
	if d := o.localBucket(a.Key); d != nil && policy == rules.OnStoreFailureLocal {
		d.level += a.Cost
	}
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
