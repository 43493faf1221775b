package operations

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// The region's agent is down from before the forced removal until the region is added again, as docs/failover.md says.
// So its Redis goes from one configuration to another with the same share.
func TestAReturningRegionDoesNotSpendItsShareAgain(t *testing.T) {
	t.Parallel()
	const rules = `{domain: shop, descriptors: [{key: user, rate_limit:
  {unit: second, unit_multiplier: 15, requests_per_unit: 100, quota: {enforcement: strict}}}]}`
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}, Rules: []string{rules}})
	us := c.StartAgent(t, "us-1", redistest.Run(t).URL(), c.Endpoints, harness.PatientRedis)
	eu := c.StartAgent(t, "eu-1", redistest.Run(t).URL(), c.Endpoints, harness.PatientRedis)
	awaitRules := func() {
		harness.AwaitReady(t, us.URL())
		harness.AwaitReady(t, eu.URL())
		harness.Await(t, "all regions have the rules", func() error {
			stdout, stderr, err := harness.Output(c.Command("rules", "get"))
			if have := string(stdout) + string(stderr); !strings.Contains(have, "in force now") {
				return fmt.Errorf("have %s", have)
			}
			return err
		})
	}
	spend := func(a *harness.Agent, user, hits int) error {
		if have := a.Check(t, fmt.Sprintf("domain=shop&user=%d&hits=%d", user, hits)); have.Status != http.StatusOK {
			return fmt.Errorf("have %d", have.Status)
		}
		return nil
	}
	awaitRules()
	eu.Kill(t)
	c.Ctl(t, "regions", "rm", "eu", "--force")

	admitted := 95
	var user int
	var start time.Time
	harness.Await(t, "us admits nearly the whole limit", func() error {
		user++
		start = time.Now()
		return spend(us, user, admitted)
	})
	c.Ctl(t, "regions", "add", "eu")
	eu.Start(t)
	awaitRules()
	for _, hits := range []int{40, 20, 10, 5} {
		if spend(eu, user, hits) == nil {
			admitted += hits
		}
	}
	if bound := 100 + time.Since(start).Seconds()*100/15; float64(admitted) > bound {
		t.Errorf("%d hits were admitted, and one counter admits %.0f", admitted, bound)
	}
	harness.Await(t, "eu serves the user again", func() error { return spend(eu, user, 5) })
}
