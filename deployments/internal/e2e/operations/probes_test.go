package operations

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func TestADeniedCostAfterAProbeIsNotBilledAndStopsTheNextProbe(t *testing.T) {
	t.Parallel()
	c, agents := startOnBothStores(t, `domain: api
descriptors:
- {key: org, rate_limit: {unit: year, requests_per_unit: 1000}}
`)
	isAdmitted := func(region, org string, hits int) bool {
		const request = `{"domain": "api", "descriptors": [{"entries": [{"key": "org", "value": %q}], "hitsAddend": %d}]}`
		body := strings.NewReader(fmt.Sprintf(request, org, hits))
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, agents[region].URL()+"/json", body)
		harness.Must(t, err)
		req.Header.Set("Authorization", "Bearer "+harness.ClientToken)
		resp, err := http.DefaultClient.Do(req)
		harness.Must(t, err)
		harness.Must(t, resp.Body.Close())
		return resp.StatusCode == http.StatusOK
	}
	awaitProbe := func(region, org string, want bool) {
		harness.Await(t, "a probe in "+region, func() error {
			if have := isAdmitted(region, org, 0); have != want {
				return fmt.Errorf("%s is admitted: %t", org, have)
			}
			return nil
		})
	}
	for region := range agents {
		awaitProbe(region, region, true)
		if isAdmitted(region, region, 5000) || isAdmitted(region, region, 0) {
			t.Errorf("%s admits the cost, or the next probe", region)
		}
	}
	awaitProbe("eu", "us", true) // the denied cost has taken nothing
	awaitProbe("us", "eu", true)

	var export struct {
		Budgets []struct{ Used, Charged, Held float64 }
	}
	harness.Must(t, json.Unmarshal([]byte(c.Ctl(t, "usage", "--domain", "api", "-o", "json")), &export))
	for _, b := range export.Budgets {
		if b.Used != 0 || b.Charged != 0 || b.Held != 0 {
			t.Errorf("have %+v, want no usage", b)
		}
	}
}
