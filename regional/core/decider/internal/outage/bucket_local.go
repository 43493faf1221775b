package outage

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// This file implements on_store_failure: local. While the store is unavailable, each key has an in-memory bucket with
// this agent's part of the region's standing share. It starts empty, because the store's bucket may have been empty, so
// the limit is never exceeded. With a share of 10 a second and 2 agents, each has its first token after 200 ms. What it
// admits is recorded as the key's debt, and charged to the store after recovery.

// Judge returns the answer of a policy to an ask, and charges nothing.
func (b Buckets) Judge(a *bucket.Ask, policy rules.OnStoreFailure) bucket.Verdict {
	switch policy {
	case rules.OnStoreFailureAllow:
		return bucket.Verdict{Admitted: true, Holding: bucket.Allowed}
	case rules.OnStoreFailureDeny:
		return bucket.Judge(a, bucket.Balance{Holding: bucket.Denied}, false)
	default:
		v := bucket.Judge(b.perAgent(*a), b.balance(a), false)
		if a.Cost > 0 && !a.Settle && b.refusesDebt(a.Key) {
			v.Admitted = false
		}
		return v
	}
}

// Charge takes an ask that Judge has admitted, or a late cost, from its bucket, and adds it to the key's debt. If none
// of a late cost can be recorded, it returns judged, the earlier verdict, with the whole cost as Uncharged.
func (b Buckets) Charge(a *bucket.Ask, judged bucket.Verdict) bucket.Verdict {
	o, balance := b.outage, b.balance(a)
	v := bucket.Judge(b.perAgent(*a), balance, true)
	if a.Settle && (b.refusesDebt(a.Key) || v.Uncharged == a.Cost) {
		judged.Uncharged = a.Cost
		return judged
	}
	d := o.debts[a.Key]
	if d == nil {
		// A request with several new keys may exceed the maximum by their number.
		d = &debt{since: b.Now}
		o.debts[a.Key] = d
		o.noteNewDebt()
	} else if balance.Level >= balance.Capacity.Burst {
		d.noteUnused(b.Now, balance.Capacity)
	}
	d.earlier = max(d.earlier, b.perAgent(*a).Debt)
	d.setLevel(b.Now, &v, balance.Capacity.Burst)
	if a.Standing.Sliding {
		d.window = a.Standing.Rate.Per
		d.log = d.log.Admit(b.Now, d.window, a.Cost-v.Uncharged)
	}
	d.owed, d.config = min(d.owed+a.Cost-v.Uncharged, quota.MaxTokens), a.Standing.Config
	return v
}

// Refund returns tokens to a bucket, up to the key's debt, because the agent does not know what the store was charged.
// Of a refund of 10 against a debt of 4, 6 are dropped and reported as Uncharged. If there is no debt, or it is being
// sent to the store, nothing changes, and the result is judged.
func (b Buckets) Refund(a bucket.Ask, judged bucket.Verdict) bucket.Verdict {
	o := b.outage
	d := o.debts[a.Key]
	if d == nil || d.charging {
		return judged
	}
	balance, whole := b.balance(&a), a.Cost
	a.Cost = max(a.Cost, -d.owed)
	v := bucket.Judge(&a, balance, true)
	v.Uncharged = a.Cost - whole
	d.setLevel(b.Now, &v, balance.Capacity.Burst)
	if d.window > 0 {
		d.log = d.log.Refund(-a.Cost)
	}
	if d.owed += a.Cost; d.owed == 0 {
		delete(o.debts, a.Key)
		o.updateHasDebts()
	}
	return v
}

// IfAwake returns when an unused bucket will cover an ask, assuming that its share is not lent out. ok is false if it
// never will, or if there is nothing to assume, because the coordinator has already listed all lent shares.
func (b Buckets) IfAwake(a *bucket.Ask) (at time.Duration, ok bool) {
	soon, ok := a.Standing.TimeTo(0, a.Cost*b.agents)
	return b.outage.Since() + soon.Duration(), ok && !b.outage.asleep.complete && b.outage.hasPart()
}

// refusesDebt reports whether no more can be recorded for a key: the table of debts is full, or the key's debt is being
// sent to the store. If that could grow meanwhile, a busy key would never clear it and return to the store.
func (b Buckets) refusesDebt(k quota.Key) bool {
	d := b.outage.debts[k]
	return d != nil && d.charging || d == nil && len(b.outage.debts) >= b.outage.maxKeys
}

// balance computes the current level of an ask's bucket. Its capacity is 0 while the share may be lent to other
// regions, or while this agent has no part of it.
func (b Buckets) balance(a *bucket.Ask) bucket.Balance {
	share := b.partOf(a)
	usableFrom := quota.MicrosOf(max(b.outage.asleep.awakeAt(a.Key), b.outage.membership.from))
	if b.Now < usableFrom || !b.outage.hasPart() {
		share.Rate.Tokens, share.Burst = 0, 0
	}
	balance := bucket.Balance{Holding: bucket.OnStanding, Capacity: share}
	isCatchingUp := b.outage.IsCatchingUp(b.Now.Duration())
	d := b.outage.debts[a.Key]
	if d == nil && isCatchingUp && !a.Standing.Sliding { // a sliding window's log ends with its debt
		d = b.outage.repaid[a.Key]
	}
	switch {
	case a.Standing.Sliding:
		balance = b.slidingBalance(a, d, share.Burst)
	case b.isRefillInStore(a.Key): // the bucket stays empty
	case d != nil:
		level := min(d.level, share.Burst)
		if d.at < usableFrom {
			level = min(level, 0) // the share begins again, empty
		}
		balance.Level, balance.Unspent = share.Refill(level, b.Now-max(d.at, usableFrom))
	case b.outage.Down(), isCatchingUp:
		balance.Level, balance.Unspent = share.Refill(0, b.Now-max(quota.MicrosOf(b.outage.Since()), usableFrom))
	}
	if share.Burst == 0 {
		balance.Holding = bucket.OnNothing
	}
	b.outage.leaveRoom(a.Key, &balance)
	if a.Standing.Whole {
		return b.outage.Denials.lower(b.Now, a, &quota.Limit{Capacity: a.Standing.Capacity}, balance)
	}
	return balance
}

// isRefillInStore reports whether the store hands out a key's refill without lowering the in-memory bucket. It does so
// for a region's only agent as soon as the key has no debt: see MayHoldSpentTokens. A request can still come to the
// fallback then, after a wait or for the debt of another key, and must not get the same tokens.
func (b Buckets) isRefillInStore(k quota.Key) bool {
	return b.agents == 1 && !b.outage.Down() && b.outage.debts[k] == nil
}

// slidingBalance is balance for a sliding window, with the key's debt or nil. Only the store knows which slots are in use. So for one window
// the whole share counts as in use, and an agent admits nothing. After that, all slots from before
// the outage are free, and every agent admits at most its part of the share in any window. So the
// region's share is never used twice.
func (b Buckets) slidingBalance(a *bucket.Ask, d *debt, burst quota.Tokens) bucket.Balance {
	length := a.Standing.Rate.Per
	var log bucket.Log
	if d != nil {
		log = d.log
	}
	balance := log.Balance(b.Now, length, burst, a.Cost)
	if d == nil && !b.outage.Down() {
		balance.Level = 0 // the store knows the free slots, and answers
	}
	if left := quota.MicrosOf(b.outage.emptyAt()) + length - b.Now; left > 0 {
		balance.Level = min(balance.Level, 0)
		balance.Wait = max(balance.Wait, left)
		balance.Reset = max(balance.Reset, left)
	}
	return balance
}
