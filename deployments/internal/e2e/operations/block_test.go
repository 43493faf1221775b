package operations

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// CONTRIBUTING.md names this test as the one to copy.
func TestABlockReachesARegionAfterItsPartition(t *testing.T) {
	t.Parallel()
	const rules = `{domain: shop, descriptors: [{key: user, rate_limit: {unlimited: true}}]}`
	d := harness.Start(t, rules, harness.PatientRedis)

	d.AP.Link.Cut()
	d.Ctl(t, "block", "--domain", "shop", "user=ann", "--for", "1h", "--reason", "abuse")
	if have := d.AP.Check(t, "domain=shop&user=ann"); have.Status != http.StatusOK {
		t.Fatalf("in the partition: have %d, want 200", have.Status)
	}
	d.AP.Link.Heal()
	harness.Await(t, "ap denies ann", func() error {
		if have := d.AP.Check(t, "domain=shop&user=ann"); have.Status != http.StatusTooManyRequests {
			return fmt.Errorf("have %d", have.Status)
		}
		return nil
	})
}

func TestABlockSaysThatAgentsInShadowModeIgnoreIt(t *testing.T) {
	t.Parallel()
	const rules = `{domain: shop, descriptors: [{key: user, rate_limit: {unlimited: true}}]}`
	d := harness.Start(t, rules, harness.PatientRedis, "--shadow-mode")
	harness.Await(t, "the command names the regions", func() error {
		have := d.Ctl(t, "block", "--domain", "shop", "user=ann")
		if !strings.Contains(have, "without effect at the agents in ap, eu, us") {
			return fmt.Errorf("have %s", have)
		}
		return nil
	})
}
