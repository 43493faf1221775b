package outage

import (
	"cmp"
	"maps"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// This file implements on_store_failure: local_full, which prefers availability to accuracy during a store outage. A
// key's in-memory bucket starts full, holds at least one request, and is usable without word from the coordinator. So a
// client can get one extra burst. Only a key that the store has recently denied starts lower: see Denials.
//
// A bucket is kept after the outage until it has refilled, or a flapping store would grant a new burst each time.
// Requests return to the store as soon as it recovers, even before it is charged with what was admitted here.

// fullBucket is the in-memory bucket of one key, with the usage that is still to be charged to the store.
type fullBucket struct {
	part  quota.Capacity
	level quota.Tokens // at the time at
	at    quota.Micros
	log   bucket.Log // of a sliding window, in place of level
	// largest is the largest part that it has had. A part shrinks while the region has an extra agent.
	largest quota.Capacity
	// keepUntil is when it has refilled completely, and may be evicted.
	keepUntil quota.Micros

	// owed is what the store is not charged yet, since owedSince. sent is the part that is on its way there.
	owed, sent quota.Tokens
	owedSince  quota.Micros
	config     uint64 // as in a debt
	// advance is how many more tokens this bucket may have than the store's would, at the time at. It starts at one
	// burst, because this bucket starts full, while the store's may have been empty.
	advance quota.Tokens

	// isBounded says that its policy is bounded. It is then kept until a probe finds the store's bucket out of debt, and
	// probeAt is when to look next.
	isBounded bool
	probeAt   quota.Micros
}

// fullBuckets holds the buckets of all keys with local_full or bounded.
type fullBuckets struct {
	byKey map[quota.Key]*fullBucket
	owing map[quota.Key]*fullBucket // those that owe something
	// untracked counts the requests that were admitted uncounted, because byKey had reached maxKeys.
	untracked int64
	forgetAt  time.Duration // when Forget next evicts buckets
	probeAt   quota.Micros  // no probe is due before
}

// forgetEvery is the interval between evictions.
const forgetEvery = 5 * time.Second

// fullBalance computes the current level of an ask's bucket. It does not refill while the share is known to be lent
// out.
func (b Buckets) fullBalance(a *bucket.Ask, limit *quota.Limit) bucket.Balance {
	part := b.fullPartOf(a, limit.Capacity)
	f := b.outage.full.byKey[a.Key]
	if f == nil {
		f = &fullBucket{level: part.Burst, at: b.Now}
	}
	if a.Standing.Sliding {
		return b.outage.Denials.lower(b.Now, a, limit, f.log.Balance(b.Now, part.Rate.Per, part.Burst, a.Cost))
	}
	refill := part
	if !limit.Whole && b.outage.asleep.isLent(a.Key, b.Now.Duration()) {
		refill.Rate.Tokens = 0
	}
	balance := bucket.Balance{Holding: bucket.OnStanding, Capacity: part}
	balance.Level, balance.Unspent = refill.Refill(f.level, b.Now-f.at)
	return b.outage.Denials.lower(b.Now, a, limit, balance)
}

// JudgeFull checks an ask against its bucket, and charges nothing.
func (b Buckets) JudgeFull(a *bucket.Ask, limit *quota.Limit) bucket.Verdict {
	return bucket.Judge(b.perAgent(*a), b.fullBalance(a, limit), false)
}

// ChargeFull takes an ask from its bucket, and adds it to what the store is owed. If the table of buckets is full, a
// new key fails open: nothing is recorded, and its next request finds a full bucket again.
func (b Buckets) ChargeFull(a *bucket.Ask, limit *quota.Limit) bucket.Verdict {
	return b.charge(a, b.fullBalance(a, limit), false)
}

// charge is ChargeFull or ChargeBounded, for a bucket with this balance.
func (b Buckets) charge(a *bucket.Ask, balance bucket.Balance, isBounded bool) bucket.Verdict {
	all := &b.outage.full
	v := bucket.Judge(b.perAgent(*a), balance, true)
	f := all.byKey[a.Key]
	switch {
	case v.Uncharged == a.Cost:
		return v
	case f == nil && len(all.byKey) >= b.outage.maxKeys:
		all.untracked++
		return v
	case f == nil:
		f = &fullBucket{}
		all.byKey[a.Key] = f
	}
	f.isBounded = isBounded
	b.note(f, a, &v)
	if a.Standing.Sliding {
		f.log = f.log.Admit(b.Now, a.Standing.Rate.Per, a.Cost-v.Uncharged)
	}
	if f.owed == 0 {
		f.owedSince = b.Now
		f.advance = f.part.Burst
		all.owing[a.Key] = f
		b.outage.startOwing()
	}
	f.owed = min(f.owed+a.Cost-v.Uncharged, quota.MaxTokens)
	return v
}

// OwesFull reports whether a key with local_full or bounded has a debt that is not on its way to the store.
func (o *Outage) OwesFull(k quota.Key) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	f := o.full.owing[k]
	return f != nil && f.owed > f.sent
}

// Unsettled is OwesFull for a debt that may be on its way.
func (o *Outage) Unsettled(k quota.Key) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.full.owing[k] != nil
}

// RefundFull returns tokens to a bucket, up to what is owed and not yet sent. The rest is reported as Uncharged. If
// nothing can be refunded, the result is judged, the earlier verdict.
func (b Buckets) RefundFull(a bucket.Ask, limit *quota.Limit, judged bucket.Verdict) bucket.Verdict {
	return b.refund(a, b.fullBalance(&a, limit), judged)
}

// refund is RefundFull or RefundBounded, for a bucket with this balance.
func (b Buckets) refund(a bucket.Ask, balance bucket.Balance, judged bucket.Verdict) bucket.Verdict {
	f := b.outage.full.owing[a.Key]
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
func (b Buckets) note(f *fullBucket, a *bucket.Ask, v *bucket.Verdict) {
	now := b.Now
	_, f.advance = f.refilled(b.outage.refillTime(a.Key, f, now))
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
	if f.isBounded {
		b.outage.full.probeSoon(f)
	}
}

// lowerOwed sets what a bucket owes. The caller holds the lock.
func (o *Outage) lowerOwed(k quota.Key, f *fullBucket, owed quota.Tokens) {
	f.owed = owed
	if owed == 0 {
		delete(o.full.owing, k)
		o.updateOwing()
	}
}

// refilled returns the level and the advance after some refill. Refill that overflows this bucket repays the advance,
// because the store's emptier bucket would have kept it. At a level of 8 of 10, a refill of 5 repays 3.
func (f *fullBucket) refilled(elapsed quota.Micros) (level, advance quota.Tokens) {
	level, _ = quota.Capacity{Rate: f.part.Rate, Burst: f.part.Burst + f.advance}.Refill(f.level, elapsed)
	repaid := max(0, level-f.part.Burst)
	return level - repaid, f.advance - repaid
}

// reduce forgives the part of the debt that refill has since covered, as Outage.Reduce explains. What stays owed is the
// amount missing from a full bucket, plus the advance. elapsed is for how long the bucket has refilled since its last
// use.
func (f *fullBucket) reduce(now, elapsed, renewed quota.Micros) {
	if f.sent == 0 && f.log == nil && f.part.Rate.Tokens > 0 && minAge(now, f.owedSince) <= renewed {
		level, advance := f.refilled(elapsed)
		f.owed = min(f.owed, f.part.Burst-level+advance)
	}
}

// due returns what to charge the store now. For a sliding window, it is the usage still inside the window. If the
// region has the whole limit, it is only what is missing from a full bucket, which errs in the client's favour.
func (f *fullBucket) due(now quota.Micros, st *bucket.Standing) quota.Tokens {
	switch {
	case st.Sliding:
		return min(f.owed, f.part.Burst-f.log.Balance(now, st.Rate.Per, f.part.Burst, 0).Level)
	case st.Whole:
		level, _ := f.part.Refill(f.level, now-f.at)
		return min(f.owed, f.part.Burst-level)
	}
	return f.owed
}

// beginFullCharges appends charges for buckets that owe something, until there are n. The caller holds the lock.
func (o *Outage) beginFullCharges(charges []bucket.Charge, a *lease.Adoption, c Clocks, n int) []bucket.Charge {
	for k, f := range o.full.owing {
		if len(charges) == n {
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
		if st.Burst == 0 && l.Rate.Tokens > 0 {
			// Without a share, nothing would repay the debt, and its record would stay for years.
			st.Capacity = quota.Capacity{Rate: f.part.Rate, Burst: 1}
		}
		f.owed = due
		f.sent = due
		charges = append(charges, bucket.Charge{Key: k, Tokens: due, Standing: st})
	}
	return charges
}

// endFullCharge records the result of sending a debt to the store. After a failure it stays owed. The caller holds the
// lock.
func (o *Outage) endFullCharge(k quota.Key, f *fullBucket, charged bool) {
	if charged {
		o.lowerOwed(k, f, f.owed-f.sent)
	}
	f.sent = 0
}

// Forget evicts the buckets of local_full that are full again and owe nothing. Call it from time to time.
func (o *Outage) Forget(now time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if now < o.full.forgetAt {
		return
	}
	o.full.forgetAt = now + forgetEvery
	maps.DeleteFunc(o.full.byKey, func(_ quota.Key, f *fullBucket) bool {
		// A request that has waited for the store is older than now, and must still find the bucket.
		return !f.isBounded && f.owed == 0 && f.keepUntil+quota.Second <= quota.MicrosOf(now)
	})
}

// Untracked returns how many requests were admitted uncounted, because the table of buckets was full.
func (o *Outage) Untracked() int64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.full.untracked
}
