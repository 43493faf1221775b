package main

import (
	"fmt"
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
	s.expect(cli.OK, "customers top-up wallet=ann 0.90 --id order-1", "was applied")
	s.expect(cli.OK, "explain wallet=ann", "0.9 left")
	s.awaitAdmitted("us", "cap=ann&hits=49920")
	s.expect(cli.OK, "explain cap=ann", " 499.2\n")
	s.eventually("top shows the cents", "true", func() string {
		_, out, _ := s.run("top", "--find", "cap=ann")
		return fmt.Sprint(strings.Contains(out, "(0.8 left)"))
	})
}
