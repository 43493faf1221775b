package main

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestIfVersionIgnoresOtherDomainsOnlyWithADomain(t *testing.T) {
	t.Parallel()
	const document = "{domain: %s, descriptors: [{key: ip, rate_limit: {unit: minute, requests_per_unit: %d}}]}"
	s := startShopWith(t, fmt.Sprintf(document, "shop", 5))
	apply := func(domain string, limit int) string {
		return "rules apply " + s.ruleFile(domain, fmt.Sprintf(document, domain, limit))
	}
	s.expectOutput(apply("pay", 50), cli.OK, "version 2")

	s.expectOutput(apply("shop", 6)+" --if-version 1", cli.Conflict, "the rules are at version 2, not 1")
	s.expectOutput(apply("shop", 6)+" --if-version 1 --domain shop", cli.OK, "version 3")
	s.expectOutput(apply("shop", 7)+" --if-version 2 --domain shop", cli.Conflict, `the domain "shop" has changed`)
	s.expectOutput(apply("shop", 7)+" --if-version 9 --domain shop", cli.Conflict, "at version 3, not 9")
	s.expectOutput(apply("new", 1)+" --if-version 0 --domain new", cli.OK, "version 4")
	s.expectOutput("rules rollback 1 --if-version 3 --domain shop", cli.OK, "version 5")
}
