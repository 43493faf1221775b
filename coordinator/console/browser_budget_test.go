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

func TestBudgetInARealCluster(t *testing.T) {
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: `
domain: shop
descriptors:
- {key: customer, rate_limit: {unit: year, requests_per_unit: 10000, quota: {algorithm: fixed_window, cold_start_wait: 5s}}}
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
	check := func(region, query string, want int) {
		t.Helper()
		resp, err := http.Get(c.Region(region).URL + "/v1/check?domain=shop&" + query)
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

	check("us", "customer=acme&hits=7000", http.StatusOK)
	check("eu", "customer=acme&hits=400", http.StatusOK)
	v.Await("the list has the key", has("keys", "74 %"))
	check("eu", "customer=globex&hits=120", http.StatusOK)
	v.Await("the bar has the numbers", has("blank-says", "7,400 of 10,000 are used, and 2,600 are left")+" && "+has("happens", "eu may spend"))
	v.Await("the panel has them", has("why", "7,400 of 10,000 are used (74 %)"))
	check("eu", "customer=acme&hits=3000", http.StatusTooManyRequests)
	v.Await("the panel says why eu denies",
		has("why", "ago in eu: too little of the limit was left")+" && "+has("keys", "3,000"))
	v.Show(1440, 900, "light")
	v.Picture("budget-desk-light")
	c.Region("eu").Cut(true)
	v.Await("both name the region that is away",
		has("why", "eu is unreachable")+" && "+has("happens", "Usage in eu is counted later"))
	v.Await("its verdict is unknown", has("why", "eu unknown"))
	v.Show(390, 1500, "dark")
	v.Await("nothing is wider than the screen", `document.documentElement.scrollWidth <= innerWidth`)
	v.Picture("budget-phone-dark")
	if all := v.Complaints(); len(all) > 0 {
		t.Errorf("the browser complains: %s", strings.Join(all, "\n"))
	}
}
