//go:build gateways

package gateways

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// An agent with the variables of envoyproxy/ratelimit has Envoy add headers for each unit, and for the backend.
func TestGatewayEnvoyAddsTheHeadersOfUnitsAndRequests(t *testing.T) {
	t.Parallel()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}, Rules: []string{`domain: api
enforcement: local_first
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 2}}
  - {key: remote_address, rate_limit: {unit: second, requests_per_unit: 1000}}
`}})
	web, grpc := harness.Address(t), harness.Address(t)
	env := []string{
		"LIMIT_PER_UNIT_HEADERS_ENABLED=true", "LIMIT_REQUEST_HEADERS_ENABLED=true", "LIMIT_REQUEST_REMAINING_HEADER=X-Left",
	}
	harness.Background(t, env, "quorate-agent", "--region", "us", "--coordinators", c.Endpoints, harness.PatientRedis,
		"--redis", redistest.Run(t).URL(), "--http-addr", web, "--grpc-addr", grpc, "--admin-addr", "")
	harness.AwaitReady(t, "http://"+web)
	url := samples[0].start(t, web, grpc, application(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header["Ratelimit-Limit"], r.Header["X-Left"], r.Header.Get("RateLimit-Reset") != "")
	}))

	for _, want := range []struct {
		status          int
		left, inBackend string
	}{
		{http.StatusOK, "1", "[2] [forged 1] true"}, // Envoy appends to what the client has sent
		{http.StatusOK, "0", "[2] [forged 0] true"},
		{http.StatusTooManyRequests, "0", ""},
	} {
		have := harness.Get(t, url, "X-User", "ann", "X-Left", "forged")
		hours := []string{have.Header.Get("RateLimit-Limit-Hours"), have.Header.Get("RateLimit-Remaining-Hours")}
		if have.Status != want.status || have.Body != want.inBackend || !slices.Equal(hours, []string{"2", want.left}) {
			t.Errorf("want %+v, have %+v", want, have)
		}
		if have.Status == http.StatusOK && have.Header.Get("RateLimit-Limit-Seconds") != "1000" {
			t.Errorf("want the limit by the second in %v", have.Header)
		}
	}
}
