package main

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// overageRules also have a meter under the key plan, so that the CSV has a key of that name.
const overageRules = `
domain: shop
descriptors:
- key: plan
  value: pro
  descriptors:
  - key: org
    rate_limits:
    - {name: tokens, unit: year, requests_per_unit: 100, quota: {counter: tokens, overage: true, notify_at: [100%]}}
    - {name: burst, unit: hour, requests_per_unit: 500, quota: {enforcement: per_region}}
  - {key: model, rate_limit: {unit: year, quota: {meter: true}}}
- key: plan
  value: payg
  descriptors:
  - key: org
    rate_limit: {unit: year, requests_per_unit: 0, quota: {counter: tokens, overage: true, notify_at: [100%]}}
`

// charge makes a request of the plan pro, and returns the response without its body.
func (s shop) charge(descriptor string, hits int, reserve bool) *http.Response {
	s.t.Helper()
	const check = `{"domain": "shop", "descriptors": [{"plan": "pro", %s}], "hits": %d, "reserve": %t}`
	body := strings.NewReader(fmt.Sprintf(check, descriptor, hits, reserve))
	req, _ := http.NewRequest(http.MethodPost, s.Region("us").URL+"/v1/check", body) // the URL is valid
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+quoratetest.ClientToken)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	resp.Body.Close()
	return resp
}

func TestOverageIsShownInTheStatementAndNeverAsADenial(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, overageRules)
	s.expect(cli.OK, "customers top-up org=acme 20 --id order-1", "balance 20")
	s.charge(`"model": "large"`, 7, false)
	s.charge(`"org": "acme"`, 150, false)
	resp := s.charge(`"org": "acme"`, 40, true)
	if resp.StatusCode != http.StatusOK || resp.Header.Get("X-RateLimit-Remaining") != "310" {
		t.Errorf("a request in overage gets %s with %v", resp.Status, resp.Header)
	}
	if resp := s.charge(`"org": "other"`, 501, false); resp.StatusCode != http.StatusTooManyRequests {
		t.Errorf("a request beyond the rate limit gets %s", resp.Status)
	}

	s.expect(cli.OK, "usage org=acme", "plan pro, 100 included, 30 overage; 40 held for running calls or late usage")
	s.expect(cli.OK, "customers get org=acme", "0; more is served as overage")
	s.expect(cli.OK, "explain plan=pro org=acme", "Admitted: ")
	s.expect(cli.OK, "explain plan=payg org=acme", "is used up, and the overage is served and counted")
	s.eventually("top", "true", func() string {
		_, out, _ := s.run("top", "--find", "acme")
		return fmt.Sprint(strings.Contains(out, "(in overage)"))
	})

	_, out, _ := s.run("usage", "--domain", "shop", "-o", "csv")
	rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
	if err != nil || strings.Count(strings.Join(rows[0], " "), " plan") != 1 {
		t.Fatalf("have %v and\n%s", err, out)
	}
	var have []string
	for _, row := range rows[1:] {
		for _, name := range []string{"plan", "charged", "included", "from_balance", "overage", "held", "overage_plan"} {
			have = append(have, row[slices.Index(rows[0], name)])
		}
	}
	if want := "pro 150 100 20 30 40 pro pro 7 0 0 7 0 pro"; strings.Join(have, " ") != want {
		t.Errorf("have %v, want %s, in\n%s", have, want, out)
	}

	s.expect(cli.OK, "customers renew org=acme --id end", "a new period has begun")
	s.expect(cli.OK, "events", "period ended, overage 30")
	s.expect(cli.OK, "usage org=acme --period previous -o json", `"overage": 30`)
	s.expect(cli.OK, "customers set plan=payg org=acme", "the record is set; 0 per year")
	s.expect(cli.OK, "customers set plan=payg org=acme", "already up to date")
	s.expect(cli.OK, "customers get org=acme", "plan payg")
	s.expect(cli.Usage, "customers set org=acme", "or the key of a plan")
	for _, command := range []string{
		"set org=acme --limit 5000000000", "renew org=acme --id a --limit 5000000000", "top-up org=acme 5000000000 --id a",
	} {
		s.expect(cli.Usage, "customers "+command, "the maximum is 4294967295; for more, count in larger units")
	}
}
