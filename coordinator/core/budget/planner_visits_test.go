package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// No default has headroom while accounts are behind, but the last rollover can overtake a round that was planned then.
func TestARoundThatARolloverOvertakesVisitsFewShards(t *testing.T) {
	w := withRecords(t, sweepAccounts+1000, 1)
	w.edit(limit(1000, "month", "algorithm: fixed_window, counter: plan"))
	if w.books.Behind() == 0 {
		t.Fatal("no account is behind")
	}
	us := w.books.region("us")
	var req usage.Request
	for shard := range us.lines {
		last := us.lines[shard].last
		req.Batches = append(req.Batches, usage.Batch{Shard: shard, ID: last + 1, Prev: last})
	}
	round := w.planner.Receive(w.now, began+w.now, w.books, "us", &req)
	w.post(Command{Turn: usage.All})
	w.post(round)

	class := w.cfg.Rules.Budgets()[0].Limit.Class()
	visited := func() (accounts int) {
		for shard := range us.lines {
			if us.lines[shard].defaults.get(class, present) > 0 {
				accounts += w.books.shards[shard].accounts.len()
			}
		}
		return accounts
	}
	if n := visited(); n > sweepAccounts {
		t.Errorf("one entry lets the defaults of %d accounts grow", n)
	}
	w.pass(quota.Second / 2)
	if n := visited(); n != w.books.Len() {
		t.Errorf("later rounds give a default to %d of %d accounts", n, w.books.Len())
	}
}
