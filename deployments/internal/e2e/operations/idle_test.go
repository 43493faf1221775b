package operations

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/sim/bench/agentbench"
)

// One timer costs several wake-ups, because Go's scheduler and its monitor thread wake up with it.
func TestAnIdleAgentRarelyWakesUp(t *testing.T) {
	harness.SkipUnlessLinux(t, "/proc")
	t.Parallel()
	const rules = `{domain: shop, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 1000,
		quota: {algorithm: token_bucket}}}]}`
	const mostPerSecond = 160
	regions := harness.Start(t, rules, harness.PatientRedis).Regions()
	average := func() (wakeUps float64) {
		for _, r := range regions {
			n, err := agentbench.WakeUps(r.PID())
			harness.Must(t, err)
			wakeUps += float64(n) / float64(len(regions))
		}
		return wakeUps
	}
	harness.Await(t, "the agents have come to rest", func() error {
		began := time.Now()
		before := average()
		time.Sleep(4 * time.Second)
		have := (average() - before) / time.Since(began).Seconds()
		t.Logf("%.0f wake-ups a second", have)
		if have > mostPerSecond {
			return fmt.Errorf("have %.0f wake-ups a second, want at most %d", have, mostPerSecond)
		}
		return nil
	})
}
