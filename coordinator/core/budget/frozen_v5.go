package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Frozen: logs of cluster version 5 and older must keep their meaning.

// version5 is the behaviour of cluster version 5, as overrides of version6 (see version.go). It applies an edit of the
// rules to all accounts in one log entry, and never postpones the recheck of a shard. Later versions spread that work
// out.
type version5 struct{ version6 }

func (version5) recountAll(b *Books, _ Config, moved bool, single map[quota.Key]bool) {
	if moved {
		b.moveAccounts()
	}
	b.recountSingles(single)
	for i := range b.shards {
		for k, a := range b.shards[i].accounts.all {
			b.recount(k, a)
			b.followPlans(a, b.plans.of(k, a.limit.Class())) // there are plans only in an upgrade to version 12 or later
		}
	}
}

// moveAccounts moves the accounts of renamed budgets to their new keys. They still have the limits from before the
// edit.
func (b *Books) moveAccounts() {
	for i := range b.shards {
		var leaving []quota.Key
		for k, a := range b.shards[i].accounts.all {
			if b.mayMove(a) {
				leaving = append(leaving, k)
			}
		}
		slices.Sort(leaving) // several can have the same successor
		for _, k := range leaving {
			if successor := b.successorByRules(k); successor != "" {
				b.move(k, successor)
			}
		}
	}
}

func (version5) rechecks(*bookedLine, *account) bool { return true }

func (version5) needsPerKey(_ *Books, _ *bookedLine, _ string, largest, headroom quota.Tokens) bool {
	return largest > headroom
}
