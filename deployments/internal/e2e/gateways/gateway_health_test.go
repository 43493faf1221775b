//go:build gateways

package gateways

import (
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// With the changes of "Exempt health checks" in docs/gateways.md, /healthz is neither counted nor denied, and needs no
// agent. No other path gets past the limit by resembling it.
func TestGatewaysExemptHealthChecks(t *testing.T) {
	eachGateway(t, func(t *testing.T, s setup) {
		agents := startAgents(t, folderWith(t, fewRequests), 1, net.Listen)
		url := s.with(healthChanges(t, s.name)...).start(t, agents, application(t, reportTarget))
		monitor := from(t, "127.0.76.1")
		expect := func(path string, want ...int) {
			t.Helper()
			var have []int
			for range want {
				status, _ := monitor.get(url + path)
				have = append(have, status)
			}
			if !slices.Equal(have, want) {
				t.Errorf("%s: have %v, want %v", path, have, want)
			}
		}
		expect("/healthz", slices.Repeat([]int{http.StatusOK}, 8)...)
		expect("/", http.StatusOK, http.StatusOK, http.StatusTooManyRequests)
		expect("/healthz", http.StatusOK)
		expect("/healthz?verbose=1", http.StatusOK)
		for _, path := range []string{
			"/healthzz", "/healthz/", "/HEALTHZ", "/healthz/../login", "/login/../healthz", "/login?/healthz", "//healthz",
		} {
			if status, header := monitor.get(url + path); status == http.StatusOK && header.Get("Target") != "/healthz" {
				t.Errorf("%s reaches the application as %s, although the client is over the limit", path, header.Get("Target"))
			}
		}
		s.stopLast(t, url, agents[0])
		expect("/healthz", http.StatusOK)
	})
}

// reportTarget is an application that says which target it was asked for.
func reportTarget(w http.ResponseWriter, r *http.Request) { w.Header().Set("Target", r.RequestURI) }

// healthChanges returns the changes of a setup, with the code of the gateway's row on the page.
func healthChanges(t *testing.T, gateway string) []string {
	t.Helper()
	_, section, _ := strings.Cut(harness.Read(t, gatewaysPage), "## Exempt health checks")
	row := regexp.MustCompile(`(?im)^\| ` + gateway + ` \|.*`).FindString(section)
	parts := strings.Split(row, "`")
	if len(parts) < 3 {
		t.Fatalf("docs/gateways.md does not say how %s exempts health checks", gateway)
	}
	code, lastCode := parts[1], parts[len(parts)-2]
	const route = `- {match: {prefix: "/"}`
	return map[string][]string{
		"envoy":   {route, code + "\n                        " + route},
		"nginx":   {"    location / {", code + "\n    location / {"},
		"caddy":   {"\tforward_auth", code + "\n" + lastCode},
		"traefik": {"  routers:\n    # List", "  routers:\n    " + code + "\n    # List"},
		"haproxy": {"{ nbsrv(quorate) gt 0 }", "{ nbsrv(quorate) gt 0 } " + code},
	}[gateway]
}
