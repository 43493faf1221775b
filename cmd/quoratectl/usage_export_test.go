package main

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// exported returns a column of the export of all periods.
func (s shop) exported(column string) (cells []string) {
	s.t.Helper()
	_, out, _ := s.run("usage", "--domain", "shop", "--period", "all", "-o", "csv")
	rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
	if err != nil || len(rows) == 0 {
		s.t.Fatalf("have %v and\n%s", err, out)
	}
	for _, row := range rows[1:] {
		cells = append(cells, row[slices.Index(rows[0], column)])
	}
	return cells
}

func TestARulesOnlyLimitIsExportedUnderItsName(t *testing.T) {
	t.Parallel()
	const named = "{domain: shop, descriptors: [{key: org, rate_limit: {name: %s, unit: year, requests_per_unit: 10}}]}"
	s := startShopWith(t, fmt.Sprintf(named, "sms"))
	s.expect(cli.OK, "customers top-up org=acme 20 --id order-1 --budget sms", "balance 20")
	s.expect(cli.OK, "customers renew org=acme --id end", "a new period has begun")
	s.expect(cli.OK, "events -o json", `"budget": "sms"`)
	s.expect(cli.OK, "events -o json", `"account": "shop|org=acme"`)

	if err := s.SetRules(t.Context(), fmt.Sprintf(named, "texts")); err != nil {
		t.Fatal(err)
	}
	if have := s.exported("budget"); !slices.Equal(have, []string{"sms", "texts"}) {
		t.Errorf("the closed and the running period have the budgets %q", have)
	}
}

const trialRules = `
domain: shop
descriptors:
- {key: plan, value: trial, descriptors: [{key: org, rate_limit: {unit: year, requests_per_unit: 0,
    quota: {counter: tokens, enforcement: local_first, notify_at: [100%]}}}]}
- {key: plan, value: pro, descriptors: [{key: org, rate_limit: {unit: year, requests_per_unit: 900,
    quota: {counter: tokens, enforcement: local_first, notify_at: [100%]}}}]}
`

func TestATemporaryLimitIsCalledTemporary(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, trialRules)
	s.expect(cli.OK, "customers set plan=trial org=acme", "0 per year, from the rule")
	s.expect(cli.OK, "limits set plan=trial org=acme 200/year --for 14d", "200")
	s.expect(cli.OK, "customers ls", "200 per year, temporary")
	s.expect(cli.OK, "customers get plan=trial org=acme", "200 per year, temporary")

	s.expect(cli.OK, "customers set plan=pro org=acme", "900 per year, from the rule")
	s.expect(cli.OK, "customers ls", "900 per year, from the rule")
	s.expect(cli.OK, "limits set plan=pro org=acme 1000/year --for 1d", "1000")
	s.expect(cli.OK, "customers ls", "1000 per year, temporary")
	s.expect(cli.OK, "customers set org=acme --limit 1000", "1000 per year, version")

	s.expect(cli.OK, "limits set plan=pro org=acme 0/year --for 1d", "0 per year")
	s.expect(cli.OK, "customers ls", " 0 per year, temporary")
	s.expect(cli.OK, "customers ls -o json", `"left": 0,`)
}
