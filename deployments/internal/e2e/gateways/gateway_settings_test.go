//go:build gateways

package gateways

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// Envoy lets a request pass uncounted if the answer is late. So an agent that waits for a first lease answers before
// Envoy's timeout, as on_cold_start says.
func TestGatewayEnvoyIsAnsweredBeforeItsTimeout(t *testing.T) {
	for policy, want := range map[string]int{"deny": http.StatusTooManyRequests, "admit": http.StatusOK} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			us := cluster(t, `domain: api
descriptors:
  - key: user
    rate_limit: {unit: minute, requests_per_unit: 100, quota: {standing_share: 0, cold_start_wait: 5s, on_cold_start: `+policy+`}}
`).Regions[0]
			envoy := samples[0]
			envoy.edit = []string{checkTimeout("1s"), checkTimeout("0.02s")} // Envoy's default
			url := envoy.start(t, us.URL, us.GRPCAddr, application(t, func(http.ResponseWriter, *http.Request) {}))
			us.Cut(true) // no lease comes, and the session lasts some more seconds

			// On a busy machine some answers are late. If the agent ignores the timeout, all are.
			client := from(t, "127.0.0.1")
			for user := range 50 {
				status, header := client.get(url, "X-User", fmt.Sprint(user))
				if status == want && header.Get("X-RateLimit-Limit") != "" {
					return
				}
			}
			t.Errorf("no first request was counted and got the status %d", want)
		})
	}
}

// docs/gateways.md names these two settings for the status and the body of a denial.
func TestGatewayEnvoyCustomizesADenial(t *testing.T) {
	t.Parallel()
	us := cluster(t, `domain: api
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 0}}
`).Regions[0]
	envoy := envoySetup().with(
		"rate_limited_as_resource_exhausted: true # for", "rate_limited_status: {code: 503} # for",
		"route_config:", `local_reply_config:
                  mappers: [{filter: {response_flag_filter: {flags: [RL]}}, body: {inline_string: Slow down.}}]
                route_config:`)
	agents := []runningAgent{{http: us.URL, grpc: us.GRPCAddr}}
	url := envoy.start(t, agents, application(t, func(http.ResponseWriter, *http.Request) {}))

	have := harness.Get(t, url, "X-User", "ann")
	if have.Status != http.StatusServiceUnavailable || have.Body != "Slow down." {
		t.Errorf("have %d %q", have.Status, have.Body)
	}
}

// loadBalancer is the address that the agents of these tests trust.
const loadBalancer = "127.0.60.1"

// With the changes of "Behind a load balancer" in docs/gateways.md, each client has a limit of its own, and cannot choose its
// address.
func TestGatewaysBehindALoadBalancer(t *testing.T) {
	changes := map[string]sample{
		"envoy": {edit: []string{"use_remote_address: true", "use_remote_address: true\n                xff_num_trusted_hops: 1"}},
		"nginx": {edit: []string{"X-Forwarded-For $remote_addr", "X-Forwarded-For $proxy_add_x_forwarded_for"}},
		"caddy": {edit: []string{":10080 {", "{\nadmin off\nservers {\ntrusted_proxies static " + loadBalancer + "/32\n}\n}\n:10080 {"}},
		"traefik": {
			edit: []string{"forwardAuth:", "forwardAuth:\n        trustForwardHeader: true"},
			more: " --entrypoints.web.forwardedHeaders.trustedIPs=" + loadBalancer,
		},
		"haproxy": {edit: []string{"txn.f:src()", `txn.sf:req_fhdr("x-forwarded-for") .. ", " .. txn.f:src()`}},
	}
	us := cluster(t, fewRequests).Regions[0]
	app := application(t, func(http.ResponseWriter, *http.Request) {})
	for i, s := range samples {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			s.edit, s.more = slices.Concat(changes[s.name].edit, s.edit), s.more+changes[s.name].more
			url, balancer := s.start(t, us.URL, us.GRPCAddr, app), from(t, loadBalancer)
			for n := range 2 {
				address, admitted := fmt.Sprintf("198.51.100.%d", 1+2*i+n), 0
				for try := range 8 {
					forwarded := fmt.Sprintf("203.0.113.%d, %s", 1+try, address) // the client has invented the first one
					if status, _ := balancer.get(url, "X-User", fmt.Sprint(address, "-", try), "X-Forwarded-For", forwarded); status == http.StatusOK {
						admitted++
					}
				}
				if admitted != 7 {
					t.Errorf("%d requests of %s were admitted, want 7", admitted, address)
				}
			}
		})
	}
}
