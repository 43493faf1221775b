package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A local-first budget admits beyond allowances, so other regions can spend what an unreachable region holds. That
// region's allowance is then "overdrawn": say 300, while the customer has 50 left. Its table changes only with its next
// batch, so until then it must not be sent that table uncorrected:
//
//   - Agents whose store is unavailable get a copy that is cut to what is left.
//   - A store that has lost its data needs the exact table, because later answers bring only changes. So it also
//     gets the hints of the overdrawn keys. These cap the allowances until the line has a Mark, which is sent only
//     after the cuts.

// isOverdrawn reports whether a region's allowance for a local-first budget is more than the customer has left.
func isOverdrawn(b *Books, r *region, k quota.Key, a *account) bool {
	if a == nil || !a.limit.IsLocalFirstBudget() {
		return false
	}
	allowance := r.lines[usage.ShardOf(k)].allowance(a.place, []string{a.limit.Class()}, present)
	return allowance > max(0, a.leftAt(&b.accountContext))
}

// overdrawn returns the overdrawn keys of a line, sorted. Once this leader has swept the shard, they are all among the
// keys flagged for replanning. Before that, it scans the shard.
func (p *Planner) overdrawn(b *Books, r *region, shard int) (all []quota.Key) {
	if len(p.local.of(b.cfg.Rules, shard)) == 0 {
		return nil
	}
	candidates := maps.Keys(p.peer(r).lines[shard].toReplan)
	if p.sweeper.at[shard] == 0 || len(p.sweeper.unreviewed[shard]) > 0 {
		candidates = b.shards[shard].accounts.keys
	}
	for k := range candidates {
		if isOverdrawn(b, r, k, b.account(k)) {
			all = append(all, k)
		}
	}
	slices.Sort(all)
	return all
}

// cutOverdrawn lowers the allowances of overdrawn keys to what is left, in a copy of a line's table.
func cutOverdrawn(b *Books, t *usage.Table, overdrawn []quota.Key) {
	if len(overdrawn) == 0 {
		return
	}
	perKey := map[string]quota.Tokens{}
	for _, k := range overdrawn {
		perKey[string(k)] = max(0, b.account(k).leftAt(&b.accountContext))
	}
	for _, e := range t.Exceptions {
		if left, isCut := perKey[e.Name]; !isCut || e.Tokens < left {
			perKey[e.Name] = e.Tokens
		}
	}
	t.Exceptions = listOf(perKey)
}
