//go:build console

package console_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/console/browsertest"
	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// company has plans with a rate and a budget. A team has no budget of its own, and a session only a rate.
const company = `
domain: shop
strict: true
descriptors:
- {key: requests, value: free, descriptors: [{key: org, rate_limit: {unit: minute, requests_per_unit: 60}}]}
- {key: requests, value: pro, descriptors: [{key: org, rate_limit: {unit: minute, requests_per_unit: 600}}]}
- key: tokens
  value: pro
  descriptors:
  - key: org
    rate_limit: {unit: year, requests_per_unit: 50000, quota: {algorithm: fixed_window, counter: tokens}}
- key: org
  descriptors:
  - {key: api_key, rate_limit: {unit: year, requests_per_unit: 20000, quota: {algorithm: fixed_window}}}
  - {key: model, rate_limit: {unit: year, quota: {meter: true}}}
  - {key: images, value: all, rate_limit: {unit: year, requests_per_unit: 500, quota: {algorithm: fixed_window}}}
- key: team
  descriptors:
  - {key: secret, hash_value: true, rate_limit: {unit: year, requests_per_unit: 900, quota: {algorithm: fixed_window}}}
- {key: session, rate_limit: {unit: minute, requests_per_unit: 5}}
`

const longKey = "a-key-whose-owner-gave-it-a-very-long-name_0123456789012345678901234567890123456789"

func TestOrganisationInARealCluster(t *testing.T) {
	s := shop{t: t, cluster: must(quoratetest.Start(t.Context(), quoratetest.Config{Rules: company}))}
	defer s.cluster.Close()
	s.conn = must(grpc.NewClient(s.cluster.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer s.conn.Close()
	cluster := console.NewCluster(nil, s.cluster.CoordinatorAddr)
	defer cluster.Close()
	s.server = httptest.NewServer(console.New(console.Config{Cluster: cluster}))
	defer s.server.Close()
	s.sell()
	s.View = browsertest.Open(t, browsertest.Start(t), s.server.URL+"/console/customer")

	s.pageThroughRecords()
	s.readOrganisation()
	s.findOthers()
	s.findNobody()
	s.explainDenials()
	if all := s.Complaints(); len(all) > 0 {
		t.Errorf("the browser complains: %s", strings.Join(all, "\n"))
	}
}

// sell gives acme a rate, twelve keys and two models, and makes the other customers.
func (s shop) sell() {
	ctx, customers := s.asBilling(), quoratev1.NewCustomersClient(s.conn)
	must(customers.SetCustomer(ctx, &quoratev1.SetCustomerRequest{
		Domain: "shop", Keys: map[string]string{"requests": "pro", "org": "acme"}, Rate: new("5000/minute"),
	}))
	var rows []*quoratev1.CustomerRow
	for i := range 30 {
		keys := map[string]string{"org": fmt.Sprintf("acme-%02d", i)}
		rows = append(rows, &quoratev1.CustomerRow{Keys: keys, Limit: new(uint32(7000))})
	}
	must(customers.ImportCustomers(ctx, &quoratev1.ImportCustomersRequest{Domain: "shop", Rows: rows}))
	blocked := []*quoratev1.BlockKey{{Entries: []*quoratev1.Entry{{Key: "session", Value: "s-17"}}}}
	must(quoratev1.NewBlocksClient(s.conn).AddBlocks(ctx, &quoratev1.AddBlocksRequest{Domain: "shop", Keys: blocked}))

	s.spend("us", "tokens=pro&org=acme&hits=12500")
	s.spend("us", "org=acme&images=all&hits=40")
	s.spend("us", "org=acme&model=large&hits=9000")
	s.spend("eu", "org=acme&model=small&hits=3500")
	s.spend("eu", "org=acme&api_key=production&hits=11000")
	s.spend("eu", "org=acme&api_key="+longKey+"&hits=1400")
	for i := range 10 {
		s.spend("us", fmt.Sprintf("org=acme&api_key=test-%d&hits=10", i))
	}
	s.spend("us", "org=acme-07&api_key=other&hits=15000")
	s.spend("us", "team=search&secret=hunter2&hits=30")
	s.spend("us", "team=search&secret=hunter3&hits=20")
}

// find types a search into the page of customers.
func (s shop) find(text string) chromedp.Action[chromedp.Void] {
	s.Do(chromedp.Navigate(s.server.URL+"/console/customer"), chromedp.WaitVisible("#accounts a"))
	return chromedp.SendKeys("#find", text+kb.Enter)
}

func (s shop) pageThroughRecords() {
	const note = `[...document.querySelectorAll('#accounts b')].forEach(b => seen.add(b.textContent)) ?? true`
	s.says("accounts-pages", "1 to 25")
	s.Is(`(window.seen = new Set()) && (` + note + `)`)
	s.Do(chromedp.Click("#accounts-pages .next"))
	s.says("accounts-pages", "26 to 31")
	s.pictures("records")
	if !s.Is(`(` + note + `) && seen.size === 31 && document.querySelector('#accounts-pages .next').disabled`) {
		s.t.Error("the two pages do not have each record once")
	}
	s.Do(chromedp.Click("#accounts-pages .previous"))
	s.says("accounts-pages", "1 to 25")
}

func (s shop) readOrganisation() {
	s.follow(s.find("acme"))
	s.says("title", "org=acme")
	s.says("figures", "Used 12,500 of 50,000 (25 %)")
	s.says("budgets", "images=all 500 a year Used 40 Left 460")
	s.says("meters", "model=large metered per year Used 9,000 model=small metered per year Used 3,500")
	s.says("keys", "api_key=production 20,000 a year Used 11,000 Left 9,000 api_key="+longKey)
	s.says("keys-pages", "1 to 10 of 12")
	s.says("rates", "requests=pro custom 5,000 a minute, instead of 600 a minute", "requests=free 60 a minute no recent")
	const inUse = `/^requests=pro .* Used now .* Denied in a minute 0 requests=free/
		.test(document.getElementById('rates').innerText.replace(/\s+/g, ' '))`
	for end := time.Now().Add(time.Minute); !s.Is(inUse); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			s.says("rates", "the plan with requests first, and its own rate")
		}
		must(http.Get(s.cluster.Region("us").URL + "/v1/check?domain=shop&requests=pro&org=acme")).Body.Close()
	}
	s.pictures("organisation")
	s.Do(chromedp.Click("#keys-pages .next"))
	s.says("keys", "api_key=test-9")

	s.Do(chromedp.Click("#meters a"), chromedp.WaitVisible("[data-kind=meter]"))
	s.says("title", "model=large, org=acme")
	s.says("says", "A meter")
	s.says("standing", "Not blocked")
	s.says("figures", "Used 9,000")
	s.Picture("meter")

	s.Do(chromedp.Navigate(s.server.URL+"/"), chromedp.SendKeys("#find", "acme"+kb.Enter))
	s.says("why", "This is org=acme in shop.")
	s.follow(chromedp.Click("#customer"))
	s.says("keys", "api_key=production")
}

// findOthers finds those who have no budget of their own, whose value is hidden, or who are only blocked.
func (s shop) findOthers() {
	s.Do(s.find("team=search"), chromedp.WaitVisible("#keys a"))
	s.says("keys", "Used 30", "Used 20")
	s.Picture("team")
	s.follow(s.find("hunter2"))
	s.says("figures", "Used 30")
	if s.Is(`(location.href + document.body.innerText).includes('hunter2')`) {
		s.t.Error("the page shows a hidden value")
	}
	s.Do(s.find("s-17"), chromedp.WaitVisible("#blocks li"))
	s.says("blocks", "session=s-17 is blocked")
}

// explainDenials finds out why a key was denied, and a customer whose only request has misspelt their plan.
func (s shop) explainDenials() {
	deny := func(query string) {
		resp := must(http.Get(s.cluster.Region("eu").URL + "/v1/check?domain=shop&" + query))
		if resp.Body.Close(); resp.StatusCode != http.StatusTooManyRequests {
			s.t.Errorf("%s has the status %s", query, resp.Status)
		}
	}
	s.spend("eu", "org=acme&api_key=production&hits=8500")
	deny("org=acme&api_key=production&hits=2000")
	deny("tokens=pro&org=acme&hits=60000")
	deny("tokens=Pro&org=newcomer")
	s.follow(s.find("acme"))
	s.says("denials", "api_key=production", "Not enough quota remained", "1 request in eu",
		"global_exhausted", "burst_exceeded")
	s.says("used-up", "Exhausted: api_key=production (500 left)")
	s.says("standing", "A key is exhausted")
	s.pictures("denials")
	s.Do(s.find("newcomer"), chromedp.WaitVisible("#denials li"))
	s.says("denials", "tokens=Pro", "No rule matches this descriptor")
}

func (s shop) findNobody() {
	s.Do(s.find("acmee"))
	s.says("problem", `No customer has the value "acmee"`)
	s.Do(s.find("customer=acme"))
	s.says("problem", `No rule has the key "customer"`)
	s.Do(s.find("org=acmee"), chromedp.WaitVisible("#problem"))
	s.says("problem", "No customer has org=acmee")
	if s.Is(`document.body.innerText.includes('Not blocked')`) {
		s.t.Error("a typo gets a healthy page")
	}
	s.pictures("nobody")
}
