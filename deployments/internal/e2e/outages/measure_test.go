package outages

import (
	"flag"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/sim/report"
)

var record = flag.Bool("record", false, "measure the Redis events of Benchmarks, and write sim/results/"+resultsFile)

const resultsFile = "redis-events.txt"

// aftermath is how long denials still count after Redis is back.
const aftermath = 12 * time.Second

var measuredEvents = []struct {
	name  string
	start func(*testing.T) failingRedis
}{
	{"none", func(t *testing.T) failingRedis { return failingRedis{url: hangingServer(t, 0).url, fail: func() {}} }},
	{"Sentinel, planned failover", plannedSentinelFailover},
	{"Sentinel, crash", func(t *testing.T) failingRedis { return crashUnderSentinel(t, detection) }},
	{"restart with data", func(t *testing.T) failingRedis { return restartingServer(t, true) }},
	{"restart without data", func(t *testing.T) failingRedis { return restartingServer(t, false) }},
	{"crash of a Cluster node", crashInCluster},
	{"hang", func(t *testing.T) failingRedis { return hangingServer(t, 15*time.Second) }},
}

// measuredColumns are those of measureEvent, after the event's name.
const measuredColumns = "event\tseconds\tstrict\tstrict, 200 ms\tstrict, windows\tstrict, all regions\t" +
	"local_first\tlocal_first, 200 ms\texcess, strict\texcess, local_first\tprobe p99, ms"

// TestRecordRedisEvents only measures. Benchmarks describes its method.
func TestRecordRedisEvents(t *testing.T) {
	if !*record {
		t.Skip("this measurement takes minutes; run it with -record")
	}
	commit, _, err := harness.Output(exec.Command("git", "describe", "--always", "--abbrev=12", "--dirty", "--exclude=*"))
	harness.Must(t, err)
	here := report.Here(strings.TrimSpace(string(commit)), time.Now())

	var text strings.Builder
	fmt.Fprintf(&text, "commit %s, %s, %s, %s\n", here.Commit, here.Go, here.CPU, here.Date)
	fmt.Fprintf(&text, "go test ./deployments/internal/e2e/outages -run RecordRedisEvents -record\n\n")
	fmt.Fprintf(&text, "Wrong denials of all requests, from the event until %v after it. ", aftermath)
	fmt.Fprintf(&text, "Excess is in requests, under 600 a minute.\n")
	fmt.Fprintf(&text, "The probe pings an idle process, and shows how busy the machine was.\n\n")
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, measuredColumns)
	for _, event := range measuredEvents {
		t.Run(event.name, func(t *testing.T) {
			row := event.name + "\t" + strings.Join(measureEvent(t, event.start(t)), "\t")
			t.Log(row)
			fmt.Fprintln(table, row)
		})
	}
	harness.Must(t, table.Flush())
	if !t.Failed() {
		harness.Write(t, "sim/results", resultsFile, text.String())
	}
}

// fairClients stay within token buckets of one kind of enforcement.
type fairClients struct {
	// steady limits have clients at half of them. Each request under hourly is the first of a client.
	steady []limit
	hourly limit
	// patient and hasty have the answers, by the callers' timeout.
	patient, hasty history
}

func newFairClients(isLocalFirst bool) *fairClients {
	bucket := func(requests int, per time.Duration) limit { return limit{requests, per, tokenBucket, isLocalFirst} }
	return &fairClients{
		steady: []limit{bucket(600, time.Minute), bucket(10, time.Second), bucket(2, time.Second)},
		hourly: bucket(100, time.Hour),
	}
}

func (c *fairClients) start(s *site) {
	for timeout, into := range map[time.Duration]*history{patient: &c.patient, hasty: &c.hasty} {
		for _, l := range c.steady {
			s.startSteady(into, l, timeout)
		}
		entry := c.hourly.of("new" + milliseconds(timeout) + "-")
		s.start(into, flow{entry: entry, clients: everNew, agents: s.us, perSecond: 2, timeout: timeout})
	}
}

// measureEvent returns the cells of measuredColumns.
func measureEvent(t *testing.T, redis failingRedis) []string {
	ofStrict := newFairClients(false)
	ofLocalFirst := newFairClients(true)
	windows := []limit{strict(240, time.Minute, fixedWindow), strict(240, time.Minute, slidingWindow)}
	descriptors := descriptorsOf(windows...)
	for _, c := range []*fairClients{ofStrict, ofLocalFirst} {
		descriptors = append(descriptors, descriptorsOf(append(c.steady, c.hourly)...)...)
	}
	s := startSite(t, layout{descriptors: descriptors, redis: redis.url, agents: 4})

	ofStrict.start(s)
	ofLocalFirst.start(s)
	var inWindows, inAllRegions history
	for _, l := range windows {
		s.startSteady(&inWindows, l, patient)
	}
	for _, l := range append(windows, ofStrict.steady...) {
		s.start(&inAllRegions, flow{entry: l.of("everywhere"), agents: s.oneOfEachRegion(), perSecond: l.perSecond() / 2})
	}
	var greedy [][2]*greedyClient
	for _, l := range []limit{ofStrict.steady[0], ofLocalFirst.steady[0]} {
		greedy = append(greedy, [2]*greedyClient{s.startGreedy(l, "greedy"), s.startGreedyInUS(l, "leased")})
	}

	time.Sleep(warmUp)
	event := timed(redis.fail)
	time.Sleep(aftermath)
	s.stopClients()

	cells := []string{fmt.Sprintf("%.0f", event.length().Seconds())}
	for _, h := range []*history{
		&ofStrict.patient, &ofStrict.hasty, &inWindows, &inAllRegions, &ofLocalFirst.patient, &ofLocalFirst.hasty,
	} {
		all := h.sentIn(span{event.from, event.to.Add(aftermath)})
		denied := slices.DeleteFunc(slices.Clone(all), answer.isAdmitted)
		t.Logf("%d of %d were denied\n%s", len(denied), len(all), listOf(denied, event.from))
		cells = append(cells, fmt.Sprintf("%d of %d", len(denied), len(all)))
	}
	for _, pair := range greedy {
		cells = append(cells, fmt.Sprintf("%.0f", max(pair[0].excess(), pair[1].excess())))
	}
	return append(cells, milliseconds(s.probe.p99()))
}
