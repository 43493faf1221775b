package outage

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
)

// This file has what on_store_failure: bounded and local_full have in common. Their buckets are optimistic: they start
// with tokens, although the store's bucket may be empty. Requests return to the store as soon as it recovers, even
// before it is charged with what was admitted here.

// policy says how an optimistic bucket regains tokens. It is bounded or localFull. The caller holds the lock.
type policy interface {
	// refillTime returns for how long a bucket has refilled since its last use.
	refillTime(o *Outage, k quota.Key, f *optimisticBucket, now quota.Micros) quota.Micros
	// noteUse is called after each charge and refund.
	noteUse(all *optimisticBuckets, f *optimisticBucket)
}

// optimisticBucket is the in-memory bucket of one key, with the usage that is still to be charged to the store.
type optimisticBucket struct {
	// policy is that of its last charge. If an edit changes the policy of a key, the key keeps its level and its debt.
	policy policy
	key    quota.Key
	slot   int // in evictable, under localFull

	part  quota.Capacity
	level quota.Tokens // at the time at
	at    quota.Micros
	log   bucket.Log // of a sliding window, in place of level
	// largest is the largest part that it has had. A part shrinks while the region has an extra agent.
	largest quota.Capacity
	// keepUntil is when it has refilled completely, so that localFull may evict it.
	keepUntil quota.Micros
	// probeAt is when bounded next reads the store's bucket.
	probeAt quota.Micros

	// owed is what the store is not charged yet, since owedSince. sent is the part that is on its way there.
	owed, sent quota.Tokens
	owedSince  quota.Micros
	config     uint64 // as in a debt
	// surplus is how many more tokens this bucket may have than the store's would, at the time at. It starts at one
	// burst, because this bucket starts full, while the store's may have been empty.
	surplus quota.Tokens
}

// optimisticBuckets holds the buckets of all keys with bounded or local_full. Each policy has room for maxKeys.
type optimisticBuckets struct {
	byKey     map[quota.Key]*optimisticBucket
	owing     map[quota.Key]*optimisticBucket // those that owe something
	evictable evictable
	probeAt   quota.Micros // no probe is due before
}

// open returns the bucket of a key, which it creates if need be, and gives it the policy p.
func (b Buckets) open(k quota.Key, p policy) *optimisticBucket {
	all := &b.outage.optimistic
	f := all.byKey[k]
	if f == nil {
		f = &optimisticBucket{key: k, policy: bounded{}}
		all.byKey[k] = f
	}
	switch {
	case f.policy == p:
	case p == localFull{}:
		b.outage.makeRoom(b.Now)
		all.evictable.add(f)
	default:
		all.evictable.remove(f)
	}
	f.policy = p
	return f
}

// charge is ChargeBounded or ChargeLocalFull, for a bucket with this balance.
func (b Buckets) charge(a *bucket.Ask, balance bucket.Balance, p policy) bucket.Verdict {
	v := bucket.Judge(b.perAgent(*a), balance, true)
	if v.Uncharged == a.Cost {
		return v
	}
	f := b.open(a.Key, p)
	b.note(f, a, &v)
	if a.Standing.Sliding {
		f.log = f.log.Admit(b.Now, a.Standing.Rate.Per, a.Cost-v.Uncharged)
	}
	if f.owed == 0 {
		f.owedSince = b.Now
		f.surplus = f.part.Burst
		b.outage.optimistic.owing[a.Key] = f
		b.outage.noteNewDebt()
	}
	f.owed = min(f.owed+a.Cost-v.Uncharged, quota.MaxTokens)
	return v
}

// refund is RefundBounded or RefundLocalFull, for a bucket with this balance.
func (b Buckets) refund(a bucket.Ask, balance bucket.Balance, judged bucket.Verdict) bucket.Verdict {
	f := b.outage.optimistic.owing[a.Key]
	if f == nil || f.owed == f.sent {
		return judged
	}
	balance.Spent = f.owed // a fixed window gives back what was spent
	whole := a.Cost
	a.Cost = max(a.Cost, f.sent-f.owed)
	v := bucket.Judge(&a, balance, true)
	v.Uncharged = a.Cost - whole
	b.note(f, &a, &v)
	f.log = f.log.Refund(-a.Cost)
	b.outage.lowerOwed(a.Key, f, f.owed+a.Cost)
	return v
}

// note updates a bucket from the verdict on a charge or a refund.
func (b Buckets) note(f *optimisticBucket, a *bucket.Ask, v *bucket.Verdict) {
	now := b.Now
	_, f.surplus = f.refilled(f.policy.refillTime(b.outage, a.Key, f, now))
	f.part = v.Capacity
	f.level = v.Level
	f.at = max(f.at, now-v.Unspent) // a request that has waited for the store can be older than the last one
	f.config = a.Standing.Config
	if f.part.Burst >= f.largest.Burst {
		f.largest = f.part
	}
	untilLargest, _ := f.largest.TimeTo(f.level, f.largest.Burst)
	f.keepUntil = now + cmp.Or(a.Standing.Lasts, max(v.Full, untilLargest))
	if a.Standing.Sliding {
		f.keepUntil = now + bucket.Keeps(a.Standing.Rate.Per, f.part.Burst)
	}
	f.policy.noteUse(&b.outage.optimistic, f)
}

// lowerOwed sets what a bucket owes. The caller holds the lock.
func (o *Outage) lowerOwed(k quota.Key, f *optimisticBucket, owed quota.Tokens) {
	f.owed = owed
	if owed == 0 {
		delete(o.optimistic.owing, k)
		o.updateHasDebts()
	}
}

// refilled returns the level and the surplus after some refill. Refill that overflows this bucket repays the surplus,
// because the store's emptier bucket would have kept it. At a level of 8 of 10, a refill of 5 repays 3.
func (f *optimisticBucket) refilled(elapsed quota.Micros) (level, surplus quota.Tokens) {
	level, _ = quota.Capacity{Rate: f.part.Rate, Burst: f.part.Burst + f.surplus}.Refill(f.level, elapsed)
	repaid := max(0, level-f.part.Burst)
	return level - repaid, f.surplus - repaid
}

// reduce forgives the part of the debt that refill has since covered, as Outage.Reduce explains. What stays owed is the
// amount missing from a full bucket, plus the surplus. elapsed is for how long the bucket has refilled since its last
// use.
func (f *optimisticBucket) reduce(now, elapsed, renewed quota.Micros) {
	if f.sent == 0 && f.log == nil && f.part.Rate.Tokens > 0 && minAge(now, f.owedSince) <= renewed {
		level, surplus := f.refilled(elapsed)
		f.owed = min(f.owed, f.part.Burst-level+surplus)
	}
}

// due returns what to charge the store now. For a sliding window, it is the usage still inside the window. If the
// region has the whole limit, it is only what is missing from a full bucket, which errs in the client's favour.
func (f *optimisticBucket) due(now quota.Micros, st *bucket.Standing) quota.Tokens {
	switch {
	case st.Sliding:
		return min(f.owed, f.part.Burst-f.log.Balance(now, st.Rate.Per, f.part.Burst, 0).Level)
	case st.Whole:
		level, _ := f.part.Refill(f.level, now-f.at)
		return min(f.owed, f.part.Burst-level)
	}
	return f.owed
}

// beginOptimisticCharges appends charges for buckets that owe something, until there are n. The caller holds the
// lock.
func (o *Outage) beginOptimisticCharges(charges []bucket.Charge, a *lease.Adoption, c Clocks, n int) []bucket.Charge {
	for k, f := range o.optimistic.owing {
		if len(charges) >= n {
			break
		}
		_, l := a.Set.LimitOf(k)
		if f.sent > 0 || o.debts[k] != nil || l == nil && f.config > a.Version {
			continue // it is on its way, waits for an older debt, or for rules that the region has not adopted
		}
		st := a.StandingAt(k, c.Store, c.Wall)
		due := f.due(quota.MicrosOf(c.Mono), &st)
		if l == nil || due <= 0 {
			o.lowerOwed(k, f, 0)
			continue
		}
		if st.Burst == 0 && l.Rate.Tokens > 0 && l.MaxDebt == 0 {
			// Without a share, nothing would repay the debt, and its record would stay for years. Under max_debt, this
			// refill would also repay what the client owes, and so let them borrow it again.
			st.Capacity = quota.Capacity{Rate: f.part.Rate, Burst: 1}
		}
		f.owed = due
		f.sent = due
		charges = append(charges, bucket.Charge{Key: k, Tokens: due, Standing: st})
	}
	return charges
}

// endOptimisticCharge records the result of sending a debt to the store. After a failure it stays owed. The caller
// holds the lock.
func (o *Outage) endOptimisticCharge(k quota.Key, f *optimisticBucket, charged bool) {
	if charged {
		o.lowerOwed(k, f, f.owed-f.sent)
	}
	f.sent = 0
}
