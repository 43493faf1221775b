//go:build console

package console_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/console/browsertest"
	"github.com/quorate/quorate/deployments/quoratetest"
)

func TestACustomerInOverageIsNotShownAsDenied(t *testing.T) {
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: `
domain: shop
descriptors:
- key: plan
  value: free
  descriptors:
  - key: org
    rate_limit:
      unit: year
      requests_per_unit: 10
      quota: &plan {algorithm: fixed_window, enforcement: local_first, counter: calls, hits_per_request: 10}
- key: plan
  value: pro
  descriptors: [{key: org, shadow_mode: true, rate_limit: {unit: year, requests_per_unit: 100, quota: *plan}}]
- key: plan
  value: max
  descriptors:
  - key: org
    rate_limit:
      unit: year
      requests_per_unit: 500
      quota: {enforcement: local_first, counter: calls, hits_per_request: 10, overage: true}
`})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	cluster := console.NewCluster(nil, c.CoordinatorAddr)
	defer cluster.Close()
	server := httptest.NewServer(console.New(console.Config{Cluster: cluster}))
	defer server.Close()
	v := browsertest.Open(t, browsertest.Start(t), server.URL)
	check := func(query string, want int) {
		t.Helper()
		resp, err := http.Get(c.Region("us").URL + "/v1/check?domain=shop&" + query)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != want {
			t.Fatalf("%s: have %d, want %d", query, resp.StatusCode, want)
		}
	}
	has := func(id, text string) string {
		return `document.getElementById('` + id + `').textContent.includes('` + text + `')`
	}

	check("plan=max&org=cy&hits=5700", http.StatusOK)
	v.Await("a plan with overage denies nothing", has("happens", "served, and counted as overage"))
	v.Show(1440, 900, "light")

	check("plan=pro&org=acme&hits=1000", http.StatusOK)
	check("plan=pro&org=acme&hits=500", http.StatusOK)
	v.Await("the overage is marked", has("keys", "50 (shadow)")+" && "+has("happens", "counts the overage"))
	v.Await("the panel agrees", has("why", "serves and counts the overage")+" && !"+has("why", "turn off"))
	v.Picture("overage-desk-light")

	check("plan=free&org=bo&hits=92", http.StatusOK)
	check("plan=free&org=bo&hits=30", http.StatusTooManyRequests)
	v.Await("a real denial takes the chart", has("name", "org=bo")+" && !"+has("happens", "Shadow"))
	v.Await("fractions are shown", has("blank-says", "9.2 of 10 are used, and 0.8 are left"))
	v.Picture("overage-beside-a-denial-desk-light")
	if all := v.Complaints(); len(all) > 0 {
		t.Errorf("the browser complains: %s", strings.Join(all, "\n"))
	}
}
