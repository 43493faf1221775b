package world

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/ratecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// This file tells the rate checker what agents admit from memory, and tracks it until their store is charged.

func (a *agent) admitFromMemory(c *caller, k quota.Key, l *rules.Limit, cost quota.Tokens, d *enforce.Decision) {
	r := a.region
	w := a.region.w
	policy := l.StoreFailure()
	if policy == rules.OnStoreFailureBounded && isWindow(l) { // its part starts empty, and counts against the Bound
		policy = rules.OnStoreFailureLocal
	}
	isFull := d.Degraded && (policy == rules.OnStoreFailureLocalFull || policy == rules.OnStoreFailureBounded)
	// If only the store's answer was lost, the cost is audited there. The agent's bucket still refills by its part.
	hasRefilled := isFull && c.takenOf(k) > 0
	if cost < 0 || cost == 0 && !hasRefilled {
		return
	}
	allowsAll := l.OnStoreFailure == rules.OnStoreFailureAllow || l.OnDisconnect == rules.OnDisconnectAllow
	if d.Degraded && allowsAll {
		w.tolerances.Apply(tolerance.Policy, k)
		return
	}
	if isFull {
		a.owedFull[k] += cost
		if !c.hasLateCost() && !l.Settle { // these costs are never denied
			m := ratecheck.FromMemory{Agent: a.name, Key: k, Cost: cost, Came: c.came}
			m.Part = r.largestPart(k, a.local.Agents())
			m.IsBounded = policy == rules.OnStoreFailureBounded
			isRoundedUp := m.Part.Burst*quota.Tokens(len(r.agents)) > l.Burst
			m.IsShared = l.Whole && r.down && !isRoundedUp
			m.Region = r.number
			if m.IsBounded { // it may save up for a hit
				m.Part.Burst = max(m.Part.Burst, l.Cost(quota.Token))
			}
			w.rates.AdmitFromMemory(m)
		}
		return
	}
	if !d.Degraded && l.Whole && w.loop.Now() < r.excuses.oldPrefetchUntil {
		w.tolerances.Apply(tolerance.LostCount, k)
		return
	}
	if d.Prefetched && l.OnDisconnect == rules.OnDisconnectHold && w.loop.Now() < r.excuses.oldPrefetchUntil {
		w.count("prefetched tokens of a held lease that its store has lost") // that lease has paid for them
		return
	}
	if !d.Degraded {
		w.rates.Admit(r.number, k, cost)
		return
	}
	a.owe(k, l, cost)
	r.excuseTwoEdits(k, cost)
	if c.hasLateCost() {
		a.settled[k] += cost
	}
	w.rates.AdmitSince(r.number, k, cost, c.came) // it may have waited for the store
}

// owe records an admission from memory. While other agents can reach the store, it is tolerated on top of their
// admissions, but only for tolerance.LoneFor.
func (a *agent) owe(k quota.Key, l *rules.Limit, cost quota.Tokens) {
	r := a.region
	now := r.w.loop.Now()
	if a.owed[k] == 0 {
		a.owedFrom[k] = now
	}
	if len(r.agents) > 1 && !r.down {
		if now > max(a.owedFrom[k], r.excuses.recoveredAt)+tolerance.LoneFor {
			return
		}
		r.w.tolerances.Apply(tolerance.LoneAgent, k)
	}
	a.owed[k] += cost
	if l.Algorithm == rules.SlidingWindow {
		a.owedUntil[k] = now + l.Rate.Per
	}
}

// expireOwed forgets the admissions that have all left their sliding window. The store need not be charged for those.
func (a *agent) expireOwed() {
	for k, until := range a.owedUntil {
		if until <= a.region.w.loop.Now() {
			delete(a.owed, k)
			delete(a.settled, k)
			delete(a.owedUntil, k)
		}
	}
}

// refundFromMemory counts what an agent no longer owes to its store.
func (a *agent) refundFromMemory(c *caller, k quota.Key, cost quota.Tokens, d *enforce.Decision) {
	if owed := min(cost, a.owedFull[k]); d.Degraded && owed > 0 {
		a.owedFull[k] -= owed
		a.refunded += owed
		a.region.w.rates.GiveBackToMemory(a.name, k, owed, c.came)
	}
	if owed := min(cost, a.owed[k]); d.Degraded && owed > 0 {
		a.owed[k] -= owed
		a.refunded += owed
		a.region.w.rates.GiveBack(a.region.number, k, owed)
	}
}

// forgetOwed handles a process exit. Its in-memory admissions are never charged to the store, so they can be admitted
// again up to the bucket's size, and their debt is never repaid.
func (a *agent) forgetOwed() {
	r := a.region
	w := a.region.w
	for k, owed := range a.owed {
		if owed <= 0 {
			continue
		}
		holds := max(r.probe(k).Capacity.Burst, r.largestPart(k, 1).Burst)
		w.tolerances.Apply(tolerance.Uncharged, k)
		w.rates.GiveBack(r.number, k, min(owed, holds+rateWorld{w}.Owed(r.number, k)))
	}
}

// largestPart returns the largest per-agent part of the region's share under any configuration so far.
func (r *region) largestPart(k quota.Key, agents int) (most quota.Capacity) {
	for _, config := range r.w.audit.configs {
		if _, l := config.Rules().LimitOf(k); l != nil {
			part := ratecheck.PartOf(l.Capacity, l.StandingShare(r.name, config.Shares), agents)
			most = ratecheck.Higher(part, most)
		}
	}
	return ratecheck.Higher(most, r.largestPartAfterExpiry(k, agents))
}

// tokensConsumed returns the tokens that a charge has taken from the limit. A region without a share repays a debt by
// the rate of its agent's part, which is on top of the limit. A sliding window repays none.
func tokensConsumed(c bucket.Charge, before, after quota.Tokens) quota.Tokens {
	if c.Standing.Burst == 1 || c.Standing.Sliding {
		return max(0, before) - max(0, after)
	}
	return before - after
}

// charge charges the store with what an agent has admitted without it, and tells the auditor.
func (a *agent) charge(incarnation string, charges []bucket.Charge) error {
	r := a.region
	level := func(c bucket.Charge) quota.Tokens {
		_, v := r.store.Take(r.time(), []bucket.Ask{{Key: c.Key, Standing: c.Standing}})
		return v[0].Level
	}
	before := make([]quota.Tokens, len(charges))
	for i, c := range charges {
		before[i] = level(c)
		defer r.watchKept(c.Key, c.Standing)()
	}
	if err := r.store.Charge(r.time(), incarnation, charges); err != nil {
		return err
	}
	for i, c := range charges {
		r.unreplicated.noteSpent(c.Key, c.Tokens)
		if owed := a.owedFull[c.Key]; owed > 0 && c.Tokens > 0 && r.w.rates != nil {
			r.w.rates.Charged(r.number, c.Key, min(owed, tokensConsumed(c, before[i], level(c))))
			delete(a.owedFull, c.Key)
		}
		if c.Standing.Burst == 1 && r.w.rates != nil { // without a share, the bucket holds one micro-token
			r.w.rates.Allow(tolerance.RepaidWithoutShare, c.Key, 1, 60*quota.Second)
		}
	}
	return nil
}
