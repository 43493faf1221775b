package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestAnAmbiguousRenameWarnsOfTemporaryLimits(t *testing.T) {
	t.Parallel()
	const limit = "unit: minute, requests_per_unit: 5"
	s := startShopWith(t, "{domain: shop, descriptors: [{key: ip, rate_limit: {"+limit+"}}]}")
	s.expect(cli.OK, "limits set ip=a 0/minute --for 1h", "0 per minute until")

	file := filepath.Join(t.TempDir(), "shop.yaml")
	const limits = "{name: b, " + limit + "}, {name: c, " + limit + "}"
	const renamed = "{domain: shop, descriptors: [{key: ip, rate_limits: [" + limits + "]}]}"
	if err := os.WriteFile(file, []byte(renamed), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{{"rules", "diff", file}, {"rules", "apply", "--yes", file}} {
		if _, _, stderr := s.run(command...); !strings.Contains(stderr, "leave 1 of the temporary limits") {
			t.Errorf("%v does not warn: %s", command, stderr)
		}
	}
	s.expect(cli.OK, "limits ls", "no effect")
}

// ruleFile writes the document of a domain, and returns its path.
func (s shop) ruleFile(domain, document string) string {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), domain+".yaml")
	if err := os.WriteFile(path, []byte(document), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

func TestAnEditThatEndsACustomRateIsRefused(t *testing.T) {
	t.Parallel()
	const (
		minute = "{name: minute, unit: minute, requests_per_unit: 60}"
		hour   = "{name: hour, unit: hour, requests_per_unit: 3600}"
	)
	document := func(limits string) string {
		return "{domain: shop, descriptors: [{key: org, rate_limits: [" + limits + "]}]}"
	}
	s := startShopWith(t, document(minute))
	file := func(limits string) string { return s.ruleFile("shop", document(limits)) }
	s.expect(cli.OK, "customers set org=big --rate 240/minute", "240/minute")

	const rewritten = "{name: minute, unit: hour, requests_per_unit: 3600}"
	s.expectOutput("rules apply --dry-run "+file(rewritten), cli.OK, "leaves 1 custom rate limit without effect")
	s.expectOutput("rules apply --yes "+file(rewritten), cli.No,
		"1 of the customers' custom rate limits", "--strand-accounts")

	// These are the steps that the refusal recommends.
	s.expectOutput("rules apply "+file(minute+", "+hour), cli.OK, "applied")
	s.expect(cli.OK, "customers set org=big --rate 14400/hour", "14400/hour")
	s.expectOutput("rules apply --yes "+file(hour), cli.OK, "applied")
}
