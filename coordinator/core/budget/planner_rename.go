package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// When a budget is renamed, the allowances under a customer's old key and under the new one, its successor, share what
// is left. This file shifts them from one to the other without making requests wait:
//
//   - A region with the old rules keeps its allowance, as far as the successor's shares still fit. It gets more if
//     its own requests wait, and yields if those of other regions do.
//   - The rest is divided under the successor. A region gets the new rules once it has its share (AwaitsRename).
//   - When all its agents have the new rules, it gives up the old key, whatever other regions do.

// hasOlderRules reports whether any agent of a region may still enforce earlier rules.
func hasOlderRules(b *Books, r *region) bool {
	return len(b.cfg.Older) > 0 && !slices.Contains(b.cfg.UpToDate, r.name)
}

// keepsDefault reports whether a region needs the default of a class that the present rules do not have.
func keepsDefault(b *Books, r *region, class string) bool {
	if b.isOldClass(class) {
		return hasOlderRules(b, r)
	}
	return len(b.cfg.Older) > 0
}

// allowedOfOldKey returns what the regions will hold of an old key, once the reachable ones have confirmed their
// current allowances.
func (p *Planner) allowedOfOldKey(now quota.Micros, b *Books, f oldKey) (sum quota.Tokens) {
	for _, r := range b.regions {
		booked := &r.lines[usage.ShardOf(f.key)]
		if p.peer(r).silent(now) {
			sum = usage.Add(sum, booked.held(b.placeOf(f.key), f.classes))
		} else {
			sum = usage.Add(sum, booked.allowance(b.placeOf(f.key), f.classes, present))
		}
	}
	return sum
}

// shortfallOfOldKey returns how much more allowance the pending wants of an old key need. It skips wants larger than
// left.
func (p *Planner) shortfallOfOldKey(b *Books, f oldKey, left quota.Tokens) (sum quota.Tokens) {
	for _, c := range p.pending[f.key] {
		if r := b.region(c.region); r != nil && c.minCost <= left {
			has := r.lines[usage.ShardOf(f.key)].allowance(b.placeOf(f.key), f.classes, present)
			sum = usage.Add(sum, max(0, c.minCost-has))
		}
	}
	return sum
}

// leftForSuccessor returns the part of left that can be divided under the new key, after the allowances and wants of
// the old keys.
func (p *Planner) leftForSuccessor(now quota.Micros, b *Books, old oldKeys, left quota.Tokens) quota.Tokens {
	return left - old.reserved(func(f oldKey) quota.Tokens {
		return usage.Add(p.allowedOfOldKey(now, b, f), p.shortfallOfOldKey(b, f, left))
	})
}

// proposeOldKey returns the allowance that a region should have for an old key. spent is the usage in the batch being
// planned.
func (p *Planner) proposeOldKey(now quota.Micros, b *Books, r *region, s *renamedKey, spent quota.Tokens) quota.Tokens {
	booked := &r.lines[usage.ShardOf(s.key)]
	has := booked.allowance(b.placeOf(s.key), s.classes, present)
	left := s.account.grantableAt(&b.accountContext) - spent
	leftOfPlan := left + s.surplus()
	for _, c := range p.pending[s.key] {
		if c.region == r.name && c.minCost > 0 && c.minCost <= leftOfPlan && !p.closing(b, r) {
			return max(has, c.minCost, c.total)
		}
	}
	if !hasOlderRules(b, r) {
		return usage.None
	}
	allowed := func(f oldKey) quota.Tokens { return p.allowedOfOldKey(now, b, f) }
	free := left - s.siblings.reservedBeside(s.oldKey, allowed)
	proposed := has
	if booked.perKey.get(b.placeOf(s.key), present) != usage.None {
		proposed = besideShares(b, r, &s.account, has, free)
	}
	if waiting := p.waitingFor(b, s, left); waiting > 0 {
		proposed = max(0, min(proposed, has+free-waiting))
	}
	return proposed
}

// besideShares returns how much a region should keep of an old key, so that the successor's shares fit into free with a
// margin. It is not cut below its own share, and regains that if there is headroom. With three shares of 100 and 500
// free, an allowance of 1,000 is cut to 600, which frees three times the shares.
func besideShares(b *Books, r *region, successor *account, has, free quota.Tokens) quota.Tokens {
	share, shares := shareIn(b, r, successor), allShares(b, successor)
	switch {
	case has <= share:
		return min(share, has+max(0, free-shares))
	case free < 2*shares: // further than needed, so that the next batches need not cut it again
		return max(share, has+free-3*shares)
	}
	return has
}

// shareIn returns a region's share of an account that a rule counts.
func shareIn(b *Books, r *region, a *account) quota.Tokens {
	return shareOf(b.classes[a.limit.Class()].Limit, a.funded(), r.name, b.cfg.Shares)
}

// waitingFor returns the headroom that waiting requests need, under any name, beyond the allowances of the old keys.
func (p *Planner) waitingFor(b *Books, s *renamedKey, left quota.Tokens) (sum quota.Tokens) {
	for _, c := range p.pending[s.successor] {
		if c.minCost <= left {
			sum = usage.Add(sum, c.minCost)
		}
	}
	for _, f := range s.siblings.keys {
		sum = usage.Add(sum, p.shortfallOfOldKey(b, f, left))
	}
	return sum
}

// reviewOldKeys requests a round now from each line whose allowance for an old key should change, because the rename
// waits for it. A key stays flagged until its change is confirmed, so that the successor is reviewed then.
func (p *Planner) reviewOldKeys(now quota.Micros, b *Books, successor quota.Key, a *account, old oldKeys) {
	for _, f := range old.keys {
		if b.IsErased(f.key) {
			continue
		}
		s := renamedKey{oldKey: f, successor: successor, account: *a, siblings: old}
		at := b.placeOf(f.key)
		for _, r := range b.regions {
			pr := p.peer(r)
			planned := &pr.lines[at.shard]
			if _, isFlagged := planned.toReplan[f.key]; pr.silent(now) || isFlagged && planned.urgent {
				continue
			}
			booked := &r.lines[at.shard]
			perKey := booked.perKey.get(at, present)
			isUnconfirmed := booked.perKey.get(at, before) != perKey
			if isUnconfirmed || b.grantOldKey(r, &s, p.proposeOldKey(now, b, r, &s, 0)) != perKey {
				planned.toReplan.add(f.key)
				planned.urgent = true
			}
		}
	}
}

// headroomForOldKey is headroomFor for an old key.
func (p *Planner) headroomForOldKey(now quota.Micros, b *Books, s *renamedKey) (left, withheld quota.Tokens) {
	surplus := s.surplus()
	underOldKeys := surplus + s.siblings.reservedBeside(s.oldKey, func(f oldKey) quota.Tokens {
		return p.heldBySilent(now, b, f.key, f.classes)
	})
	underSuccessor := p.heldBySilent(now, b, s.successor, b.classesOf(nil, s.successor, &s.account))
	return s.account.grantableAt(&b.accountContext) + surplus, underOldKeys + underSuccessor
}

// AwaitsRename reports whether a region still lacks its shares under the new name of a budget. If it got the new rules
// now, its requests would wait for them. It can stay true if there is no headroom, so the caller needs a timeout.
func (b *Books) AwaitsRename(region string) bool {
	r := b.region(region)
	if r == nil || !b.renames.inUse || !hasOlderRules(b, r) {
		return false
	}
	for shard := range r.lines {
		if r.lines[shard].stale || b.Len() <= sweepAccounts && lacksSuccessorShares(b, r, shard) {
			return true
		}
	}
	return awaitsDefaults(b, r)
}

// lacksSuccessorShares reports whether a line lacks its share of a renamed account that has enough left for the shares
// under both names.
func lacksSuccessorShares(b *Books, r *region, shard int) bool {
	for k, a := range b.shards[shard].accounts.all {
		class := a.limit.Class()
		if b.renames.lineages[class] == nil || a.used == 0 && len(a.holds) == 0 && !keepsShare(b, k, a) {
			continue
		}
		has := r.lines[shard].allowance(b.placeOf(k), []string{class}, present)
		if has < shareIn(b, r, a) && 2*allShares(b, a) <= a.grantableAt(&b.accountContext) {
			return true
		}
	}
	return false
}

func allShares(b *Books, a *account) (sum quota.Tokens) {
	for _, r := range b.regions {
		sum += shareIn(b, r, a)
	}
	return sum
}
