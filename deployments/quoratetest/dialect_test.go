package quoratetest_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/quoratetest"
)

const tokensOfTeams = `
domain: models
dialect: envoyproxy
descriptors:
  - {key: hourly, rate_limit: {unit: hour, requests_per_unit: 10000, quota: {cold_start_wait: 5s}}}
  - {key: daily, rate_limit: {unit: day, requests_per_unit: 10000, quota: {cold_start_wait: 5s}}}
`

func startCluster(t *testing.T, cfg quoratetest.Config) *quoratetest.Cluster {
	t.Helper()
	c, err := quoratetest.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		http.DefaultClient.CloseIdleConnections()
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

func spend(t *testing.T, r *quoratetest.Region, key string, hits int) int {
	t.Helper()
	resp, err := http.Get(fmt.Sprintf("%s/v1/check?domain=models&%s=a&hits=%d", r.URL, key, hits))
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	return resp.StatusCode
}

// A cost that is more than a region's part is admitted as long as the whole limit has it, and counts once.
func TestCostsOfTheDialectUseTheWholeLimit(t *testing.T) {
	t.Parallel()
	c := startCluster(t, quoratetest.Config{Rules: tokensOfTeams})
	for _, key := range []string{"hourly", "daily"} {
		for i, hits := range []int{6000, 3000} {
			if have := spend(t, c.Regions[i], key, hits); have != http.StatusOK {
				t.Errorf("%s: %d hits in %s have the status %d", key, hits, c.Regions[i].Name, have)
			}
		}
	}
}

func TestAgentsWaitForTheFirstRules(t *testing.T) {
	t.Parallel()
	const why = "a.yaml:3: a mistake"
	c := startCluster(t, quoratetest.Config{Regions: []quoratetest.RegionConfig{{Name: "us"}}, WhyNoRules: func() error { return errors.New(why) }})
	us := c.Regions[0]
	for deadline := time.Now().Add(time.Minute); !strings.Contains(strings.Join(us.Agent.NotReady(), "; "), why); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the agent lacks %q", us.Agent.NotReady())
		}
	}
	if have := spend(t, us, "hourly", 1); have != http.StatusServiceUnavailable {
		t.Errorf("without rules: have the status %d, want 503", have)
	}
	if err := c.SetRules(t.Context(), tokensOfTeams); err != nil {
		t.Fatal(err)
	}
	if have := spend(t, us, "hourly", 1); have != http.StatusOK || len(us.Agent.NotReady()) > 0 {
		t.Errorf("with rules: have the status %d, and the agent lacks %q", have, us.Agent.NotReady())
	}
}
