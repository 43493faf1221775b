package quoratetest_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/quoratetest"
)

func TestARefundByDescriptorsSaysThatABudgetHasYetToBookIt(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: `
domain: shop
descriptors:
- {key: budget, rate_limit: {unit: year, requests_per_unit: 9000, quota: {enforcement: local_first}}}
- {key: rate, rate_limit: {unit: hour, requests_per_unit: 9000}}
`})
	for query, isPending := range map[string]bool{
		"budget=acme&estimate=5000&actual=0": true,
		"budget=acme&estimate=0&actual=5":    false,
		"rate=acme&estimate=5000&actual=0":   false,
	} {
		url := c.Region("us").URL + "/v1/settle?domain=shop&" + query
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+quoratetest.ClientToken)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err != nil || resp.StatusCode != http.StatusOK ||
			strings.Contains(string(body), `"refund_pending":true`) != isPending {
			t.Errorf("%s: have %d %s, %v", query, resp.StatusCode, body, err)
		}
	}
}
