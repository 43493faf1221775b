package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// twoCounters has calls, whose plans the key tier selects, and tokens, whose plans the key plan selects under a fixed
// key. Its rate limit has no plan.
func twoCounters() string {
	const org = "descriptors: [{key: org, rate_limits: [{name: %s, unit: year, requests_per_unit: %d, " +
		"quota: {algorithm: fixed_window, counter: %s}}]}]"
	return "domain: shop\ndescriptors:\n" +
		"- {key: org, rate_limit: {unit: minute, requests_per_unit: 5}}\n" +
		"- {key: tier, value: small, " + fmt.Sprintf(org, "yearly", 10, "calls") + "}\n" +
		"- {key: tier, value: large, " + fmt.Sprintf(org, "yearly", 20, "calls") + "}\n" +
		"- key: service\n  value: llm\n  descriptors:\n" +
		"  - {key: plan, value: free, " + fmt.Sprintf(org, "included", 100, "tokens") + "}\n" +
		"  - {key: plan, value: pro, " + fmt.Sprintf(org, "included", 9000, "tokens") + "}\n"
}

func TestAnImportWarnsOnceOfEachPlanThatItDrops(t *testing.T) {
	t.Parallel()
	const plan = "- {key: plan, value: %s, descriptors: [{key: org, rate_limit: " +
		"{unit: year, requests_per_unit: %d, quota: {algorithm: fixed_window, counter: calls}}}]}\n"
	s := startShopWith(t, "domain: shop\ndescriptors:\n"+fmt.Sprintf(plan+plan+plan, "free", 10, "pro", 90, "off", 0))
	rows := "org,plan\nann,gold\nbo,off\ncy,pro\ndi,off\n"
	for i := range 150 {
		rows += fmt.Sprintf("org%d,Pro\n", i)
	}
	file := s.file(rows)
	code, _, stderr := s.run("customers", "import", "--domain", "shop", file)
	const unknown = ", so the row is imported without it; the rules have plan=free,pro,off"
	want := "warning: FILE:2: the budget calls has no plan plan=gold" + unknown + " (1 row has this plan)\n" +
		"warning: FILE:6: the budget calls has no plan plan=Pro" + unknown + ". Only the case differs: " +
		"correct the file, or set `ignore_case: true` on the key plan (150 rows have this plan)\n"
	if have := strings.ReplaceAll(stderr, file, "FILE"); code != cli.OK || !strings.Contains(have, want) {
		t.Errorf("have the exit code %d and\n%swant\n%s", code, have, want)
	}
	s.expect(cli.OK, "customers get org=bo", "plan off")
	s.expect(cli.OK, "explain plan=off org=bo", "admits nothing")
}

func TestImportsOfPlans(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, twoCounters())
	const both = "Org,Tier,Plan\nada,large,pro\nbo,small,\ncy,large,NULL\n"
	s.expect(cli.Usage, "customers import", "(--budget): calls, tokens\nand the same in 2 more\n",
		s.file("org,used\nada,1\nbo,5\ncy,3\n"))
	s.expect(cli.OK, "customers import --budget tokens", "3 new", s.file(both))
	s.expect(cli.OK, "customers import --budget yearly", "3 new", s.file(both))
	s.expect(cli.OK, "customers import --budget included", "0 new, 0 changed, 3 unchanged", s.file(both))

	for _, c := range []struct{ file, flags, want string }{
		{`{"org": "di", "subscription": {"name": "pro"}}`, "--column plan=subscription.name", "1 new"},
		{"org,plan,rate\ned,pro,50/minute\n", "", "1 new"},
		{"org,plan\nfay,Pro\n", "", "has no plan plan=Pro, so the row is imported without it; the rules have plan=free,pro"},
		{"org,plan\ngus,1.2E+11\n", "", "has no plan plan=1.2E+11"},
		{"org,Plan name,used\nhal,pro,5\n", "", `pass --column 'plan=Plan name'`},
		{"org,plan,used\nivy,pro,5\n", "--ignore plan", "ignored columns: plan"},
	} {
		s.expect(cli.OK, "customers import --budget tokens "+c.flags, c.want, s.file(c.file))
	}
	s.expect(cli.Usage, "customers import --budget tokens --column limit=Product", "pass --column 'tier=Product'",
		s.file("org,Product\njo,pro\n"))

	_, out, _ := s.run("usage", "--domain", "shop")
	var have []string
	for line := range strings.Lines(out) {
		if customer, isRow := strings.CutPrefix(line, "org="); isRow {
			have = append(have, strings.Join(strings.Fields(customer)[:3], " "))
		}
	}
	const want = "ada calls 20, ada tokens 9000, bo calls 10, bo tokens 100, cy calls 20, cy tokens 100, " +
		"di tokens 9000, ed tokens 9000, fay tokens 100, gus tokens 100, hal tokens 100, ivy tokens 100"
	if strings.Join(have, ", ") != want {
		t.Errorf("have\n%s\nwant %s", out, want)
	}
}
