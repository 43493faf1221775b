package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/quota"
)

const reachRules = `
domain: shop
enforcement: per_region
descriptors:
- {key: ip, rate_limit: {unit: second, requests_per_unit: 1000}}
- {key: peer, hash_value: true, rate_limit: {unit: second, requests_per_unit: 1000}}
- {key: remote_address, rate_limit: {unit: second, requests_per_unit: 1000}}
- {key: path, value: /auth/*, rate_limit: {unit: second, requests_per_unit: 1000}}
`

// expectVerdict waits until a request from a source gets a status, and requires that explain agrees.
func (s shop) expectVerdict(key, value string, want int) {
	s.t.Helper()
	source, header := "client:ip", "X-Forwarded-For"
	if key == "path" {
		source, header = "request:path", "X-Forwarded-Uri"
	}
	s.eventually(key+"="+value, fmt.Sprint(want), func() string {
		url := s.Region("eu").URL + "/v1/check?domain=shop&" + key + "=" + source
		req, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, url, nil)
		if err != nil {
			return err.Error()
		}
		req.Header.Set(header, value)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err.Error()
		}
		resp.Body.Close()
		return fmt.Sprint(resp.StatusCode)
	})
	_, out, _ := s.run("explain", "--domain", "shop", key+"="+value)
	if strings.HasPrefix(out, "Admitted") != (want == http.StatusOK) {
		s.t.Errorf("%s=%s gets %d, but explain says\n%s", key, value, want, out)
	}
}

func TestABlockOfOneIPv6AddressSparesItsNeighbours(t *testing.T) {
	t.Parallel()
	s := startShopWithDocuments(t, quota.Source{Name: "shop", Text: reachRules})
	for _, key := range []string{"ip", "peer", "remote_address"} {
		s.expect(cli.OK, "block "+key+"=2001:db8::10", "blocked")
		s.expectVerdict(key, "2001:db8::10", http.StatusTooManyRequests)
		s.expectVerdict(key, "2001:db8::99", http.StatusOK)
		s.expect(cli.OK, "unblock "+key+"=2001:db8::10", "unblocked")
		s.expectVerdict(key, "2001:db8::10", http.StatusOK)
	}
}

func TestCommandsReachAllSpellingsOfAPath(t *testing.T) {
	t.Parallel()
	s := startShopWithDocuments(t, quota.Source{Name: "shop", Text: reachRules})
	for _, c := range []struct{ deny, undo string }{
		{"limits set --for 1h path=/auth/Token 0/second", "limits rm path=/auth/TOKEN"},
		{"customers set path=/auth/Token --rate 0/second", "customers rm path=/auth/Token"},
		{"block path=/auth/token", "unblock path=/auth/token"},
	} {
		s.expect(cli.OK, c.deny, "")
		for _, path := range []string{"/auth/Token", "/auth/token", "/AUTH/toKen"} {
			s.expectVerdict("path", path, http.StatusTooManyRequests)
		}
		s.expect(cli.OK, c.undo, "")
		s.expectVerdict("path", "/auth/Token", http.StatusOK)
	}
}
