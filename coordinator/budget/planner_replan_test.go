package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARenameReplansALargeShardInParts(t *testing.T) {
	const step = sweepAccounts / renameWeight
	x := newRollout(t, 1, limit(1000, "month", "algorithm: fixed_window, counter: a"))
	oldRules := x.cfg.Rules
	var customers []int
	var records []Change
	for n := 0; len(customers) < step+100; n++ {
		if k := keyOf(oldRules, n); ShardOf(k) == 0 {
			customers = append(customers, n)
			records = append(records, Change{Key: k, Limit: new(tokens(30_000))})
		}
	}
	x.post(x.planner.Amend(x.now, began+x.now, x.books, &Amendment{Changes: records}))
	x.pass(quota.Second)
	share, _ := x.books.Allowance("us", records[0].Key)

	largest := 0
	x.tamper = func(p *Posting) {
		for _, bk := range p.Bookings {
			largest = max(largest, len(bk.Wishes.Exceptions))
		}
	}
	x.propose(limit(1000, "month", "algorithm: fixed_window, counter: b"))
	x.pass(quota.Second)
	x.adopt("ap", "eu", "us")
	x.pass(3 * quota.Second)

	if largest != step {
		t.Errorf("the largest batch changes %d allowances, want %d", largest, step)
	}
	for _, n := range customers {
		if x.books.hasPerKey(keyOf(oldRules, n)) {
			t.Fatalf("customer %d still has an allowance under the old name", n)
		}
		if now, _ := x.books.Allowance("us", keyOf(x.cfg.Rules, n)); now != share {
			t.Fatalf("customer %d has an allowance of %s, want %s", n, now, share)
		}
	}
}
