package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster version 8 and older must keep their meaning.

// version8 is the behaviour of cluster version 8, as overrides of version9 (see version.go). It ignores allowances
// under the old name of a renamed budget when granting under the new one, so the remainder can be spent under both. Its
// closed periods lack Overdrawn, and it books all refunds of a batch after its charges.
type version8 struct{ version9 }

func (version8) lineages(*Books) map[string]*rules.Lineage { return nil }

func (version8) grantUncounted(b *Books, r *region, k quota.Key, a *account, proposed quota.Tokens) quota.Tokens {
	booked := &r.lines[usage.ShardOf(k)]
	if to := b.successorOf(k); to != "" && len(b.cfg.Older) > 0 {
		successor := b.peek(to)
		left := max(0, successor.leftAt(&b.accountContext))
		if left < booked.allowance(b.placeOf(k), b.classesOf(nil, k, a), present) {
			return left
		}
	}
	return min(proposed, booked.perKey.get(b.placeOf(k), present))
}

func (version8) chargedSuccessor(b *Books, _ quota.Key, a *account) {
	b.behaviour.requireFitAfterEdit(b, a)
}

func (version8) overdrawnAtEnd(*account) quota.Tokens { return 0 }

func (version8) earlyRefunds(entries []usage.Entry) (early, rest []usage.Entry) { return nil, entries }
