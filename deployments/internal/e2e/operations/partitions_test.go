package operations

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// These are the steps of "Change the number of partitions" in docs/redis.md.
func TestARegionChangesItsPartitionsWithoutLosingUsage(t *testing.T) {
	t.Parallel()
	const rules = `domain: shop
descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}}}]`
	const users = 40
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu"}, Rules: []string{rules}})
	old := redistest.RunCluster(t, 3, false).URL()
	twelve := old + "?partitions=12"

	serveAndStop := func(url, prefix string) {
		var agents []*harness.Agent
		for _, name := range []string{"eu-1", "eu-2"} {
			agents = append(agents, c.StartAgent(t, name, url, c.Endpoints, harness.PatientRedis, "--redis-prefix", prefix))
		}
		for _, a := range agents {
			harness.AwaitReady(t, "http://"+a.AdminAddr)
			for user := range users {
				harness.Await(t, "the user is admitted", func() error {
					if have := a.Check(t, fmt.Sprint("domain=shop&user=", user)); have.Status != http.StatusOK {
						return fmt.Errorf("have %d", have.Status)
					}
					return nil
				})
			}
		}
		for _, a := range agents {
			a.Stop(t)
		}
	}
	serveAndStop(old, "quorate:")

	mistaken := c.StartAgent(t, "eu-3", twelve, c.Endpoints, harness.PatientRedis)
	harness.Await(t, "an agent with the old prefix says why it is not ready", func() error {
		if log := mistaken.Log(t); !strings.Contains(log, "has 64 partitions") {
			return fmt.Errorf("have %s", log)
		}
		return nil
	})
	if have := harness.Get(t, "http://"+mistaken.AdminAddr+"/readyz"); have.Status == http.StatusOK {
		t.Error("it is ready")
	}
	mistaken.Stop(t)

	serveAndStop(twelve, "quorate:v2:")
	var usage struct{ Budgets []struct{ Used float64 } }
	harness.Must(t, json.Unmarshal([]byte(c.Ctl(t, "usage", "--domain", "shop", "-o", "json")), &usage))
	exact := 0
	for _, b := range usage.Budgets {
		if b.Used == 4 {
			exact++
		}
	}
	if exact != users {
		t.Errorf("want 4 requests of each of %d users, have %v", users, usage.Budgets)
	}
}
