package main

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// recordsOf returns the named columns of `customers ls`, with spaces between cells and " / " between rows.
func (s shop) recordsOf(domain string, names ...string) string {
	s.t.Helper()
	_, out, stderr := s.run("customers", "ls", "--domain", domain, "-o", "csv", "--for", "program")
	rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
	if err != nil || len(rows) == 0 {
		s.t.Fatalf("%v\n%s", err, stderr)
	}
	var all []string
	for _, row := range rows[1:] {
		var cells []string
		for _, name := range names {
			cells = append(cells, row[slices.Index(rows[0], name)])
		}
		all = append(all, strings.TrimSpace(strings.Join(cells, " ")))
	}
	return strings.Join(all, " / ")
}

// monthlyRules returns a rule document with a monthly budget for key, in the Asia/Tokyo time zone.
func monthlyRules(domain, key string) string {
	return fmt.Sprintf("domain: %s\ndescriptors:\n- key: %s\n  rate_limit: {unit: month, requests_per_unit: 100, "+
		"quota: {algorithm: fixed_window, time_zone: Asia/Tokyo, cold_start_wait: 5s}}\n", domain, key)
}

func TestAnImportStoresWhatTheFileMeansOrNothing(t *testing.T) {
	t.Parallel()
	const billing = "Org ID,State,Plan,Since (UTC)\no1,active,Team,2025-03-31 15:00\n" +
		"o2,Cancelled,Free,2025-01-01 15:00\n"
	mapped := "--column org=org_id --column limit=plan --plan team=9000 --plan free=rule "
	cases := []struct{ reason, file, flags, wantOutput, stored string }{
		{"a column that the file lacks", billing, mapped + "--column anchor=Since", `did you mean "Since (UTC)"?`, ""},
		{
			"a header in UTC, and a cancelled subscription", billing, mapped + "--column anchor=since_utc",
			":3: `o2` is imported although its State is `Cancelled`; --where 'State!=Cancelled'",
			"o1 9000 2025-04-01 / o2  2025-01-02",
		},
		{"a filter", billing, mapped + "--where state!=cancelled,unpaid", `no row has "unpaid"`, "o1 9000"},
		{"a filter on no column", billing, mapped + "--where status=active", `--where names the column "status"`, ""},
		{"a filter that leaves nothing", billing, mapped + "--where state=aktiv", "excludes all rows", ""},
		{
			"an unknown plan", billing, "--column org=org_id --column limit=plan --plan team=9",
			"--plan 'Free=LIMIT'", "",
		},
		{
			"Windows-1252", "org;limit;D\xe9but\nb\xe4r;7\xa0500;02.03.25\n",
			"--column anchor=Début --encoding windows-1252", "1 new", "bär 7500 2025-03-02",
		},
		{"a key that is not UTF-8", "org,limit\no1,4\nDvo\xf8\xe1k,5\n", "", ":3: org: `Dvo", ""},
		{"a header that is not", "org,D\xe9but\no1,2025-03-02\n", "--column anchor=Début", "--encoding", ""},
		{"a filtered cell that is not", "org,limit,s\no1,4,gek\xfcndigt\n", "--where s!=gekündigt", "--encoding", ""},
		{"an ignored cell that is not", "org,limit,Stra\xdfe\no1,4,K\xf6ln\n", "", "1 new", "o1 4"},
		{"another encoding", "org,limit\n\xa3\xf3d\x9f,5\n", "--encoding windows-1250", "1 new", "Łódź 5"},
		{"an object in JSON", `{"org":"o1","meta":{"quota":"70"}}`, "--column limit=meta.quota", "1 new", "o1 70"},
		{
			"a path that JSON lacks", `{"org":"o1","anchor":1740000000}`, "--column limit=meta.quota",
			"does not have", "",
		},
		{
			"a column that is nearly one", "org,anchor,Monthly Limit\no1,rule,5\n", "",
			"--column 'limit=Monthly Limit'", "o1",
		},
		{"a sum", "org;limit\no1;10\no2;15\nTotal;25\n", "", ":4: org: `Total` looks like a totals row", ""},
		{"a limit that equals a sum", "org,limit\na,10\nb,10\nC Ltd,20\n", "", "3 new", "C Ltd 20 / a 10 / b 10"},
		{"text guards", "org,limit\n\"=\"\"0042\"\"\",1\n'0043,2\n", "", "2 new", "0042 1 / 0043 2"},
		{
			"a later date settles", "org,anchor\no1,5/6/2025\no2,8/30/2025\n", "", "2 new",
			"o1  2025-05-06 / o2  2025-08-30",
		},
		{"no date settles", "org,anchor\no1,5/6/2025\n", "", "--date-order dmy", ""},
		{"the order of dates", "org,anchor\no1,5/6/2025\n", "--date-order dmy", "1 new", "o1  2025-06-05"},
		{"a later number settles", "org;limit\no1;35.000\no2;2.000.000\n", "", "2 new", "o1 35000 / o2 2000000"},
		{"no number settles", "org;limit\no1;35.000\n", "", "--decimal-mark ,", ""},
		{"the decimal mark", "org;limit\no1;35.000\n", "--decimal-mark ,", "1 new", "o1 35000"},
		{
			"zones in brackets", "org,anchor\no1,2025-03-31 10:00 (GMT-5)\no2,2025-03-31 11:00 (EDT)\n", "",
			"--time-zone America/New_York", "",
		},
		{
			"the zone that was asked for", "org,anchor\no1,2025-03-31 10:00 (GMT-5)\no2,2025-03-31 11:00 (EDT)\n",
			"--time-zone America/New_York", "2 new", "o1  2025-04-01 / o2  2025-04-01",
		},
		{"Namibia", "org,limit\nNA,4\nnone,5\n", "", "2 new", "NA 4 / none 5"},
		{
			"a space in JSON", `{"org":"o1 ","limit":4}`, "",
			`the org "o1 " is imported with leading or trailing white space`, "o1  4",
		},
		{"aligned columns", "org  limit\n---  -----\no1   4,000\n", "", "1 new", "o1 4000"},
		{"another format", "- org: o1\n  limit: 4\n", "", "export the list as CSV", ""},
		{"equal rows", "org,limit,item\no1,4000,a\no1,\"4,000\",b\n", "", "duplicate rows: 1", "o1 4000"},
		{"rows that differ", "org,limit\no1,4\no1,5\n", "", "line 2 has the same customer with different values", ""},
		{
			"mysql", "+-----+-------+\n| org | limit |\n+-----+-------+\n| o1  |  NULL |\n| o2  |     8 " +
				"|\n+-----+-------+\n", "", "2 new", "o1 / o2 8",
		},
	}
	var rules []string
	for i := range cases {
		rules = append(rules, monthlyRules(fmt.Sprint("d", i), "org"))
	}
	s := startShopWith(t, strings.Join(rules, "---\n"))
	for i, tt := range cases {
		domain := fmt.Sprint("d", i)
		args := append(strings.Fields(tt.flags), "customers", "import", "--domain", domain, s.file(tt.file))
		code, out, stderr := s.run(args...)
		stored := s.recordsOf(domain, "org", "limit", "anchor")
		if stored != tt.stored || (code == cli.OK) != (stored != "") || !strings.Contains(out+stderr, tt.wantOutput) {
			t.Errorf("%s: have %q, the exit code %d and\n%s%s\nwant %q and %q", tt.reason, stored, code, out,
				stderr, tt.stored, tt.wantOutput)
		}
	}
}

func TestEachAudienceGetsItsKeys(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, monthlyRules("shop", "account"))
	keys := []string{"'07", "+4930123", "007", "Total", "a;=2*3;", "zoë"}
	for _, key := range keys {
		s.expect(cli.OK, "customers set --limit 5", "version 1", "account="+key)
	}
	for audience, want := range map[string][]string{
		"":            {"key:account", "''07", "'+4930123", "007", "Total", "a;'=2*3;", "zoë"},
		"program":     append([]string{"key:account"}, keys...),
		"spreadsheet": {"\ufeffkey:account", "''07", "'+4930123", "'007", "'Total", "a;'=2*3;", "zoë"},
	} {
		for _, command := range []string{"usage", "customers ls"} {
			line := command + " --domain shop -o csv"
			if audience != "" {
				line += " --for " + audience
			}
			_, out, stderr := s.run(strings.Fields(line)...)
			rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
			var have []string
			for _, row := range rows {
				have = append(have, row[0])
			}
			slices.Sort(have)
			warns := strings.Contains(stderr, "added a ' to 3 keys")
			if err != nil || !slices.Equal(have, slices.Sorted(slices.Values(want))) || warns != (audience == "") {
				t.Errorf("%s: have %q, %v\n%s", line, have, err, stderr)
			}
			s.expect(cli.OK, "customers import", "0 new, 0 changed, 6 unchanged", s.file(out))
		}
	}
	s.expect(cli.Usage, "usage --for program", "--for needs -o csv")
}

func TestAccountsMoveWithBalanceAndUse(t *testing.T) {
	t.Parallel()
	decimal := func(domain, key string) string {
		return strings.Replace(monthlyRules(domain, key), "cold_start_wait", "hits_per_request: 1000, cold_start_wait", 1)
	}
	s := startShopWith(t, decimal("shop", "user")+"---\n"+decimal("csv", "org")+"---\n"+decimal("json", "org"))
	all := []string{"limit", "anchor", "used", "balance"}
	const imported = "user;limit;anchor;used;balance\nada;900;31.01.2025 15:30;120;1.000,125\nbo;;;0;2,125\n"
	s.expect(cli.OK, "customers import", "adds 1002.25 of prepaid usage", s.file(imported))
	s.awaitAdmitted("us", "user=ada&hits=30000")
	s.expect(cli.OK, "usage user=ada", "150")
	s.expect(cli.OK, "customers import", "0 new, 0 changed, 2 unchanged", s.file(imported))
	const want = "900 2025-01-31T15:30:00 150 1000.125 / 0 2.125"
	if have := s.recordsOf("shop", all...); have != want {
		t.Fatalf("have %s, want %s", have, want)
	}
	for _, format := range []string{"csv", "json"} {
		_, out, _ := s.run("customers", "ls", "--domain", "shop", "-o", format)
		list := s.file(out)
		s.expect(cli.OK, "customers import", "0 new, 0 changed, 2 unchanged", list)
		for _, result := range []string{"2 new, 0 changed", "0 new, 0 changed"} {
			_, out, stderr := s.run("customers", "import", "--domain", format, "--column", "org=user", list)
			if have := s.recordsOf(format, all...); have != want || !strings.Contains(out, result) {
				t.Errorf("%s: have %s and\n%s%s\nwant %s", format, have, out, stderr, want)
			}
		}
	}
}
