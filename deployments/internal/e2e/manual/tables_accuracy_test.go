package manual

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func comparisonTable(m *markdown) {
	f := results(m.t, "bench.txt")
	const ours, static, gossip, localFirst = 0, 1, 3, 4
	const oursOver, staticOver, gossipOver, localFirstOver, used, waited = 5, 6, 8, 9, 10, 11
	m.header("workload", "wrong denials, %: `strict`", "`local_first`", "static", "gossip",
		"overshoot, requests: `local_first`", "gossip", "`strict`: utilization, %", "waited, %")
	shown := []int{ours, localFirst, static, gossip, localFirstOver, gossipOver, used, waited}
	for _, workload := range []string{
		"new users, a page each", "1000 small limits", "one busy of 3, share 0.9", "greedy against polite",
		"flash everywhere", "a region is cut off", "follow the sun", "hopping every 2 s", "costs from 1 to burst",
	} {
		c := f.columns("", workload)
		if c[oursOver] != "0" || c[staticOver] != "0" {
			m.t.Errorf("the page says that strict and static never overshoot, but in %q they do", workload)
		}
		row := []string{strings.Replace(workload, "cut off", "partitioned", 1)}
		for _, i := range shown {
			row = append(row, c[i])
		}
		m.cells(row...)
	}
	m.sources(f)
	m.line("After a step in demand, a region has its fair share in %s.", f.one(`^step to .*fair after (\S+ m?s)`))
}

func smallLimitsTable(m *markdown) {
	f := results(m.t, "small-limits.txt")
	m.header("limit", "2 regions", "3 regions", "5 regions", "12 regions", "30 regions")
	for _, row := range f.all(`^\d.*\|.*$`) {
		m.cells(row[0])
	}
	m.sources(f)
	m.line("The simulation has %s.", f.one(`^with (a round trip .*)$`))
}

func gameDayTable(m *markdown) {
	f := results(m.t, "game-day.txt")
	lines := strings.Split(f.one(`(?s)^(limit  .*?)\n\n`), "\n")
	m.header(cells(lines[0])...)
	for _, line := range lines[1:] {
		m.cells(cells(line)...)
	}
	m.sources(f)
}

func redisEventsTable(m *markdown) {
	f := results(m.t, "redis-events.txt")
	m.header("event", "duration, s", "wrong denials, %: `strict`", "with 200 ms", "windows", "in all regions",
		"`local_first`", "with 200 ms", "overshoot, requests: `strict`", "`local_first`")
	for _, line := range f.all(`^.*  \d+ of \d+  .*$`) {
		row := cells(line[0])
		for i, cell := range row[1:] {
			if denied, sent, ok := strings.Cut(cell, " of "); ok {
				row[1+i] = fmt.Sprintf("%.1f", 100*f.number(denied)/f.number(sent))
			}
		}
		m.cells(row[:len(row)-1]...) // without the probe
	}
	m.sources(f)
}

// sweepTotals are those of all sweeps in a file.
type sweepTotals struct{ runs, hours, failed, known float64 }

func sweepOf(f figures) (s sweepTotals) {
	s.runs = f.sum(`^sweep +(\d+) random worlds`)
	s.hours = f.sum(`(\S+) simulated hours in`)
	if strings.Contains(f.text, "BROKEN") {
		s.failed = f.sum(`BROKEN in (\d+)`)
	}
	if strings.Contains(f.text, "known findings in") {
		s.known = f.sum(`known findings in (\d+)`)
	}
	return s
}

type mutantTotals struct{ all, found, bySimulation int }

// mutantsOf counts a mutant that has several rows by its last one.
func mutantsOf(f figures) (n mutantTotals) {
	foundBy := map[string]string{}
	for _, m := range f.all(`^([a-z][a-z0-9-]+)  +([A-Z].*?) +(?:\d+|-)$`) {
		foundBy[m[1]] = m[2]
	}
	n.all = len(foundBy)
	for _, by := range foundBy {
		if by == "NOT FOUND" {
			continue
		}
		n.found++
		if !strings.HasPrefix(by, "Test") {
			n.bySimulation++
		}
	}
	return n
}

func simulationsTable(m *markdown) {
	sweep := results(m.t, "sweep.txt")
	mutants := results(m.t, "mutants.txt")
	s := sweepOf(sweep)
	bugs := mutantsOf(mutants)
	m.header("what", "result")
	m.line("| runs | %s, with %s simulated hours |", rounded(s.runs), rounded(s.hours))
	m.line("| runs that failed a check | %.0f |", s.failed)
	m.line("| runs that met a known limitation, like starving callers | %.0f |", s.known)
	const withoutFaults = `^  default settings, no Redis faults: in `
	m.line("| runs without Redis faults in which callers saw a strict limit with default settings exceeded | %s of %s |",
		rounded(sweep.sum(withoutFaults+`(\d+)`)), rounded(sweep.sum(withoutFaults+`\d+ of (\d+)`)))
	m.line("| injected bugs that are found | %d of %d; %d by simulations |", bugs.found, bugs.all, bugs.bySimulation)
	m.sources(sweep, mutants)
}

func TestAScenarioKeepsEachRecordedFailure(t *testing.T) {
	f := results(t, "sweep.txt")
	for _, m := range regexp.MustCompile(`(?m)^seed (\d+); see how`).FindAllStringSubmatch(f.text, -1) {
		hasSeed := func(path string) bool { return strings.Contains(readPage(t, path).text, "\nseed: "+m[1]+"\n") }
		if scenarios, _ := filepath.Glob("../sim/testdata/*/*.yaml"); !slices.ContainsFunc(scenarios, hasSeed) {
			t.Errorf("%s has a broken promise for seed %s, and no scenario keeps it", f.path, m[1])
		}
	}
}
