package budget

import (
	"flag"
	"fmt"
	"testing"
	"time"
)

var benchedRecords = flag.Int("records", 100_000, "the records in the benchmarks of the books")

// longestStep finds the longest of the steps for which all entries of the log wait.
type longestStep struct{ longest time.Duration }

func (l *longestStep) of(step func()) {
	began := time.Now()
	step()
	l.longest = max(l.longest, time.Since(began))
}

func (l *longestStep) report(b *testing.B) {
	b.ReportMetric(l.longest.Seconds()*1000, "ms/longest-step")
}

func BenchmarkAnEditOfTheRules(b *testing.B) {
	for name, edit := range map[string]func(i int) string{
		"raises":  func(i int) string { return limit(1001+i, "month", "algorithm: fixed_window") },
		"lowers":  func(i int) string { return limit(999-i%900, "month", "algorithm: fixed_window") },
		"renames": func(i int) string { return limit(1000, "month", fmt.Sprint("algorithm: fixed_window, counter: c", i)) },
		"starts": func(i int) string {
			return limit(1000, "month", fmt.Sprintf(`algorithm: fixed_window, starts: "0%d:00"`, 1+i%2))
		},
	} {
		b.Run(name, func(b *testing.B) {
			w := withRecords(b, *benchedRecords, 28)
			var steps longestStep
			for i := 0; b.Loop(); i++ {
				steps.of(func() { w.edit(edit(i)) })
				w.turnAll(&steps)
			}
			steps.report(b)
		})
	}
}

// turnAll posts the time and the turns of ticks, until no shard is due.
func (w *world) turnAll(steps *longestStep) {
	for now := began + w.now; ; {
		post := Posting{Now: now, Windows: w.books.windowsAt(now, nil), Turn: w.planner.sweeper.turn(w.books, now)}
		if post.Turn == 0 {
			return
		}
		steps.of(func() { w.post(post) })
	}
}

func BenchmarkTheEndOfAllPeriods(b *testing.B) {
	w := withRecords(b, *benchedRecords, 1)
	var steps longestStep
	for b.Loop() {
		w.now += 31 * day
		w.turnAll(&steps)
	}
	steps.report(b)
}

func BenchmarkASnapshot(b *testing.B) {
	w := withRecords(b, *benchedRecords, 28)
	var steps longestStep
	for b.Loop() {
		var c *Copy
		steps.of(func() { c = w.books.BeginCopy() })
		for more := true; more; {
			steps.of(func() { more = c.Step() })
		}
		c.End()
	}
	steps.report(b)
}
