//go:build gateways

package gateways

import (
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const lateCostRules = `domain: models
costs: after
descriptors:
  - key: team
    rate_limits:
      - name: rate
        unit: hour
        requests_per_unit: 400
        quota: {enforcement: local_first, ban: {denials_per_second: 1, after: 2s, within: 1m, for: 1h}}
      - {name: billed, unit: year, quota: {meter: true, counts: final}}
`

// Each team has ten open calls when something happens. The pauses outlast the sample's timeout of a second.
func TestGatewayEnvoyBillsLateCostsUnlessAnOperatorBlocks(t *testing.T) {
	t.Parallel()
	const calls, pause = 10, 1500 * time.Millisecond
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}, Rules: []string{lateCostRules}})
	redis := redistest.Run(t)
	agent := c.StartAgent(t, "us-1", redis.URL(), c.Endpoints, "--redis-timeout=1200ms", "--shed-load=false")
	harness.AwaitReady(t, agent.URL())
	held := newHeldCalls()
	envoy := samples[0]
	envoy.files = []string{"envoy/models.yaml"}
	envoy.edit = []string{"Bearer test", "Bearer " + harness.ClientToken}
	url := envoy.start(t, agent.HTTPAddr, agent.GRPCAddr, application(t, held.before(t, storingModel)))

	serveAcross := func(team string, n int, event func()) {
		held.serveAcross(t, n, func() (*http.Response, error) {
			body := strings.NewReader(`{"input": "HOLD"}`)
			req, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/v1/responses", body)
			req.Header.Set("X-Team", team)
			return http.DefaultClient.Do(req)
		}, event)
	}
	hammerUntilBlocked := func(query string) {
		harness.Await(t, query+" is blocked", func() error {
			if r := agent.Check(t, "domain=models&"+query); !strings.Contains(r.Body, "blocked") {
				return errors.New(r.Body)
			}
			return nil
		})
	}
	serveAcross("block", calls, func() {
		c.Ctl(t, "block", "--domain", "models", "team=block")
		hammerUntilBlocked("team=block&hits=0")
	})
	serveAcross("ban", calls, func() {
		agent.Check(t, "domain=models&team=ban&hits="+strconv.Itoa(answerTokens))
		hammerUntilBlocked("team=ban")
	})
	serveAcross("agent", calls, func() { agent.Signal(t, syscall.SIGSTOP) })
	time.Sleep(pause)
	agent.Signal(t, syscall.SIGCONT)
	serveAcross("redis", calls, func() { harness.Must(t, redis.Pause()) })
	time.Sleep(pause)
	harness.Must(t, redis.Resume())

	const served = calls * answerTokens
	want := map[string]int{"ban": served + answerTokens, "agent": served, "redis": served}
	harness.Await(t, "the export has what was served", func() error {
		if have := billedByTeam(t, c); !maps.Equal(have, want) {
			return fmt.Errorf("have %v, want %v", have, want)
		}
		return nil
	})
}

func billedByTeam(t *testing.T, c *harness.Cluster) map[string]int {
	t.Helper()
	export := c.Ctl(t, "usage", "--domain", "models", "--period", "all", "-o", "csv")
	rows, err := csv.NewReader(strings.NewReader(export)).ReadAll()
	harness.Must(t, err)
	billed := map[string]int{}
	for _, row := range rows {
		if charged, _ := strconv.Atoi(row[slices.Index(rows[0], "charged")]); charged > 0 {
			billed[row[slices.Index(rows[0], "team")]] += charged
		}
	}
	return billed
}
