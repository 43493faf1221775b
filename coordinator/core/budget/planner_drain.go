package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// An operator drains a region, which sets its weight to 0, before shutting it down. Its agents may then stop at any
// time, and any allowance that it still held would be stuck. So it has no shares. It gets allowances only for the keys
// whose requests still reach it, and this file recalls them when those stop.

// recallAfter is how long a drained region keeps the allowance of a key after its last charge.
const recallAfter = 5 * quota.Second

func isDrained(b *Books, r *region) bool {
	return !slices.ContainsFunc(b.cfg.Shares, func(s quota.Share) bool { return s.Region == r.name && s.Weight > 0 })
}

// noteDrainedUsage notes that a region has spent something of a key, if it is drained.
func (p *Planner) noteDrainedUsage(now quota.Micros, b *Books, r *region, k quota.Key) {
	if !isDrained(b, r) {
		return
	}
	pr := p.peer(r)
	if pr.lastUsed == nil {
		pr.lastUsed = map[quota.Key]quota.Micros{}
	}
	pr.lastUsed[k] = now
}

func (pr *peer) isUsing(k quota.Key) bool {
	_, is := pr.lastUsed[k]
	return is
}

// recallUnused recalls the allowances that drained regions have stopped using.
func (p *Planner) recallUnused(now quota.Micros, b *Books) {
	for _, r := range b.regions {
		pr := p.peer(r)
		for k, at := range pr.lastUsed {
			if now-at >= recallAfter {
				delete(pr.lastUsed, k)
				p.review(now, b, k)
			}
		}
	}
}

// Unspent counts, by rule ID, the keys for which a region still holds a positive per-key allowance.
func (b *Books) Unspent(region string) map[string]int64 {
	byRule := map[string]int64{}
	r := b.region(region)
	for shard := 0; r != nil && shard < usage.Shards; shard++ {
		perKey := &r.lines[shard].perKey
		for name, n := range perKey.all(&b.shards[shard]) {
			if n > 0 {
				byRule[ruleName(b, quota.Key(name))]++
			}
		}
		for name, n := range perKey.before {
			if n > 0 && perKey.get(b.placeOf(quota.Key(name)), present) <= 0 { // the region has yet to confirm the recall
				byRule[ruleName(b, quota.Key(name))]++
			}
		}
	}
	return byRule
}

// ruleName returns the ID of the rule that counts a key, or its domain if no rule has its budget.
func ruleName(b *Books, k quota.Key) string {
	if c, ok := b.classes[b.peek(k).limit.Class()]; ok {
		return c.Rule.ID
	}
	return domainOf(k)
}
