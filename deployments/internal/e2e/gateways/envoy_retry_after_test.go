//go:build gateways

package gateways

import (
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// Each team has an hourly and a yearly limit. For the team "either", they are alternatives.
const twoLimits = `domain: models
enforcement: local_first
descriptors:
  - {key: team, value: either, quota_mode: true, rate_limit: &hourly {unit: hour, requests_per_unit: 1}}
  - {key: plan, value: either, quota_mode: true, rate_limit: &yearly {unit: year, requests_per_unit: 1,
      quota: {algorithm: token_bucket}}}
  - {key: team, rate_limit: *hourly}
  - {key: plan, rate_limit: *yearly}
`

func TestGatewayEnvoyAgreesOnRetryAfter(t *testing.T) {
	const hour, year = 3600, 365 * 24 * 3600
	agent := startAgents(t, folderWith(t, twoLimits), 1, net.Listen)[0]
	envoy := samples[0]
	envoy.files = []string{"envoy/models.yaml"}
	const plan = "- actions: [{request_headers: {header_name: x-team, descriptor_key: plan}}]"
	envoy.edit = append([]string{"  hits_addend: {number: 0}", plan}, envoy.edit...)
	url := envoy.start(t, agent.http, agent.grpc, application(t, func(http.ResponseWriter, *http.Request) {}))

	for team, want := range map[string]int{"either": hour, "both": year} {
		verify := func(via string, h http.Header) error {
			have, _ := strconv.Atoi(h.Get("Retry-After"))
			if have > want || have < want-2*int(harness.Patience.Seconds()) {
				return fmt.Errorf("%s via %s: have Retry-After %d, want nearly %d", team, via, have, want)
			}
			return nil
		}
		viaEnvoy := func() error { return verify("Envoy", harness.Get(t, url, "X-Team", team).Header) }
		harness.Await(t, "both limits are spent", viaEnvoy)
		body := fmt.Sprintf(`{"domain": "models", "descriptors": [{"team": %q}, {"plan": %[1]q}]}`, team)
		for range 20 { // most of these denials are cached
			harness.Must(t, viaEnvoy())
			resp, err := http.Post("http://"+agent.http+"/v1/check", "application/json", strings.NewReader(body))
			harness.Must(t, err)
			resp.Body.Close()
			harness.Must(t, verify("HTTP", resp.Header))
		}
	}
}
