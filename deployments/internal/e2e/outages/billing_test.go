package outages

import (
	"encoding/csv"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// monthlyPlan returns a budget for the key customer that no test uses up.
func monthlyPlan(enforcement string) string {
	const rule = "{key: customer, rate_limit: {unit: month, requests_per_unit: 1000000, quota: {enforcement: %s}}}"
	return fmt.Sprintf(rule, enforcement)
}

// billed returns what the export has charged to all customers.
func (s *site) billed() (hits int) {
	export := s.cluster.Ctl(s.t, "usage", "--domain", "shop", "--period", "current", "-o", "csv", "--for", "program")
	rows, err := csv.NewReader(strings.NewReader(export)).ReadAll()
	harness.Must(s.t, err)
	column := slices.Index(rows[0], "charged")
	for _, row := range rows[1:] {
		charged, err := strconv.Atoi(row[column])
		harness.Must(s.t, err)
		hits += charged
	}
	return hits
}

// awaitBilled waits until the export has all admitted hits but mayLose, and no others.
func (s *site) awaitBilled(admitted, mayLose int) {
	harness.Await(s.t, "the admitted requests are billed", func() error {
		if billed := s.billed(); billed < admitted-mayLose || billed > admitted {
			return fmt.Errorf("%d of %d are billed, and at most %d may be lost", billed, admitted, mayLose)
		}
		return nil
	})
}

// pauseOfGuide returns for how long the guide pauses the writes of the old primary.
func pauseOfGuide(t *testing.T) time.Duration {
	t.Helper()
	page, err := os.ReadFile("docs/redis.md")
	harness.Must(t, err)
	const steps = `(?m)^redis-cli .* CLIENT PAUSE (\d+) WRITE\nredis-cli .* SENTINEL FAILOVER `
	found := regexp.MustCompile(steps).FindSubmatch(page)
	if found == nil {
		t.Fatal("docs/redis.md does not pause the primary before a failover")
	}
	pause, err := time.ParseDuration(string(found[1]) + "ms")
	harness.Must(t, err)
	return pause
}

// Plain checks have no copies, so a write to the old primary after the promotion is never billed. Without the pause,
// that is about half a second of traffic.
func TestTheGuidesFailoverLosesOnlyChecksInFlight(t *testing.T) {
	t.Parallel()
	const agents = 2
	pause := pauseOfGuide(t)
	w := startWatchedPair(t, detection)
	s := startSite(t, layout{
		descriptors: []string{monthlyPlan("local_first")}, redis: w.URL(), agents: agents, isOneRegion: true,
	})
	var checks history
	s.start(&checks, flow{entry: "customer=acme", agents: s.us, perSecond: 50})
	time.Sleep(5 * time.Second)

	failover := timed(func() {
		do(t, w.primary, "CLIENT", "PAUSE", milliseconds(pause), "WRITE")
		w.failOver()
	})
	s.awaitRecovery()
	time.Sleep(3 * time.Second)
	s.stopClients()

	if failover.length() > pause && slices.ContainsFunc(checks.sentIn(failover), s.probe.wasLate) {
		giveUp(t, fmt.Sprintf("the machine was so busy that the failover took %v", failover.length()))
	}
	admitted := admittedHits(checks.all())
	s.wantServed("checks", checks.all(), 1)
	s.awaitBilled(admitted, agents)
	t.Logf("the failover took %v; %d of %d admitted checks are billed", failover.length(), s.billed(), admitted)
}
