package operations

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestOnlyANewRegionRefusesAnEvictingRedis(t *testing.T) {
	t.Parallel()
	const rules = `{domain: edge, descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: 20}}]}`
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}, Rules: []string{rules}})
	evicting := func() *redistest.Server {
		return redistest.Run(t, "--maxmemory", "64mb", "--maxmemory-policy", "volatile-lru")
	}
	awaitReadiness := func(a *harness.Agent, status int, text string) {
		t.Helper()
		harness.Await(t, "/readyz says "+text, func() error {
			resp, err := http.Get("http://" + a.AdminAddr + "/readyz")
			if err != nil {
				return err
			}
			defer resp.Body.Close()
			body, err := io.ReadAll(resp.Body)
			if resp.StatusCode != status || !strings.Contains(string(body), text) {
				return fmt.Errorf("have %d: %s", resp.StatusCode, body)
			}
			return err
		})
	}
	redis := evicting()
	do := func(words ...string) {
		t.Helper()
		_, err := redis.Do(words...)
		harness.Must(t, err)
	}

	us := c.StartAgent(t, "us-1", redis.URL(), c.Endpoints, harness.PatientRedis)
	eu := c.StartAgent(t, "eu-1", evicting().URL(), c.Endpoints, harness.PatientRedis, "--redis-allow-eviction")
	awaitReadiness(eu, http.StatusOK, "")
	awaitReadiness(us, http.StatusServiceUnavailable, "set maxmemory-policy noeviction")
	do("CONFIG", "SET", "maxmemory-policy", "noeviction")
	awaitReadiness(us, http.StatusOK, "")

	us.Stop(t)
	do("CONFIG", "SET", "maxmemory-policy", "volatile-lru")
	do("FLUSHALL")
	awaitReadiness(c.StartAgent(t, "us-1", redis.URL(), c.Endpoints, harness.PatientRedis), http.StatusOK, "")
}
