package allowance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// When the store recovers, it knows nothing of what agents have admitted from memory until each has flushed that. The
// first agent back would spend the others' parts of a budget again. So during the recovery it lets the store decide,
// but sets aside an amount for each other agent.
//
// Of a local-first budget, that is as much as it would then have spent itself. Say 1,000 were left, there are four
// agents, and this one has admitted 200 from memory. A request for 50 sets aside 3 × 250, and just fits. The next one
// does not, until the recovery is over.
//
// Of a strict budget, it is only what the agent has admitted from memory. That amount counts against the allowance, so
// a larger one would deny customers who are far from their limit. If a request does not fit beside it, the agent wants
// an allowance for both.
//
// All keys of a line recover if the store has not served it, and so does a key whose usage the agent has had in
// memory. The latter covers an outage that is too short for a round to fail. The leader is told of the recovery of
// lines, so that it recalls no allowance meanwhile (planner_recovery.go).

// recoveringLines has the end of each line's recovery.
type recoveringLines struct {
	// unreached are the lines whose last round the store has not answered. Their recoveries have no end yet.
	unreached usage.Set
	until     [usage.Shards]quota.Micros
}

func (r *recoveringLines) has(now quota.Micros, shard int) bool {
	return r.unreached.Has(shard) || now < r.until[shard]
}

// longest returns how much longer the recovery lasts, of some lines that the store has just answered for.
func (r *recoveringLines) longest(now quota.Micros, reached usage.Set) (d quota.Micros) {
	if r.unreached&reached != 0 {
		return usage.RecoveryTakes
	}
	for shard := range reached.Each() {
		d = max(d, r.until[shard]-now)
	}
	return min(d, usage.RecoveryTakes) // a request that began after this round can have extended it
}

// extend begins the recovery of some lines anew.
func (r *recoveringLines) extend(now quota.Micros, lines usage.Set) {
	for shard := range lines.Each() {
		r.until[shard] = now + usage.RecoveryTakes
	}
}

// noteReached starts the countdown for those of some lines that were unreached.
func (r *recoveringLines) noteReached(now quota.Micros, reached usage.Set) {
	r.extend(now, r.unreached&reached)
	r.unreached &^= reached
}

// recoveringKey is the recovery of one key.
type recoveringKey struct {
	until quota.Micros
	// spent is what the agent has lately flushed, by recoverySlot. For a local-first budget, it includes what the store
	// has admitted in a recovery. It counts even if it is booked. Otherwise the first agent to report would get a part of
	// the others'.
	spent splitSum
}

// recoverySlot numbers the intervals of recoveryTakes. An amount counts in its own slot and in the next one.
func recoverySlot(now quota.Micros) sealNumber { return sealNumber(now/usage.RecoveryTakes) + 1 }

func (r *recoveringKey) add(now quota.Micros, tokens quota.Tokens) {
	r.spent.drop(recoverySlot(now) - 1)
	r.spent.add(tokens, recoverySlot(now))
}

// lately returns the part of spent that still counts.
func (r *recoveringKey) lately(now quota.Micros) quota.Tokens {
	return r.spent.since(recoverySlot(now) - 1)
}

// noteFlushed begins the recovery of a key whose usage has just moved from memory to the store.
func (r *recoveringKey) noteFlushed(now quota.Micros, tokens quota.Tokens) {
	if tokens > 0 {
		r.until = now + usage.RecoveryTakes
		r.add(now, tokens)
	}
}

// spentOfPart returns what counts against the part of one of several agents, given its unflushed usage.
func (ce *cacheEntry) spentOfPart(now quota.Micros, unflushed quota.Tokens) quota.Tokens {
	return usage.Add(usage.Add(unflushed, ce.recovery.lately(now)), ce.inFlight)
}

// keepToPart raises the Unflushed of a check by the other agents' parts, if its key is recovering. The caller holds the
// lock.
func (c *Reporter) keepToPart(now quota.Micros, a *usage.Check, ce *cacheEntry) {
	isRecovering := a.Unflushed > 0 || now < ce.recovery.until || c.recovering.has(now, usage.ShardOf(a.Key))
	if !isRecovering || a.IsUnchecked() || a.CanNeverFit() {
		return
	}
	others := quota.Tokens(c.Config.Agents() - 1)
	if others == 0 {
		return
	}
	own := usage.Add(a.Unflushed, ce.recovery.lately(now))
	if a.Fallback.LocalFirst {
		own = usage.Add(ce.spentOfPart(now, a.Unflushed), a.Need)
	}
	a.ForOthers = others * min(own, (quota.MaxTokens-a.Unflushed)/others)
	a.Unflushed += a.ForOthers
}

// withoutOthers returns a verdict whose amounts leave out what its check has set aside for other agents. Fits stays.
func withoutOthers(a *usage.Check, v usage.Verdict) usage.Verdict {
	v.Room += a.ForOthers
	v.Used -= a.ForOthers
	return v
}

// isDeniedForOthers reports whether a check of a local-first budget would have fitted but for the other agents' parts.
// v is from withoutOthers.
func isDeniedForOthers(a *usage.Check, v *usage.Verdict) bool {
	return a.IsHeldToPart() && !v.Fits && !v.Crowded && a.Need <= v.Spendable(a.Limit)
}
