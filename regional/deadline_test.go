package regional

import (
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/internal/httpapi"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Redis holds back writes during the hasty request, so that it is too slow for 1 ms on any machine.
func TestAClientsDeadlineGivesThemNoTokens(t *testing.T) {
	server := redistest.Run(t)
	c := startCoordinator(t, `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region}}
`)
	a := startAgent(t, server.URL(), nil, c.addr)
	a.ready(t)
	neighbour := startAgent(t, server.URL(), nil, c.addr) // so that a has no cached denial
	neighbour.ready(t)
	if over(neighbour.ask(t, 10, "user=eve")) {
		t.Fatal("the limit itself is denied")
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, a.http+"/v1/check?domain=api&user=eve", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set(httpapi.Timeout, "1")
	if _, err := server.Do("CLIENT", "PAUSE", "200", "WRITE"); err != nil {
		t.Fatal(err)
	}
	resp, err := a.client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	_ = resp.Body.Close()
	if resp.StatusCode != http.StatusTooManyRequests {
		t.Errorf("a spent user gets %s", resp.Status)
	}
	if strings.Contains(a.log.String(), "Redis failed") {
		t.Error("the log blames Redis")
	}
}
