package outage

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// This file implements on_store_failure: local_full, which prefers availability to accuracy during a store outage. A
// key's in-memory bucket starts full, holds at least one request, and is usable without word from the coordinator. So a
// client can get one extra burst. Only a key that the store has recently denied starts lower: see Denials.
//
// A bucket is kept after the outage until it has refilled, or a flapping store would grant a new burst each time.

// localFull is the policy of an optimistic bucket that always refills, and is evicted once it is full again.
type localFull struct{}

func (localFull) refillTime(_ *Outage, _ quota.Key, f *optimisticBucket, now quota.Micros) quota.Micros {
	return now - f.at
}

func (localFull) noteUse(*optimisticBuckets, *optimisticBucket) {}

// localFullBalance computes the current level of an ask's bucket. It does not refill while the share is known to be
// lent out.
func (b Buckets) localFullBalance(a *bucket.Ask, limit *quota.Limit) bucket.Balance {
	part := b.localFullPartOf(a, limit.Capacity)
	f := b.outage.optimistic.byKey[a.Key]
	if f == nil {
		f = &optimisticBucket{level: part.Burst, at: b.Now}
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

// JudgeLocalFull checks an ask against its bucket, and charges nothing.
func (b Buckets) JudgeLocalFull(a *bucket.Ask, limit *quota.Limit) bucket.Verdict {
	return bucket.Judge(b.perAgent(*a), b.localFullBalance(a, limit), false)
}

// ChargeLocalFull takes an ask from its bucket, and adds it to what the store is owed.
func (b Buckets) ChargeLocalFull(a *bucket.Ask, limit *quota.Limit) bucket.Verdict {
	return b.charge(a, b.localFullBalance(a, limit), localFull{})
}

// RefundLocalFull is RefundBounded for a bucket of local_full.
func (b Buckets) RefundLocalFull(a bucket.Ask, limit *quota.Limit, judged bucket.Verdict) bucket.Verdict {
	return b.refund(a, b.localFullBalance(&a, limit), judged)
}
