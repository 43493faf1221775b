package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestAnOptionThatEndsTheBillingOfUsageIsRefused(t *testing.T) {
	t.Parallel()
	const rules = `domain: shop
descriptors:
  - {key: used, rate_limit: {unit: month, requests_per_unit: 1000, quota: {%s}}}
  - {key: unused, rate_limit: {unit: month, requests_per_unit: 1000, quota: {%s}}}
`
	const window, held = "algorithm: fixed_window", "algorithm: fixed_window, on_disconnect: hold"
	s := startShopWith(t, fmt.Sprintf(rules, window, window))
	apply := func(used, unused string) string {
		file := filepath.Join(t.TempDir(), "shop.yaml")
		if err := os.WriteFile(file, fmt.Appendf(nil, rules, used, unused), 0o600); err != nil {
			t.Fatal(err)
		}
		return "rules apply --yes " + file
	}
	s.check("us", "used=ann&hits=300", http.StatusOK)
	s.expect(cli.OK, "usage used=ann", "300")

	s.expectOutput(apply(held, window), cli.No, "`on_disconnect: hold` turns a budget of shop/used into a rate limit")
	s.expectOutput(apply("algorithm: leaky_bucket, shape: true", window), cli.No, "`shape` turns a budget")
	s.expectOutput(apply(window, held), cli.OK, "applied")
	s.expectOutput(apply(held, held)+" --strand-accounts", cli.OK, "strands 1 account")
}
