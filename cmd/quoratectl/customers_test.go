package main

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/importer"
)

const planRules = `
domain: shop
descriptors:
- {key: customer, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, time_zone: Asia/Tokyo, notify_at: [80%], cold_start_wait: 5s}}}
- {key: token, hash_value: true, rate_limit: {unit: year, requests_per_unit: 500, quota: {algorithm: fixed_window}}}
- {key: wallet, rate_limit: {quota: {prepaid: true, cold_start_wait: 5s}}}
- {key: ip, rate_limit: {unit: minute, requests_per_unit: 5}}
- {key: host, rate_limit: {unit: year, requests_per_unit: 5}}
- key: team
  rate_limits:
  - {name: burst, unit: second, requests_per_unit: 5}
  - {name: daily, unit: day, requests_per_unit: 50}
  - {name: yearly, unit: year, requests_per_unit: 500, quota: {algorithm: token_bucket}}
- key: plan
  value: free
  descriptors: [{key: user, rate_limit: {unit: year, requests_per_unit: 100, quota: {algorithm: fixed_window, counter: plan}}}]
`

// expect runs a command in the shop domain, and checks its exit code and that it prints want.
func (s shop) expect(code int, line, want string, more ...string) {
	s.t.Helper()
	words := strings.Fields(line)
	have, out, stderr := s.run(slices.Concat(words, more, []string{"--domain", "shop"})...)
	if have != code || !strings.Contains(out+stderr, want) {
		s.t.Errorf("%s: have the exit code %d and\n%s%s\nwant %d and %q", line, have, out, stderr, code, want)
	}
}

func (s shop) file(text string) string {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), "rows")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

// awaitAdmitted retries a request until the region admits it. Denied attempts are not charged.
func (s shop) awaitAdmitted(region, query string) {
	s.t.Helper()
	s.eventually(query, "200 OK", func() string {
		resp, err := http.Get(s.Region(region).URL + "/v1/check?domain=shop&" + query)
		if err != nil {
			return err.Error()
		}
		defer resp.Body.Close()
		return resp.Status
	})
}

func TestACustomerFromSignupToRemoval(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, planRules)
	s.expect(cli.OK, "customers set customer=ann --limit 2,000 --anchor 2024-02-28T20:00:00Z --if-version 0 --reason signup", "2000 per year, anchor 2024-02-29T05:00:00, version 1")
	s.expect(cli.OK, "customers set customer=ann --limit 2000", "is already up to date")
	s.expect(cli.Conflict, "customers set customer=ann --limit 5 --if-version 0", "it is 1, not 0")
	s.expect(cli.OK, "customers top-up customer=ann 500 --id order-1", "order-1 was applied")
	s.expect(cli.OK, "customers top-up customer=ann 500 --id order-1", "order-1 was already applied; 2000 per year, anchor 2024-02-29T05:00:00, balance 500, version 2")
	s.expect(cli.Usage, "customers top-up customer=ann 50 --id order-1", "the id belongs to another top-up, of 500")
	s.awaitAdmitted("us", "customer=ann&hits=2100")

	var ann struct {
		Limit, Used, Balance, Left float64
		Period                     struct{ Start string }
		Regions, Edits             []struct{ Reason string }
	}
	s.read(&ann, "customers", "get", "--domain", "shop", "customer=ann")
	if ann.Limit != 2000 || ann.Used != 2000 || ann.Balance != 400 || ann.Left != 400 || !strings.Contains(ann.Period.Start, "-02-2") ||
		len(ann.Regions) != 2 || len(ann.Edits) != 2 || ann.Edits[0].Reason != "signup" {
		t.Errorf("have %+v", ann)
	}
	s.expect(cli.OK, "usage customer=ann", "2000 (custom)  2000 + 100 from the balance  400 (balance 400)")
	s.expect(cli.OK, "explain customer=ann", "2000 per year, fixed_window, from the customer's record")
	s.eventually("top", "[{2000 per year}]", func() string {
		var top struct{ Keys []struct{ Limit string } }
		s.read(&top, "top", "--find", "ann")
		return fmt.Sprint(top.Keys)
	})
	s.expect(cli.OK, "limits set customer=ann 9000/year --for 1h", "no effect: the customer's record has the limit 2000")
	s.expect(cli.OK, "customers set customer=ann --limit 3000", "has a temporary limit")
	s.expect(cli.OK, "limits set customer=ann 0/year --for 1h", "0 per year until")
	s.expect(cli.OK, "customers get customer=ann", "allows 0, which a record cannot override")
	s.expect(cli.OK, "limits rm customer=ann", "")

	s.expect(cli.No, "customers rm customer=ann", "has a balance of 500") // the limit of 3000 includes all usage
	s.expect(cli.OK, "customers set customer=ann --limit rule --anchor rule", "1000 per year, from the rule, balance 400")
	s.expect(cli.OK, "customers rm customer=ann --force", "the record was removed")
	s.expect(cli.OK, "customers rm customer=ann", "has no record")
	s.expect(cli.OK, "usage --period all -o csv", ",false,1000,2100,")

	var events struct {
		Events []struct{ ID, Type string }
		Cursor string `json:"next_cursor"`
	}
	s.read(&events, "events")
	if len(events.Events) == 0 || events.Events[0].Type != "threshold.reached" {
		t.Fatalf("have %+v", events)
	}
	s.expect(cli.OK, "events --after "+events.Cursor, "no events")
	s.expect(cli.Usage, "events --after 17", "is not a cursor")
	s.awaitAdmitted("eu", "customer=bob&hits=800")
	if have := s.firstEvent("--after", events.Cursor); have != "customer=bob at 80" {
		t.Errorf("--follow: have %s", have)
	}
}

// firstEvent runs `events --follow`, and returns the first event.
func (s shop) firstEvent(args ...string) string {
	ctx, stop := context.WithCancel(s.t.Context())
	r, w := io.Pipe()
	code := make(chan int)
	go func() {
		defer w.Close()
		code <- cli.Run(ctx, newRoot(), append(args, "events", "--follow", "-o", "json", "--endpoints", s.CoordinatorAddr), w, io.Discard)
	}()
	var e struct {
		Keys      map[string]string
		Threshold int
	}
	err := json.NewDecoder(r).Decode(&e)
	stop()
	if err != nil || <-code != cli.OK {
		return fmt.Sprint("a failure: ", err)
	}
	return fmt.Sprint(budgetview.KeysText(e.Keys), " at ", e.Threshold)
}

func TestWhatARecordCanBeFor(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, planRules)
	for line, want := range map[string]string{
		"set ip=1 --limit 5":      "the rule shop/ip has only rate limits",
		"set custmer=x --limit 5": "did you mean `customer`",
		"set team=a --limit 5": "several budgets; select one with " +
			"`budget` (--budget): daily, yearly",
		"set team=a --limit 5 --budget burst":                           `no budget "burst", only: daily, yearly`,
		"set team=a --budget yearly --anchor 2026-01-17":                "algorithm: fixed_window",
		"set wallet=w --limit 5":                                        "top up its balance instead",
		"set customer=a --anchor 1969-12-01":                            "1970 to 9999",
		"top-up wallet=w 0 --id a":                                      "the amount is 0",
		"top-up wallet=w 1 --id " + strings.Repeat("x", 129):            "1 to 128 printable bytes",
		"set customer=a --limit 1 --reason " + strings.Repeat("é", 201): "201 characters",
	} {
		s.expect(cli.Usage, "customers "+line, want)
	}
	s.expect(cli.OK, "customers ls", "no customer in this domain has a record")

	s.expect(cli.OK, "customers set team=a --budget daily --limit 7", "team=a (daily): the record is set; 7 per day")
	s.expect(cli.OK, "customers set user=zoe --limit 300", "version 1")
	s.expect(cli.OK, "customers set user=zoe plan=free --limit 400", "user=zoe (plan): the record is set; 400 per year, version 2")
	s.expect(cli.OK, "usage plan=free user=zoe", "400 (custom)")
	s.expect(cli.OK, "customers set host=Shop.Example --limit 9", "they are host=shop.example, which has a record of its own")
	s.expect(cli.OK, "customers top-up wallet=w 100 --id a", "prepaid, balance 100")
	s.awaitAdmitted("us", "wallet=w&hits=30")
	_, out, stderr := s.run("customers", "top-up", "--domain", "shop", "wallet=w", "--id", "b", "--", "-100")
	if !strings.Contains(out, "balance 0") || !strings.Contains(stderr, "30 are missing") {
		t.Errorf("taking back more than is left: have\n%s%s", out, stderr)
	}
	s.expect(cli.OK, "explain wallet=w", "the customer spends their balance")

	otherKey := filepath.Join(t.TempDir(), "shop.yaml")
	if err := os.WriteFile(otherKey, []byte(strings.Replace(planRules, "key: team", "key: crew", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, out, stderr := s.run("rules", "apply", "--yes", "--strand-accounts", otherKey); code != cli.OK {
		t.Fatalf("have the exit code %d\n%s%s", code, out, stderr)
	}
	s.expect(cli.OK, "customers ls", "no rule counts this budget; the record is kept in case the rule is restored (account shop|team=a#daily)")
	s.expect(cli.OK, "customers rm --account shop|team=a#daily", "the record was removed")
}

func TestAnImportChangesAllOrNothing(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, planRules)
	var rows strings.Builder
	rows.WriteString("\ufeffAnchor;Region;CUSTOMER;limit\r\n")
	for i := range importer.ChunkRows + 1 {
		fmt.Fprintf(&rows, "17.01.2026;north;c%d;%d\r\n", i, i)
	}
	good := s.file(rows.String())
	bad := s.file(rows.String() + "03/04/2026;;x;1\r\n;;c0;1\r\n;;1.2E+11;1\r\n1950-01-01;;y;\r\n")
	_, _, stderr := s.run("customers", "import", "--domain", "shop", bad)
	for _, want := range []string{"4 invalid rows", ":2003: Anchor: `03/04/2026` could be",
		":2004: line 2 has the same customer", ":2005: CUSTOMER: `1.2E+11`", ":2006: the anchor", "ignored columns: Region"} {
		if !strings.Contains(stderr, want) {
			t.Errorf("want %q in\n%s", want, stderr)
		}
	}
	s.expect(cli.OK, "customers import --dry-run", "2001 new, 0 changed, 0 unchanged; dry run", good)
	s.expect(cli.OK, "customers ls", "no customer")
	s.expect(cli.OK, "customers set customer=c7 --limit 1", "version 1")
	s.expect(cli.OK, "customers import", "2001 customers: 2000 new, 1 changed, 0 unchanged", good)
	s.expect(cli.OK, "customers import", "0 new, 0 changed, 2001 unchanged", good)
	s.expect(cli.OK, "customers get customer=c2000", "2000 per year")
}

func TestExportsEscapeFormulasAndRoundTrip(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, planRules)
	names := []string{"=1+1", "+49 30", "-x", "@sum", "\ttab", "'=quoted", "'plain", "a,\"b\"\nc", "ann "}
	for i, name := range names {
		s.expect(cli.OK, fmt.Sprint("customers set --limit ", 10+i), "version 1", "customer="+name)
	}
	s.expect(cli.OK, "customers set token=secret --limit 9", "version 1")
	s.awaitAdmitted("us", "hits=3&customer="+url.QueryEscape(names[0]))
	for _, command := range [][]string{{"usage"}, {"customers", "ls"}} {
		_, out, _ := s.run(append(command, "--domain", "shop", "-o", "csv")...)
		rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
		if err != nil || len(rows) != len(names)+2 || !slices.Equal(rows[0][:6], []string{"customer", "token", "wallet", "host", "team", "user"}) || strings.Contains(out, "secret") {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		for _, cell := range slices.Concat(rows...) {
			if strings.IndexAny(cell, "=+-@\t") == 0 {
				t.Errorf("%s: a spreadsheet takes %q for a formula", command, cell)
			}
		}
		s.expect(cli.OK, "customers import", "0 new, 0 changed, 10 unchanged", s.file(out))
	}
	s.expect(cli.OK, "usage -o csv", ",false,10,3,0,")
	s.expect(cli.OK, "usage --period previous", "warning: no customer has a period")
	s.expect(cli.Usage, "usage --period 1999-01", "the period is no longer retained")
	s.expect(cli.Usage, "usage --period last", "invalid; use current, previous, all")
}
