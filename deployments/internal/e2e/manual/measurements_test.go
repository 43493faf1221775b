package manual

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// figures is the text of a file of results.
type figures struct {
	t          *testing.T
	path, text string
}

func results(t *testing.T, name string) figures {
	t.Helper()
	path := "../sim/results/" + name
	return figures{t, path, readPage(t, path).text}
}

// all returns the groups of each match. There is at least one.
func (f figures) all(pattern string) [][]string {
	f.t.Helper()
	found := regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(f.text, -1)
	if found == nil {
		f.t.Fatalf("%s has no %s: if its form has changed, change the pattern in this test", f.path, pattern)
	}
	return found
}

// one returns the first group of the first match.
func (f figures) one(pattern string) string { return f.all(pattern)[0][1] }

// sum adds the first groups of all matches.
func (f figures) sum(pattern string) (sum float64) {
	for _, m := range f.all(pattern) {
		sum += f.number(m[1])
	}
	return sum
}

func (f figures) number(text string) float64 {
	f.t.Helper()
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		f.t.Fatalf("%s: %v", f.path, err)
	}
	return n
}

// columns returns the numbers of the first row with this name that follows the text after.
func (f figures) columns(after, name string) []string {
	return strings.Fields(f.one(regexp.QuoteMeta(after) + `(?s:.*?)^ *` + regexp.QuoteMeta(name) + `  +(\d.*)$`))
}

// grouped puts commas between the thousands of a whole number.
func grouped(digits string) string {
	if len(digits) <= 3 {
		return digits
	}
	return grouped(digits[:len(digits)-3]) + "," + digits[len(digits)-3:]
}

// says fails unless the page has the text. Line breaks do not matter.
func (p page) says(t *testing.T, format string, args ...any) {
	t.Helper()
	if want := fmt.Sprintf(format, args...); !strings.Contains(strings.Join(strings.Fields(p.text), " "), want) {
		t.Errorf("%s differs from the recorded results; change it to say:\n\t%s", p.path, want)
	}
}

const (
	measurements = "../docs/measurements.md"
	frontPage    = "../README.md"
	changelog    = "../CHANGELOG.md"
)

// recordedJob turns the page's name of a workload into the one in the result files.
var recordedJob = strings.NewReplacer("rate limit and quota", "real job", "partitioned", "cut off")

const regionalPeer = "peer in each region"

// cleanResults is results for a file of jobs.
func cleanResults(t *testing.T, name string) figures {
	t.Helper()
	f := results(t, name)
	if strings.Contains(f.text, "NOT CLEAN") || strings.Contains(f.text, "warm-up ended") {
		t.Errorf("%s has rounds that do not measure their job: record it again", f.path)
	}
	return f
}

// ofJob returns a figure of a system in a job.
func (f figures) ofJob(job, system string, column int) float64 {
	return f.number(f.columns("\n"+job+":", system)[column])
}

// cpuRatio returns the CPU time of a job's first system, as times that of another.
func (f figures) cpuRatio(job, other string) float64 {
	return f.number(f.columns("", job+", to "+other)[0])
}

func TestTailLatenciesAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), cleanResults(t, "bench-latency.txt")
	const cpu, p50, p99, p999 = 1, 8, 9, 10
	for _, row := range p.table(t, "Tail latency") {
		job := "latency at " + row[0] + " a second"
		system := strings.NewReplacer("`", "", "envoyproxy/ratelimit", regionalPeer).Replace(row[1])
		of := func(column int) float64 { return f.ofJob(job, system, column) }
		p.says(t, "| %s | %s | %.1f | %.1f | %.1f | %.0f |", row[0], row[1], of(p50), of(p99), of(p999), of(cpu))
	}
}

// cpuRange is cpuRatio with the least and the largest ratio of a round.
func (f figures) cpuRange(job, other string) string {
	c := f.columns("", job+", to "+other)
	return fmt.Sprintf("%s (%s to %s)", c[0], c[1], c[2])
}

func TestFiguresOfTheRealJobAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), cleanResults(t, "bench-plan.txt")
	const all, agents, redis, coordinators, entries = 1, 2, 3, 4, 5
	for label, job := range map[string]string{"`strict`": "real job", "`local_first`": "plan"} {
		us := func(column int) float64 { return f.ofJob(job, "quorate", column) }
		p.says(t, "%s | %.0f | %.0f | %.0f | %.0f | %s |",
			label, us(all), us(agents), us(redis), us(coordinators), f.cpuRange(job, regionalPeer))
	}
	p.says(t, "in %.0f Raft entries a second", f.ofJob("plan", "quorate", entries))

	f = cleanResults(t, "bench-agent.txt")
	p.says(t, "a request takes %.1f times the CPU", f.cpuRatio("real job with records", "quorate, no records"))
}

func TestFiguresOfAGrowingRegionAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), cleanResults(t, "bench-scale.txt")
	const agents, redis = 2, 3
	for _, region := range growingRegions {
		job := "plan with " + region
		p.says(t, "| %s | %.0f | %.0f | %s |",
			region, f.ofJob(job, "quorate", agents), f.ofJob(job, "quorate", redis), f.cpuRange(job, "peer"))
	}
	p.says(t, "takes %.0f µs of one Redis, and %s times",
		f.ofJob("rate on 3 primaries", "quorate, one Redis", redis), f.one(`times one server's +(\S+)`))
	p.says(t, "take %s cores", f.columns("\n20 idle agents", "quorate")[0])
	readPage(t, changelog).says(t, "%s times the CPU", f.one(`primaries, times the baseline +(\S+)`))
}

func TestFiguresOfAgentsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-agent.txt")
	const perCPU, server, redis, toPeer = 1, 2, 3, 10
	for _, row := range p.table(t, "Single-agent throughput") {
		block := "\n" + strings.TrimSuffix(row[0], "s") + "s\n"
		ours, exact := f.columns(block, "quorate"), f.columns(block, "quorate, exact")
		p.says(t, "| %s | %s | %.1f | %.1f |", row[0], grouped(ours[perCPU]), f.number(ours[toPeer]), f.number(exact[toPeer]))
	}
	many := f.columns("10k keys, 50 callers", "quorate")
	p.says(t, "takes %s µs in the agent and %s in Redis; an empty handler takes %s",
		many[server], many[redis], f.columns("10k keys, 50 callers", "empty handler")[server])
	p.says(t, "prefetched tokens takes %s ns", f.one(`with prefetched tokens +(\d+)`))
	p.says(t, "`rate.Limiter` %s ns", f.one(`the sharded map, one key +(\d+)`))
}

func TestFiguresOfCoordinatorsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-coordinator.txt")
	const changes = 4
	p.says(t, "%s busy keys", grouped(f.one(`^(\d+) busy keys`)))
	p.says(t, "%s at a follower", f.one(`takes (\d+ bytes at the leader and \d+) at a follower`))
	p.says(t, "%s lease changes a second while keys become busy, and %s while",
		grouped(f.columns("", "keys become busy")[changes]),
		grouped(f.columns("", "requests move to another region")[changes]))
}

func TestFiguresOfTheLeaderAreTheRecordedOnes(t *testing.T) {
	f := results(t, "bench-leader.txt")
	millions := func(keys string) float64 {
		var runs []float64
		for _, m := range f.all(`Count/` + keys + ` .* (\d+) keys/s`) {
			runs = append(runs, f.number(m[1])/1e6)
		}
		slices.Sort(runs)
		return runs[len(runs)/2]
	}
	readPage(t, measurements).says(t, "%.1f million reported keys if it knows 100,000, and %.1f million if",
		millions("100000"), millions("10000000"))
}

func TestFiguresOfBudgetsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-budgets.txt")
	const cores, ended = 3, 7
	p.says(t, "has %s accounts without records", grouped(f.one(`^(\d+) accounts`)))
	p.says(t, "takes %s cores of the leader", f.columns("", "keys are active")[cores])
	for _, phase := range []string{"long keys fill the log", "all nodes take a snapshot", "the leader is killed"} {
		if f.columns("", phase)[ended] != "0" {
			t.Errorf("%s says that no session ends, but %s has one in %q", p.path, f.path, phase)
		}
	}

	f = results(t, "bench-customers.txt")
	p.says(t, "| %s bytes; %s with three closed periods", f.one(`one takes (\d+) bytes`), f.one(`an event (\d+)`))
	p.says(t, "import of %s | %s s |", grouped(f.one(`import of (\d+)`)), f.one(`import of \d+ takes (\S+) s`))
	p.says(t, "| %s a second |", grouped(f.one(`(\d+) single changes a second`)))
	p.says(t, "| %s s at most |", f.one(`(\S+) s at most`))
	p.says(t, "export of all | %s s", f.one(`export of all takes (\S+) s`))

	f = results(t, "bench-steps.txt")
	longest := func(name string) float64 { return f.number(f.one(name + `.* (\S+) ms/longest-step`)) }
	p.says(t, "%.0f ms of CPU for a raise, %.0f for a lower limit, %.0f for a rename, and %.0f for the end of all periods",
		longest("raises"), longest("lowers"), longest("renames"), longest("EndOfAllPeriods"))
}

func TestComparisonIsTheRecordedOne(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench.txt")
	const ours, static, gossip, localFirst = 0, 1, 3, 4
	const oursOver, staticOver, gossipOver, localFirstOver, used = 5, 6, 8, 9, 10
	for _, row := range p.table(t, "Comparison with other approaches") {
		c := f.columns("", recordedJob.Replace(row[0]))
		p.says(t, "| %s | %s | %s | %s | %s | %s | %s | %s |",
			row[0], c[ours], c[localFirst], c[static], c[gossip], c[localFirstOver], c[gossipOver], c[used])
		if c[oursOver] != "0" || c[staticOver] != "0" {
			t.Errorf("%s says that quorate and static never overshoot, but in %q they do", p.path, row[0])
		}
	}
	p.says(t, "fair share in %s ms", f.one(`^step to .*fair after (\d+) ms`))
}

func TestWrongDenialsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "small-limits.txt")
	for _, m := range f.all(`^\d.*\|.*$`) {
		p.says(t, "| %s |", m[0])
	}
	p.says(t, "The simulation has %s", f.one(`^with (a round trip .*)$`))
}

func TestFiguresOfRandomWorldsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "sweep.txt")
	whole := func(n float64) string { return grouped(fmt.Sprintf("%.0f", n)) }
	worlds := whole(f.sum(`^sweep +(\d+) random worlds`))
	if overshoot := f.sum(`^overshoot +(\S+) tokens`); overshoot > 0 {
		p.says(t, "largest overshoot of %.0f token", overshoot)
	} else {
		p.says(t, "No run exceeded the bound of a strict limit")
	}
	for _, m := range regexp.MustCompile(`(?m)^seed (\d+); see how`).FindAllStringSubmatch(f.text, -1) {
		hasSeed := func(path string) bool { return strings.Contains(readPage(t, path).text, "\nseed: "+m[1]+"\n") }
		if scenarios, _ := filepath.Glob("../sim/testdata/*/*.yaml"); !slices.ContainsFunc(scenarios, hasSeed) {
			t.Errorf("%s has a broken promise for seed %s, and no scenario keeps it", f.path, m[1])
		}
	}
	p.says(t, "%.0f failed a check, and %.0f hit a known limitation",
		f.sum(`^promises +BROKEN in (\d+)`), f.sum(`^promises .*known findings in (\d+)`))
	p.says(t, "In %s runs with %s simulated hours", worlds, whole(f.sum(`^ +(\S+) simulated hours in`)))
}

func TestOpenScenariosNameTheirKnownIssue(t *testing.T) {
	sections := anchors(readPage(t, "../docs/known-issues.md").text)
	issueLink := regexp.MustCompile(`docs/known-issues\.md#([\w-]+)`)
	open, _ := filepath.Glob("../sim/testdata/open/*.yaml")
	for _, file := range open {
		m := issueLink.FindStringSubmatch(readPage(t, file).text)
		if m == nil || !sections[m[1]] {
			t.Errorf("%s names no section of docs/known-issues.md; add a comment with that path and the anchor", file)
		}
	}
}

func TestFiguresOfRealFaultsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "soak.txt")
	offered := f.sum(`^offered +(\d+)`)
	p.says(t, "The overshoot was %.1f tokens", f.sum(`^overshoot +(\S+) tokens`))
	p.says(t, "%.1f %% were wrongly denied and %.1f %% got no decision",
		100*f.sum(`^wrong denials (\d+)`)/offered, 100*f.sum(`^no decision +(\d+)`)/offered)
	p.says(t, "between the faults, %.1f %%",
		100*f.sum(`^without fault (\d+)`)/f.sum(`^without fault \d+ wrong denials of (\d+)`))
	growth := 0.0
	for _, m := range f.all(`^  \S+ +([\d.]+) +[\d.]+ +([\d.]+)`) {
		growth = max(growth, f.number(m[2])-f.number(m[1]))
	}
	p.says(t, "grew by more than %.1f MB", growth)
	found := map[string]bool{}
	for _, m := range results(t, "mutants.txt").all(`^([a-z][a-z0-9-]+)  +[A-Z]\S*.* (?:\d+|-)$`) {
		if !strings.Contains(m[0], "NOT FOUND") {
			found[m[1]] = true
		}
	}
	p.says(t, "The tests find all %d ", len(found))
}
