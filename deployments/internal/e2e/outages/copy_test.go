package outages

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Somebody detaches a replica for a test, and starts an agent on it with the region's other settings.
func TestAnAgentOnACopyOfRedisLeavesTheRegionAlone(t *testing.T) {
	t.Parallel()
	redis := redistest.Run(t)
	s := startSite(t, layout{
		descriptors: []string{monthlyPlan("strict")}, redis: redis.URL(), agents: 2, isOneRegion: true,
		flags: []string{harness.PatientRedis},
	})
	copied := redistest.Run(t)
	harness.Must(t, copied.ReplicaOf(redis))
	harness.Must(t, copied.ReplicaOf(nil))

	var checks history
	s.start(&checks, flow{entry: "customer=acme", agents: s.us, perSecond: 10})
	s.cluster.StartAgent(t, "us-test", copied.URL(), s.cluster.Endpoints)
	harness.Await(t, "doctor names the stray agent", func() error {
		report, _, _ := harness.Output(s.cluster.Command("doctor")) // it fails when it finds something
		if !strings.Contains(string(report), "refuse us-test of region us") {
			return errors.New(string(report))
		}
		return nil
	})
	time.Sleep(3 * time.Second)
	s.stopClients()

	s.wantServed("checks", checks.all(), 0)
	s.awaitBilled(admittedHits(checks.all()), 0)
}
