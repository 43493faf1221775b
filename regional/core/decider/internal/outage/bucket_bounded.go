package outage

import (
	"math"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// This file implements on_store_failure: bounded, the default. A bucket starts with the agent's part of the region's
// share, although the store's bucket may be empty. That initial burst is all that it can add to the limit:
//
//	Invariant: the agents' buckets together hold at most one standing burst more than the store's would, if it had
//	been charged with all that they have admitted.
//
// An admission lowers both sides. So the invariant depends on when a bucket may grow:
//
//   - It refills only while the store's bucket does too, and nobody can spend that refill there: see refillTime.
//   - While the store works, it grows only as far as the store's bucket is seen to be out of debt: see probe.go.
//
// Say a region's share is 180 a minute, and a client has spent it when the store fails. They get 180 more from memory,
// and the store is later charged to -180. If it fails again after 20 s, it has repaid 60, and they get only these.

const (
	// refillAfter is how long the store must have failed before a bucket refills. By then, all agents have noticed, and
	// will let the store catch up. After a shorter outage, they spend its refill at once.
	refillAfter = 1500 * time.Millisecond
	// blindRefillAfter replaces it until the coordinator has said which shares are lent.
	blindRefillAfter = 3 * time.Second
)

// never is the time of something that is not expected.
const never = time.Duration(math.MaxInt64)

// spell is a time in which the store is not up to date. It lasts from a failure until all debts are charged, and the
// store has caught up. It can have many outages, because any answer ends an outage, even that of one shard.
type spell struct {
	since, until time.Duration
}

// begin starts a spell, or continues the present one.
func (s *spell) begin(now time.Duration) {
	if now >= s.until {
		s.since = now
	}
	s.until = never
}

// Settled records that the store has answered, and has all debts that it can take.
func (o *Outage) Settled(now time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.Down() && o.spell.until == never {
		o.spell.until = max(now, time.Duration(o.catchUpUntil.Load()))
	}
	if !o.IsCatchingUp(now) {
		clear(o.repaid)
	}
}

// refillOpensAt returns when the present spell has lasted long enough for buckets to refill.
func (o *Outage) refillOpensAt() time.Duration {
	s := &o.asleep
	if s.isAnswered() || s.awakeFrom <= o.spell.since {
		return o.spell.since + refillAfter
	}
	return o.spell.since + blindRefillAfter
}

// awakeAt returns from when a key's share is not lent. Without word from the coordinator, it is lent only if the agent
// has seen that before. A wrong guess lasts at most until all shares have woken.
func (o *Outage) awakeAt(k quota.Key) time.Duration {
	s := &o.asleep
	if s.isAnswered() {
		return s.awakeAt(k)
	}
	lentUntil := o.Levels.lentUntil(k, o.wake)
	if s.earlier.keys[k] {
		lentUntil = max(lentUntil, s.earlier.until)
	}
	return min(lentUntil, s.awakeFrom)
}

// bounded is the policy of an optimistic bucket that keeps the invariant above. Only a probe that finds the store's
// bucket out of debt drops one.
type bounded struct{}

// refillTime counts only the time within a long spell in which the agent has had a part, and the share was not lent.
func (bounded) refillTime(o *Outage, k quota.Key, f *optimisticBucket, now quota.Micros) quota.Micros {
	until := min(now.Duration(), o.spell.until)
	if until < o.refillOpensAt() || !o.hasPart() {
		return 0
	}
	from := max(f.at.Duration(), o.spell.since, o.membership.from, o.awakeAt(k))
	return quota.MicrosOf(max(0, until-from))
}

func (bounded) noteUse(all *optimisticBuckets, f *optimisticBucket) { all.probeSoon(f) }

// BoundedAsk is an ask for a bucket of on_store_failure: bounded.
type BoundedAsk struct {
	*bucket.Ask
	// SavesUpTo lets a bucket that is too small for a hit save its refill for one. It must be 0 while the key can get an
	// unpaid hit, because the bound has room for only one hit beyond the part.
	SavesUpTo quota.Tokens
}

// boundedBalance computes the current level of an ask's bucket.
func (b Buckets) boundedBalance(a BoundedAsk) bucket.Balance {
	o := b.outage
	part := b.partOf(a.Ask)
	f := o.optimistic.byKey[a.Key]
	if f == nil {
		f = &optimisticBucket{policy: bounded{}}
		if o.membership.joined { // else it may replace a process that has had the initial burst
			f.level = part.Burst
		}
	}
	balance := bucket.Balance{Holding: bucket.OnStanding, Capacity: part}
	if part.Burst > 0 {
		balance.Capacity.Burst = max(part.Burst, a.SavesUpTo)
	}
	isFirstUse := f.at < quota.MicrosOf(o.spell.since)
	level := f.level
	if isFirstUse { // the store has had the refill that an earlier spell has saved
		level = min(level, part.Burst)
	}
	balance.Level, balance.Unspent = balance.Capacity.Refill(level, f.policy.refillTime(o, a.Key, f, b.Now))
	if isFirstUse {
		balance.Level = min(balance.Level, o.Levels.partAt(b.Now, a.Ask, b.agents))
	}
	o.leaveRoom(a.Key, &balance)
	return balance
}

// JudgeBounded checks an ask against its bucket, and charges nothing. If the table of buckets is full, a new key has no
// tokens.
func (b Buckets) JudgeBounded(a BoundedAsk) bucket.Verdict {
	o := b.outage
	balance := b.boundedBalance(a)
	if !o.hasRoomFor(a.Key) {
		balance = bucket.Balance{Holding: bucket.OnStanding}
	}
	v := bucket.Judge(b.perAgent(*a.Ask), balance, false)
	if !v.Admitted {
		resumesAt := max(o.refillOpensAt(), o.awakeAt(a.Key))
		v.Retry = max(v.Retry, quota.MicrosOf(resumesAt)-b.Now)
	}
	return v
}

// hasRoomFor does not count the buckets of local_full, so that a flood of their keys leaves strict limits alone.
func (o *Outage) hasRoomFor(k quota.Key) bool {
	all := &o.optimistic
	return len(all.byKey)-len(all.evictable.buckets) < o.maxKeys || all.byKey[k] != nil
}

// ChargeBounded takes an ask from its bucket, and adds it to what the store is owed.
func (b Buckets) ChargeBounded(a BoundedAsk) bucket.Verdict {
	return b.charge(a.Ask, b.boundedBalance(a), bounded{})
}

// RefundBounded returns tokens to a bucket, up to what is owed and not yet sent. The rest is reported as Uncharged. If
// nothing can be refunded, the result is judged, the earlier verdict.
func (b Buckets) RefundBounded(a BoundedAsk, judged bucket.Verdict) bucket.Verdict {
	return b.refund(*a.Ask, b.boundedBalance(a), judged)
}

// BeginSaving fixes the level of a bucket whose key is about to get an unpaid hit, so that it saves only later refill.
func (b Buckets) BeginSaving(a *bucket.Ask) {
	probe := *a
	probe.Cost = 0
	if part := b.partOf(a); part.Burst > 0 && part.Burst < a.Cost {
		b.lowerBounded(BoundedAsk{Ask: &probe})
	}
}

// lowerBounded takes an ask from its bucket, and owes nothing for it.
func (b Buckets) lowerBounded(a BoundedAsk) {
	if !b.outage.hasRoomFor(a.Key) {
		return
	}
	v := bucket.Judge(b.perAgent(*a.Ask), b.boundedBalance(a), true)
	b.note(b.open(a.Key, bounded{}), a.Ask, &v)
}
