//go:build budgets

package budgets

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const newcomerRules = `domain: shop
descriptors:
  - {key: customer, rate_limit: {unit: year, requests_per_unit: 10000, quota: {algorithm: fixed_window}}}
  - {key: address, rate_limit: {unit: second, requests_per_unit: 100, quota: {on_store_failure: local_full}}}
`

// TestAnAgentStartsWithoutRedis starts one agent with a wrong address of Redis, and one while Redis is down.
func TestAnAgentStartsWithoutRedis(t *testing.T) {
	t.Parallel()
	c := startCoordinators(t, nil)
	c.eu = redistest.Run(t)
	c.startAgent(t, "eu-1", c.eu.URL(), c.Endpoints)
	for _, name := range []string{"us-1", "ap-1"} {
		c.startAgent(t, name, redistest.Run(t).URL(), c.Endpoints)
	}
	c.apply(t, newcomerRules)
	c.do(t, "block", "--domain", "shop", "customer=mallory")
	c.startAgent(t, "us-typo", "redis://"+harness.Address(t), c.Endpoints)
	c.checkEviction(t)

	must(t, c.eu.Save())
	must(t, c.eu.Kill())
	c.startAgent(t, "eu-2", c.eu.URL(), c.Endpoints)
	newcomer := c.agent("eu-2")
	var first answer
	must(t, harness.Retry(func() (err error) {
		first, err = newcomer.check("domain=shop&customer=mallory", 1)
		return err
	}))
	if first.admitted || first.Reason != "blocked" {
		t.Errorf("the first decision does not know the block: %+v", first)
	}
	must(t, newcomer.ready())
	_, err := newcomer.get("domain=shop&customer=ann", 7)
	must(t, err)
	_, err = newcomer.get("domain=shop&address=a", 1)
	must(t, err)
	// The region's share of the rate is 30, and two agents divide it. Under local_full, no other region pays for more.
	if ans, err := newcomer.check("domain=shop&address=b", 16); err != nil || ans.admitted {
		t.Errorf("more than its part of a rate: have %+v, %v", ans, err)
	}
	if c.agent("us-typo").ready() == nil {
		t.Error("an agent with a wrong address of Redis is ready")
	}

	must(t, c.eu.Restart(true))
	must(t, harness.Retry(func() error {
		var usage struct {
			Budgets []struct{ Used float64 }
		}
		err := c.read(&usage, "usage", "--domain", "shop", "customer=ann")
		if err == nil && (len(usage.Budgets) != 1 || usage.Budgets[0].Used != 7) {
			return fmt.Errorf("the books have %+v, after 7 were spent", usage.Budgets)
		}
		return err
	}))
	_, err = newcomer.get("domain=shop&address=b", 25)
	must(t, err)
}

// checkEviction changes the policy of eu's Redis while its agent runs, and asks doctor.
func (c *cluster) checkEviction(t *testing.T) {
	t.Helper()
	_, err := c.eu.Do("CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
	must(t, err)
	must(t, harness.Retry(func() error {
		stdout, _ := exec.Command(harness.Binary(t, "quoratectl"), "doctor", "--endpoints", c.Endpoints).Output()
		_, rest, _ := strings.Cut(string(stdout), "\neviction ")
		if !strings.Contains(rest, "Redis in eu has maxmemory-policy allkeys-lru. When it is full") {
			return errors.New("doctor does not name the policy:\n" + string(stdout))
		}
		if !strings.Contains(rest, "has appendonly off") { // as every server of these tests
			return errors.New("doctor does not warn of the lack of persistence:\n" + string(stdout))
		}
		return nil
	}))
}
