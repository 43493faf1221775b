package manual

import (
	"fmt"
	"testing"
)

func TestFiguresOfManyRegionsAndRulesAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-cost.txt")
	both := func(row string) (now, baseline float64) {
		c := f.columns("", row)
		return f.number(c[0]), f.number(c[1])
	}
	now, baseline := both("rollout in 30 regions, CPU ms")
	p.says(t, "one-line edit | %.2f s | %.1f s |", now/1000, baseline/1000)
	for label, row := range map[string]string{
		"relative to 3 regions":         "30 regions, times 3 regions",
		"relative to the usual":         "empty round after an edit that a region misses, times the usual",
		"the same with 1,000 customers": "that round after an edit that a region misses, times the usual",
	} {
		now, baseline := both(row)
		p.says(t, "%s | %.1f | %.0f |", label, now, baseline)
	}
	p.says(t, "ten times the rules | %.1f |", f.number(f.one(`ten times the rules, times the usual +(\S+)`)))
	for _, row := range []string{"one budget", "1,000 unused budgets"} {
		now, baseline := both("cross-region bytes for a check, " + row)
		p.says(t, "%s | %.0f | %s |", row, now, grouped(fmt.Sprintf("%.0f", baseline)))
	}
	growth := func(of string) string { return f.one(of + `'s growth for each edit, kB +(\S+)`) }
	p.says(t, "grows by %s kB an edit, and an agent's by %s kB", growth("leader"), growth("agent"))
}
