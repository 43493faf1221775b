package httpapi

import (
	"net/http"
	"testing"

	"github.com/quorate/quorate/regional/headers"
)

// In whatever order a query has its keys, one bucket counts the request.
func TestOrderOfKeysMeansNothing(t *testing.T) {
	f := newFrontEnd(t, `
domain: shop
descriptors:
- key: api_key
  descriptors:
  - key: tier
    value: paid
    rate_limit: {unit: hour, requests_per_unit: 3, quota: {max_debt: 10, standing_share: 1}}
`)
	for _, tc := range []struct {
		method, target string
		want           int
		reason         string
	}{
		{"GET", "/v1/check?tier=paid&domain=shop&api_key=k3", 200, ""},
		{"GET", "/v1/check?domain=shop&api_key=k3&tier=paid", 200, ""},
		{"GET", "/v1/check?domain=shop&descriptor=tier%3Dpaid%26api_key%3Dk3", 200, ""},
		{"GET", "/v1/check?hits=0&tier=paid&api_key=k3&domain=shop", 429, "global_exhausted"},
		{"POST", "/v1/settle?tier=paid&api_key=k3&domain=shop&estimate=2&actual=0", 200, ""},
		{"GET", "/v1/check?domain=shop&api_key=k3&tier=paid&hits=2", 200, ""},
		{"GET", "/v1/check?domain=shop&api_key=k3&tier=free", 200, "no_rule"},
		{"GET", "/v1/check?domain=shopp&api_key=k3&tier=paid", 200, "no_rule"},
	} {
		r := ask(f.handler, tc.method, tc.target, "")
		if have := r.Header.Get(headers.Reason); r.StatusCode != tc.want || have != tc.reason {
			t.Errorf("%s: have %d %q, want %d %q", tc.target, r.StatusCode, have, tc.want, tc.reason)
		}
	}
	if r := ask(f.handler, http.MethodGet, "/v1/check?domain=shop&tier=paid&api_key=k4", ""); r.Header.Get(headers.Remaining) != "2" {
		t.Errorf("another key has its own bucket: have %s left", r.Header.Get(headers.Remaining))
	}
}
