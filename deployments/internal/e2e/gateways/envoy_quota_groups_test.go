//go:build gateways

package gateways

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// A tenant has 2 requests in the east, and 3 in the west.
const backendRules = `domain: models
enforcement: local_first
descriptors:
- {key: backend_name, descriptors: [{key: model_name_override, quota_mode: true,
    rate_limit: {unit: hour, requests_per_unit: 1000}}]}
- key: tenant
  descriptors:
  - {key: backend_name, value: east, descriptors: [{key: model_name_override, quota_mode: true,
      rate_limit: {unit: hour, requests_per_unit: 2}}]}
  - {key: backend_name, value: west, descriptors: [{key: model_name_override, quota_mode: true,
      rate_limit: {unit: hour, requests_per_unit: 3}}]}
`

// backendEnvoy sends descriptors like those of Envoy AI Gateway, and shows passedBackends in a header field.
const backendEnvoy = `static_resources:
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: 10080}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: ingress
          route_config:
            response_headers_to_add:
            - header: {key: x-backends, value: "%DYNAMIC_METADATA(envoy.filters.http.ratelimit:passedBackends)%"}
            virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: app}}]}]
          http_filters:
          - name: envoy.filters.http.ratelimit
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
              domain: models
              timeout: 30s
              rate_limit_service: {grpc_service: {envoy_grpc: {cluster_name: agent}}}
              rate_limits:
              - actions: [EAST, MODEL]
              - actions: [WEST, MODEL]
              - actions: [TENANT, EAST, MODEL]
              - actions: [TENANT, WEST, MODEL]
          - name: envoy.filters.http.router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  clusters:
  - name: app
    load_assignment:
      cluster_name: app
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 9000}}}}]}]
  - name: agent
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        explicit_http_config: {http2_protocol_options: {}}
    load_assignment:
      cluster_name: agent
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 8081}}}}]}]
`

func TestGatewayEnvoyShowsTheBackendsThatHaveRoom(t *testing.T) {
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}, Rules: []string{backendRules}})
	agent := c.StartAgent(t, "us-1", redistest.Run(t).URL(), c.Endpoints, "--metadata", harness.PatientRedis)
	harness.AwaitReady(t, agent.URL())
	dir := t.TempDir()
	harness.Write(t, dir, "envoy.yaml", backendEnvoy)
	envoy := samples[0]
	envoy.files = []string{filepath.Join(dir, "envoy.yaml")}
	envoy.edit = []string{
		"EAST", "{generic_key: {descriptor_key: backend_name, descriptor_value: east}}",
		"WEST", "{generic_key: {descriptor_key: backend_name, descriptor_value: west}}",
		"MODEL", "{generic_key: {descriptor_key: model_name_override, descriptor_value: large}}",
		"TENANT", "{request_headers: {header_name: x-tenant, descriptor_key: tenant}}",
	}
	url := envoy.start(t, agent.HTTPAddr, agent.GRPCAddr, application(t, func(http.ResponseWriter, *http.Request) {}))

	for i, want := range []string{"200 east/large west/large", "200 east/large west/large", "200 west/large", "429"} {
		resp := harness.Send(t, http.MethodGet, url, "X-Tenant", "acme")
		var backends []map[string]string
		if err := json.Unmarshal([]byte(resp.Header.Get("X-Backends")), &backends); err != nil {
			t.Fatalf("request %d: %v: %+v", i+1, err, resp)
		}
		have := []string{fmt.Sprint(resp.Status)}
		for _, b := range backends {
			have = append(have, b["backend_name"]+"/"+b["model_name_override"])
		}
		if strings.Join(have, " ") != want {
			t.Errorf("request %d: have %v, want %s", i+1, have, want)
		}
	}
}
