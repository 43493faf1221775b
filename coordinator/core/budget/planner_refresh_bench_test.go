//go:build linux

package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// idleRegion plays a region without traffic, which sends only the batches that the leader asks for.
type idleRegion struct {
	*world
	marks [usage.Shards]usage.Mark
	// leader has the planner's and the books' steps.
	leader        longestStep
	hints, rounds int
}

// BenchmarkResendingHints measures what it costs the leader to send one region the hints of all records again: in one
// cycle of the periodic refresh, and after an election by a node that has loaded a snapshot. The sweeps of a cycle are
// left out, because they run anyway.
func BenchmarkResendingHints(b *testing.B) {
	w := newWorld(b, 1, limit(1000, "month", withAllowances), "eu")
	w.pass(quota.Second)
	w.sites = nil
	m := new(Amendment)
	for i := range *benchedRecords {
		key := quota.Key(fmt.Sprintf("shop|user=%025d", i))
		m.Changes = append(m.Changes, Change{Key: key, Limit: new(tokens(1000)), Anchor: new(rules.Date(20260101 + i%10))})
	}
	w.post(w.planner.Amend(w.now, began+w.now, w.books, m))
	r := &idleRegion{world: w}
	w.elect()
	r.serveUntilIdle()

	b.Run("refresh", func(b *testing.B) {
		r.measure(b, func() {
			r.tick(refreshEvery)
			for shard := range usage.Shards {
				w.planner.sweep(w.now-w.term, w.books, shard)
			}
		})
	})
	b.Run("snapshot", func(b *testing.B) {
		r.measure(b, func() {
			r.tick(60 * quota.Second)
			w.reload()
			w.elect()
		})
	})
}

func (r *idleRegion) measure(b *testing.B, cause func()) {
	*r = idleRegion{world: r.world, marks: r.marks}
	for b.Loop() {
		cause()
		r.serveUntilIdle()
	}
	b.ReportMetric(float64(r.hints)/float64(b.N), "hints/op")
	b.ReportMetric(float64(r.rounds)/float64(b.N), "rounds/op")
	b.ReportMetric(r.leader.sum.Seconds()/float64(b.N), "leader-s/op")
	r.leader.report(b)
}

// tick lets some time pass, in which the region keeps calling.
func (r *idleRegion) tick(d quota.Micros) {
	r.now += d
	r.planner.peer(r.books.region("eu")).lastSeen = r.now - r.term
	r.post(Command{Now: began + r.now})
}

func (r *idleRegion) serveUntilIdle() {
	for {
		r.tick(backgroundEvery + PollFor)
		for more := true; more; {
			r.leader.of(func() { more = r.planner.Sweep(r.now-r.term, r.books) })
		}
		due, _ := r.planner.Due(r.now-r.term, r.books, "eu")
		if due == 0 {
			return
		}
		r.leader.of(func() { r.round(due) })
	}
}

func (r *idleRegion) round(lines usage.Set) {
	req := usage.Request{Wall: began + r.now}
	for shard := range lines.Each() {
		last := r.books.region("eu").lines[shard].last
		req.Batches = append(req.Batches, usage.Batch{Shard: shard, ID: last + 1, Prev: last, Mark: r.marks[shard]})
	}
	r.post(r.planner.Receive(r.now-r.term, began+r.now, r.books, "eu", &req))
	for _, a := range r.planner.Answer(r.now-r.term, r.books, "eu", &req).Answers {
		r.marks[a.Shard] = a.Mark
		r.hints += len(a.Hints)
	}
	r.rounds++
}
