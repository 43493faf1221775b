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

// companyRules has plans with a rate limit and a budget. A team has no budget of its own, and a session has only a rate
// limit.
const companyRules = `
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
  - {key: api_key, hash_value: false,
     rate_limit: {unit: year, requests_per_unit: 20000, quota: {algorithm: fixed_window}}}
  - {key: model, rate_limit: {unit: year, quota: {meter: true}}}
  - {key: images, value: all, rate_limit: {unit: year, requests_per_unit: 500, quota: {algorithm: fixed_window}}}
- key: team
  descriptors:
  - {key: secret, hash_value: true, rate_limit: {unit: year, requests_per_unit: 900, quota: {algorithm: fixed_window}}}
- {key: session, hash_value: false, rate_limit: {unit: minute, requests_per_unit: 5}}
`

const longKey = "a-key-whose-owner-gave-it-a-very-long-name_0123456789012345678901234567890123456789"

func TestOrganisationInARealCluster(t *testing.T) {
	s := shop{t: t, cluster: must(quoratetest.Start(t.Context(), quoratetest.Config{Rules: companyRules}))}
	defer s.cluster.Close()
	s.conn = must(grpc.NewClient(s.cluster.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer s.conn.Close()
	cluster := console.NewCluster(nil, s.cluster.CoordinatorAddr)
	defer cluster.Close()
	s.server = httptest.NewServer(console.New(console.Config{Cluster: cluster}))
	defer s.server.Close()
	s.createCustomers()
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

// createCustomers gives acme a custom rate limit, twelve API keys and two models, and creates the other customers.
func (s shop) createCustomers() {
	ctx := s.asBilling()
	customers := quoratev1.NewCustomersClient(s.conn)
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

// find opens the customers page, and returns the action that submits a search.
func (s shop) find(text string) chromedp.Action[chromedp.Void] {
	s.Do(chromedp.Navigate("about:blank")) // going to the same URL is a reload, which keeps the last search
	s.Do(chromedp.Navigate(s.server.URL+"/console/customer"), chromedp.WaitVisible("#accounts a"))
	return chromedp.SendKeys("#find", text+kb.Enter)
}

func (s shop) pageThroughRecords() {
	const note = `[...document.querySelectorAll('#accounts b')].forEach(b => seen.add(b.textContent)) ?? true`
	s.awaitText("accounts-pages", "1 to 25")
	s.Is(`(window.seen = new Set()) && (` + note + `)`)
	s.Do(chromedp.Click("#accounts-pages .next"))
	s.awaitText("accounts-pages", "26 to 31")
	s.checkLayouts("records")
	if !s.Is(`(` + note + `) && seen.size === 31 && document.querySelector('#accounts-pages .next').disabled`) {
		s.t.Error("the two pages do not have each record once")
	}
	s.Do(chromedp.Click("#accounts-pages .previous"))
	s.awaitText("accounts-pages", "1 to 25")
}

func (s shop) readOrganisation() {
	s.openCustomerPage(s.find("acme"))
	s.awaitText("title", "org=acme")
	s.awaitText("figures", "Used 12,500 of 50,000 (25 %)")
	s.awaitText("budgets", "images=all 500 a year Used 40 Left 460")
	s.awaitText("meters", "model=large metered per year Used 9,000 model=small metered per year Used 3,500")
	s.awaitText("keys", "api_key=production 20,000 a year Used 11,000 Left 9,000 api_key="+longKey)
	s.awaitText("keys-pages", "1 to 10 of 12")
	s.awaitText("rates", "requests=pro custom 5,000 a minute, instead of 600 a minute",
		"requests=free 60 a minute no recent")
	const inUse = `/^requests=pro .* Used now .* Denied hits in a minute 0 requests=free/
		.test(document.getElementById('rates').innerText.replace(/\s+/g, ' '))`
	for deadline := time.Now().Add(time.Minute); !s.Is(inUse); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.awaitText("rates", "the plan with requests first, and its own rate")
		}
		must(http.Get(s.cluster.Region("us").URL + "/v1/check?domain=shop&requests=pro&org=acme")).Body.Close()
	}
	s.checkLayouts("organisation")
	s.Do(chromedp.Click("#keys-pages .next"))
	s.awaitText("keys", "api_key=test-9")

	s.Do(chromedp.Click("#meters a"), chromedp.WaitVisible("[data-kind=meter]"))
	s.awaitText("title", "model=large, org=acme")
	s.awaitText("says", "A meter")
	s.awaitText("standing", "Not blocked")
	s.awaitText("figures", "Used 9,000")
	s.Picture("meter")

	s.Do(chromedp.Navigate(s.server.URL+"/"), chromedp.SendKeys("#find", "acme"+kb.Enter))
	s.awaitText("why", "This is org=acme in shop.")
	s.openCustomerPage(chromedp.Click("#customer"))
	s.awaitText("keys", "api_key=production")
}

// findOthers searches for customers who have no budget of their own, whose value is hashed, or who only have a block.
func (s shop) findOthers() {
	s.Do(s.find("team=search"), chromedp.WaitVisible("#keys a"))
	s.awaitText("keys", "Used 30", "Used 20")
	s.Picture("team")
	s.openCustomerPage(s.find("hunter2"))
	s.awaitText("figures", "Used 30")
	if s.Is(`(location.href + document.body.innerText).includes('hunter2')`) {
		s.t.Error("the page shows a hidden value")
	}
	s.Do(s.find("s-17"), chromedp.WaitVisible("#blocks li"))
	s.awaitText("blocks", "session=s-17 is blocked")
}

// explainDenials checks the denials shown for an API key, and for a customer whose only request misspelt their plan.
func (s shop) explainDenials() {
	deny := func(query string) {
		resp := must(http.Get(s.cluster.Region("eu").URL + "/v1/check?domain=shop&" + query))
		resp.Body.Close()
		if resp.StatusCode != http.StatusTooManyRequests {
			s.t.Errorf("%s has the status %s", query, resp.Status)
		}
	}
	s.spend("eu", "org=acme&api_key=production&hits=8500")
	deny("org=acme&api_key=production&hits=2000")
	deny("tokens=pro&org=acme&hits=60000")
	deny("tokens=Pro&org=newcomer")
	s.openCustomerPage(s.find("acme"))
	s.awaitText("denials", "api_key=production", "Not enough quota remained", "1 request in eu",
		"global_exhausted", "burst_exceeded")
	s.awaitText("used-up", "Exhausted: api_key=production (500 left)")
	s.awaitText("standing", "A key is exhausted")
	s.checkLayouts("denials")
	s.Do(s.find("newcomer"), chromedp.WaitVisible("#denials li"))
	s.awaitText("denials", "tokens=Pro", "No rule matches this descriptor")
}

func (s shop) findNobody() {
	s.Do(s.find("acmee"))
	s.awaitText("problem", "No customer has this value")
	s.Do(s.find("customer=acme"))
	s.awaitText("problem", "No rule has that key", "org")
	s.Do(s.find("org=acmee"), chromedp.WaitVisible("#problem"))
	s.awaitText("problem", "No customer has these keys")
	if s.Is(`document.body.innerText.includes('Not blocked')`) {
		s.t.Error("a typo gets a healthy page")
	}
	s.checkLayouts("nobody")
}
