//go:build console

package console_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/console/browsertest"
	"github.com/quorate/quorate/deployments/quoratetest"
)

func TestALocalFirstRateInARealCluster(t *testing.T) {
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: `
domain: shop
descriptors:
- {key: address, rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: local_first}}}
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

	for _, want := range []int{http.StatusOK, http.StatusTooManyRequests} {
		resp, err := http.Get(c.Region("us").URL + "/v1/check?domain=shop&address=192.0.2.1&hits=10")
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != want {
			t.Fatalf("have %d, want %d", resp.StatusCode, want)
		}
	}
	v.Await("the page knows of requests", `document.getElementById('blank-says').textContent.includes('Requests come')`)
	v.Do(chromedp.SendKeys("#find", "address=192.0.2.1"+kb.Enter))
	v.Await("the panel says why us denies",
		`document.getElementById('why').textContent.includes('Yes, in us: its whole limit is used.')`)
	v.Show(1440, 900, "light")
	v.Picture("local-first-desk-light")
	if all := v.Complaints(); len(all) > 0 {
		t.Errorf("the browser complains: %s", strings.Join(all, "\n"))
	}
}
