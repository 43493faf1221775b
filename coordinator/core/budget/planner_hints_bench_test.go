//go:build linux

package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// BenchmarkSpreadingUsage measures what a booked entry costs the leader, and how many hints it causes, when three
// regions report a third of the customers each. One hint for each entry is the answer to its own region.
func BenchmarkSpreadingUsage(b *testing.B) {
	const customers = 15_000
	for _, c := range []struct {
		name, block string
		cost        int
	}{
		{"small charges", "algorithm: fixed_window, enforcement: local_first", 1},
		{"a tenth of a step", "algorithm: fixed_window, enforcement: local_first", 500},
		{"token bucket", "algorithm: token_bucket", 500},
		{"sliding window", "algorithm: sliding_window_log", 1},
	} {
		b.Run(c.name, func(b *testing.B) {
			w := newWorld(b, 1, limit(1_000_000, "day", c.block), "ap", "eu", "us")
			w.pass(quota.Second)
			var entries [3][usage.Shards][]usage.Entry
			for i := range customers {
				e := new(w.check(c.cost, user(fmt.Sprint(i)))).Entry(tokens(c.cost))
				line := &entries[i%3][usage.ShardOf(e.Key)]
				*line = append(*line, e)
			}
			var leader longestStep
			hints := 0
			for b.Loop() {
				w.now += backgroundEvery
				for i, r := range w.books.regions {
					leader.of(func() { hints += w.reportAll(r, &entries[i]) })
				}
			}
			booked := float64(b.N * customers)
			b.ReportMetric(float64(hints)/booked, "hints/entry")
			b.ReportMetric(float64(leader.sum.Nanoseconds())/booked, "leader-ns/entry")
		})
	}
}

// reportAll books a batch of each line of a region, and returns how many hints the answers have.
func (w *world) reportAll(r *region, entries *[usage.Shards][]usage.Entry) (hints int) {
	req := usage.Request{Wall: began + w.now}
	for shard := range usage.Shards {
		last := r.lines[shard].last
		mark := w.planner.peer(r).lines[shard].mark.sent
		batch := usage.Batch{Shard: shard, ID: last + 1, Prev: last, Entries: entries[shard], Mark: mark}
		req.Batches = append(req.Batches, batch)
	}
	w.post(w.planner.Receive(w.now, began+w.now, w.books, r.name, &req))
	for _, a := range w.planner.Answer(w.now, w.books, r.name, &req).Answers {
		hints += len(a.Hints)
	}
	for w.planner.Sweep(w.now, w.books) {
		continue
	}
	return hints
}
