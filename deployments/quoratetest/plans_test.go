package quoratetest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/quoratetest"
)

// Nothing of these limits comes back during a test.
const planRules = `
domain: llm
descriptors:
  - {key: calls, rate_limit: {name: plan, unit: hour, unit_multiplier: 20, requests_per_unit: 5}}
  - {key: tokens, rate_limit: {name: plan, unit: year, requests_per_unit: 5000,
      quota: {algorithm: token_bucket, cold_start_wait: 5s}}}
  - {key: credit, rate_limit: {name: balance, quota: {prepaid: true, cold_start_wait: 5s}}}
  - key: org
    rate_limits:
      - {name: burst, unit: hour, requests_per_unit: 10}
      - {name: yearly, unit: year, requests_per_unit: 900, quota: {algorithm: token_bucket, cold_start_wait: 5s}}
---
domain: exact
strict: true
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 10}}
  - {key: staff}
  - key: plan
    value: pro
    descriptors:
      - {key: org, rate_limit: {unit: hour, requests_per_unit: 10}}
`

// planAnswer has the fields of all answers of an agent.
type planAnswer struct {
	status                            int
	header                            http.Header
	Reason, Rule, Reservation, Detail string
	Remaining, Charged, Refunded      int
	Unmatched                         []int
	Violated                          []string `json:"violated-policies"`
}

// planAgent starts one region, and returns a function that posts to its agent.
func planAgent(t *testing.T) func(path, format string, args ...any) planAnswer {
	c := startCluster(t, quoratetest.Config{Rules: planRules, Regions: []quoratetest.RegionConfig{{Name: "eu"}}})
	return func(path, format string, args ...any) planAnswer {
		t.Helper()
		body := strings.NewReader(fmt.Sprintf(format, args...))
		req, _ := http.NewRequest(http.MethodPost, c.Regions[0].URL+"/v1/"+path, body)
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Authorization", "Bearer "+quoratetest.ClientToken)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		a := planAnswer{status: resp.StatusCode, header: resp.Header}
		if err := json.NewDecoder(resp.Body).Decode(&a); err != nil {
			t.Fatal(err)
		}
		return a
	}
}

func (a planAnswer) want(t *testing.T, what string, ok bool) {
	t.Helper()
	if !ok {
		t.Errorf("%s: have %+v", what, a)
	}
}

func (a planAnswer) has(field, pattern string) bool {
	return regexp.MustCompile("^" + pattern + "$").MatchString(a.header.Get(field))
}

func TestEachDescriptorHasItsOwnCost(t *testing.T) {
	t.Parallel()
	post := planAgent(t)
	const both = `"domain":"llm","descriptors":[{"calls":"acme"},{"tokens":"acme"}]`
	wantLeft := func(what string, calls, tokens int) {
		t.Helper()
		left := fmt.Sprintf(`"plan";r=%d;t=\d+;a=%[1]d;w=\d+, "plan-2";r=%d;t=\d+;a=%[2]d;w=\d+`, calls, tokens)
		a := post("check", `{%s,"hits":0}`, both)
		// If a charge has left the region, its refund shows once it is booked.
		for end := time.Now().Add(time.Minute); !a.has("RateLimit", left) && time.Now().Before(end); {
			time.Sleep(20 * time.Millisecond)
			a = post("check", `{%s,"hits":0}`, both)
		}
		a.want(t, what, a.has("RateLimit", left))
	}
	first := post("check", `{%s,"hits":[1,2000],"reserve":true}`, both)
	wantLeft("after an estimate", 4, 3000)
	a := post("check", `{%s,"hits":[1,3500]}`, both)
	a.want(t, "too many tokens", a.status == 429 && slices.Equal(a.Violated, []string{"plan-2"}))
	wantLeft("a denial costs nothing", 4, 3000)

	a = post("settle", `{"reservation":%q,"actual":700}`, first.Reservation)
	a.want(t, "one number for both", a.status == 400 && strings.Contains(a.Detail, "list of 2"))
	a = post("settle", `{"reservation":%q,"actual":[1,700,1]}`, first.Reservation)
	a.want(t, "three numbers", a.status == 400)
	a = post("settle", `{"reservation":%q,"actual":[2,700]}`, first.Reservation)
	a.want(t, "a charge and a refund", a.Charged == 1 && a.Refunded == 1300)
	wantLeft("after the settlement", 3, 4300)

	post("settle", `{%s,"estimate":[1,100],"actual":[1,400]}`, both)
	wantLeft("without a reservation", 3, 4000)
	failed := post("check", `{%s,"hits":[1,900],"reserve":true}`, both)
	post("settle", `{"reservation":%q,"actual":0}`, failed.Reservation)
	wantLeft("everything is given back", 3, 4000)

	own := post("check", `{%s,"hits":[1,500],"override":["70/hour",null],"reserve":true}`, both)
	own.want(t, "one override", own.has("RateLimit-Policy", `"plan";q=70;w=3600, "plan-2";q=5000;w=\d+`))
	post("settle", `{"reservation":%q,"actual":[2,100]}`, own.Reservation)
	wantLeft("the override has its own bucket, and the budget counts", 3, 3900)
}

func TestHeadersListEveryLimit(t *testing.T) {
	t.Parallel()
	post := planAgent(t)
	a := post("check", `{"domain":"llm","descriptors":[{"org":"acme"}],"hits":3}`)
	a.want(t, "the sizes", a.has("RateLimit-Policy", `"burst";q=10;w=3600, "yearly";q=900;w=\d+`))
	const left = `"burst";r=7;t=\d+;a=7;w=\d+, "yearly";r=897;t=\d+;a=897;w=\d+`
	a.want(t, "what is left", a.has("RateLimit", left))
	a = post("check", `{"domain":"llm","descriptors":[{"org":"acme"}],"hits":8}`)
	a.want(t, "a denial", a.status == 429 && a.has("RateLimit", left))
	a = post("check", `{"domain":"llm","descriptors":[{"credit":"acme"}]}`)
	a.want(t, "a balance", a.has("RateLimit-Policy", `"balance";q=0`) && a.has("RateLimit", `"balance";r=0;a=0`))
}

func TestNoTypoIsFree(t *testing.T) {
	t.Parallel()
	post := planAgent(t)
	a := post("check", `{"domain":"llm","descriptors":[{"Calls":"a"},{"calls":"a"},{"token":"a"}]}`)
	a.want(t, "named", a.status == 200 && slices.Equal(a.Unmatched, []int{0, 2}))
	a.want(t, "in a header field", a.has("X-RateLimit-Unmatched", "0, 2"))

	for _, rest := range []string{
		`{"org":"a","plan":"Pro"}]`, `{"plan":"pro"}]`, `{"staff":"a","more":"b"}]`,
		`{"usr":"a"}],"hits":0`, `{"usr":"a"}],"override":"9/hour"`, `{"usr":"a"}],"wait_ms":30000`,
	} {
		a = post("check", `{"domain":"exact","descriptors":[{"user":"ann"},%s}`, rest)
		denied := a.status == 429 && a.Reason == "unmatched" && a.Rule == "exact#strict"
		a.want(t, rest, denied && slices.Equal(a.Unmatched, []int{1}))
	}
	a = post("check", `{"domain":"exact","descriptors":[{"user":"ann"},{"org":"a","plan":"pro"},{"staff":"a"}]}`)
	a.want(t, "the denials have cost nothing", a.status == 200 && a.Remaining == 9)
	a = post("settle", `{"domain":"exact","descriptors":[{"user":"ann"},{"usr":"a"}],"estimate":1,"actual":3}`)
	a.want(t, "work that is done counts", a.Remaining == 7 && slices.Equal(a.Unmatched, []int{1}))
}
