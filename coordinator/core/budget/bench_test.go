//go:build linux

package budget

import (
	"flag"
	"fmt"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

var benchedRecords = flag.Int("records", 100_000, "the records in the benchmarks of the books")

// longestStep finds the longest of the steps for which all entries of the log wait, by the CPU time of their thread.
type longestStep struct {
	longest, sum time.Duration
	steps        int
}

func (l *longestStep) of(step func()) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	began := threadTime()
	step()
	took := threadTime() - began
	l.longest = max(l.longest, took)
	l.sum += took
	l.steps++
}

func threadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // which Linux always has
	return time.Duration(t.Nano())
}

func (l *longestStep) report(b *testing.B) {
	b.ReportMetric(l.longest.Seconds()*1000, "ms/longest-step")
	b.ReportMetric(l.sum.Seconds()*1000/float64(l.steps), "ms/step")
}

// withClosedPeriods returns a world of the newest version, whose customers have as many closed periods as are kept.
func withClosedPeriods(b *testing.B, anchors int) *world {
	w := withRecords(b, *benchedRecords, anchors)
	for range KeptPeriods {
		w.now += 31 * day
		w.rollOverAll(new(longestStep))
	}
	return w
}

func BenchmarkAnEditOfTheRules(b *testing.B) {
	w := withClosedPeriods(b, 28)
	edits := map[string]func(i int) string{
		"raises":  func(i int) string { return limit(1001+i, "month", "algorithm: fixed_window") },
		"lowers":  func(i int) string { return limit(999-i%900, "month", "algorithm: fixed_window") },
		"renames": func(i int) string { return limit(1000, "month", fmt.Sprint("algorithm: fixed_window, counter: c", i)) },
		"starts": func(i int) string {
			return limit(1000, "month", fmt.Sprintf(`algorithm: fixed_window, starts: "0%d:00"`, 1+i%2))
		},
	}
	for _, name := range []string{"raises", "lowers", "starts", "renames"} {
		edit := edits[name]
		b.Run(name, func(b *testing.B) {
			var steps longestStep
			for i := 0; b.Loop(); i++ {
				steps.of(func() { w.edit(edit(i)) })
				w.rollOverAll(&steps)
				steps.of(w.checkAShard)
				if moved := len(w.books.Moves()) > 0; moved != (name == "renames") {
					b.Fatalf("the edit has moved accounts: %v", moved)
				}
			}
			steps.report(b)
		})
	}
}

// checkAShard books a batch that checks the allowances of all accounts of its shard.
func (w *world) checkAShard() {
	line := &w.books.region("eu").lines[0]
	line.stale = true
	w.post(Command{Region: "eu", Bookings: []Booking{{ID: line.last + 1, Prev: line.last}}})
}

// rollOverAll posts the time and the rollovers of ticks, until no shard is due.
func (w *world) rollOverAll(steps *longestStep) {
	for now := began + w.now; ; {
		post := Command{Now: now, Windows: windowsAt(w.books, now, nil), Turn: w.planner.sweeper.dueRollovers(w.books, now)}
		if post.Turn == 0 {
			return
		}
		steps.of(func() { w.post(post) })
	}
}

func BenchmarkTheEndOfAllPeriods(b *testing.B) {
	w := withClosedPeriods(b, 1)
	var steps longestStep
	for b.Loop() {
		w.now += KeepEvents + day // events go at the pace at which they came, and not in one step as here
		w.post(Command{Now: began + w.now})
		w.now += 23 * day
		w.rollOverAll(&steps)
	}
	steps.report(b)
}

func BenchmarkASnapshot(b *testing.B) {
	w := withClosedPeriods(b, 28)
	for _, a := range w.books.Accounts() {
		for _, r := range w.books.regions {
			w.books.allow(r, a.Key, w.books.account(a.Key), tokens(150))
			r.lines[usage.ShardOf(a.Key)].perKey.confirm()
		}
		if !w.books.hasPerKey(a.Key) {
			b.Fatalf("%s has no allowance of its own", a.Key)
		}
	}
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
