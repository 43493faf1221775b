package main

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestCentsAreShown(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, `
domain: shop
descriptors:
- {key: wallet, rate_limit: {quota: {prepaid: true, hits_per_request: 100, cold_start_wait: 5s}}}
- {key: cap, rate_limit: {unit: year, requests_per_unit: 500,
   quota: {algorithm: fixed_window, hits_per_request: 100, cold_start_wait: 5s}}}
`)
	// A top-up reaches the regions, and their usage the leader, a moment after its answer.
	shows := func(command, want string) {
		t.Helper()
		s.eventually(command, want, func() string {
			code, out, stderr := s.run(strings.Fields(command)...)
			if code == cli.OK && strings.Contains(out, want) {
				return want
			}
			return out + stderr
		})
	}
	s.expect(cli.OK, "customers top-up wallet=ann 0.90 --id order-1", "was applied")
	shows("explain wallet=ann --domain shop", "0.9 left")
	s.awaitAdmitted("us", "cap=ann&hits=49920")
	shows("explain cap=ann --domain shop", " 499.2\n")
	shows("top --find cap=ann", "(0.8 left)")
}
