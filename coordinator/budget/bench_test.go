package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const benchedRecords = 100_000

// manyRecords returns a world with customers who have a limit and an anchor of their own.
func manyRecords(b *testing.B) *world {
	w := newWorld(b, 1, limit(1000, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.pass(quota.Second)
	m := new(Amendment)
	for i := range benchedRecords {
		m.Changes = append(m.Changes, Change{Key: quota.Key(fmt.Sprintf("shop|user=%025d", i)), Limit: new(tokens(5000)), Anchor: new(rules.Date(20260101 + i%28))})
	}
	w.post(w.planner.Amend(w.now, began+w.now, w.books, m))
	return w
}

// An edit and the end of a period are one entry of the log each, for which all others wait.
func BenchmarkAnEditOfTheRules(b *testing.B) {
	w := manyRecords(b)
	w.cfg.Older = []*rules.Set{w.cfg.Rules}
	for i := 0; b.Loop(); i++ {
		w.edit(limit(1000+i%2, "month", fmt.Sprintf(`algorithm: fixed_window, starts: "0%d:00"`, i%2)))
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N*benchedRecords), "ns/record")
}

func BenchmarkTheEndOfAllPeriods(b *testing.B) {
	w := manyRecords(b)
	for b.Loop() {
		w.now += 31 * day
		post, _ := w.planner.clock.posting(w.now, began+w.now, w.books)
		w.post(post)
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N*benchedRecords), "ns/record")
}
