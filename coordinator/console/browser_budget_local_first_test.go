//go:build console

package console_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/console/browsertest"
	"github.com/quorate/quorate/deployments/quoratetest"
)

const localFirstPlan = `
domain: shop
descriptors:
- key: customer
  rate_limit:
    unit: year
    requests_per_unit: 1000
    quota: {algorithm: fixed_window, enforcement: local_first, cold_start_wait: 5s}
`

func TestALocalFirstBudgetIsNotShownAsItsAllowances(t *testing.T) {
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: localFirstPlan})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	resp, err := http.Get(c.Region("us").URL + "/v1/check?domain=shop&customer=acme&hits=700")
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	cluster := console.NewCluster(nil, c.CoordinatorAddr)
	defer cluster.Close()
	server := httptest.NewServer(console.New(console.Config{Cluster: cluster}))
	defer server.Close()

	browser := browsertest.Start(t)
	for path, texts := range map[string]map[string]string{
		"/": {"title": "Local-first", "happens": "all that is left", "why": "may spend all that is left"},
		"/console/customer?domain=shop&key.customer=acme": {"regions": "300", "regions-say": "local-first"},
	} {
		v := browsertest.Open(t, browser, server.URL+path)
		for id, text := range texts {
			v.Await(id+" has "+text, `document.getElementById('`+id+`').textContent.includes('`+text+`')`)
		}
	}
}
