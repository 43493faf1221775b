//go:build console

package console_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const linkedRules = `
domain: api
descriptors:
- {key: team, rate_limit: {unit: month, requests_per_unit: 20}}
---
domain: shop
descriptors:
- {key: plan, value: free, descriptors: [{key: org, rate_limit: {unit: hour, requests_per_unit: 5}}]}
- {key: note, rate_limit: {unit: hour, requests_per_unit: 5}}
- {key: token, hash_value: true, rate_limit: {unit: hour, requests_per_unit: 5}}
- key: org
  rate_limit: {unit: month, requests_per_unit: 20}
  descriptors: [{key: name, rate_limit: {unit: month, requests_per_unit: 10}}]
`

func TestLinksAndStatementsInARealCluster(t *testing.T) {
	w := startLiveConsole(t, linkedRules)
	conn := must(grpc.NewClient(w.cluster.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer conn.Close()
	for range 12 {
		w.check("us", "plan=free&org=acme")
	}
	w.check("us", "note="+strings.Repeat("n", 300))
	w.check("us", "token=hunter2")
	w.check("us", "org=acme")
	w.check("us", "org=twice")
	w.check("us", "org=other&name=twice")
	w.check("us", "org=acme&name=prod")
	w.followTrafficLinks(quoratev1.NewAdminClient(conn))
	w.followCustomerLinks(conn)
	w.checkBrowserErrors()
}

// search replaces the text of the search box.
func (w liveConsole) search(text string) {
	w.Is(`document.querySelector('#find').value = ''`)
	w.Do(chromedp.SendKeys("#find", text))
}

func (w liveConsole) hasURL(part string) {
	w.t.Helper()
	w.Await("the URL has "+part, `decodeURIComponent(location.search).includes(`+strconv.Quote(part)+`)`)
}

// openCopiedLink loads the URL without the state that the tab keeps for it.
func (w liveConsole) openCopiedLink() {
	link := must(chromedp.Run(w, chromedp.Evaluate[string]("location.href")))
	w.Do(chromedp.Navigate(link + "&copied"))
}

func (w liveConsole) followTrafficLinks(admin quoratev1.AdminClient) {
	w.Is(`document.querySelector('#find').value = 'n'.repeat(299)`) // each keystroke is slow
	w.Do(chromedp.SendKeys("#find", "n"))
	w.Await("a long value finds its row",
		`/^note==\w+$/.test([...document.querySelectorAll('#keys button')].map(b => b.textContent))`)
	w.shows("#found", "longer than 256 bytes")
	w.search("token=hunter2" + kb.Enter)
	w.hasURL("key=")
	if w.Is(`location.href.includes('hunter')`) {
		w.t.Error("the URL has a secret")
	}

	w.Do(chromedp.Click(`#sort label:has([value=denied])`))
	w.search("plan=free org=acme" + kb.Enter)
	w.shows("#why p", "the limit of 5 per hour (rule shop/plan=free|org) is used up")
	w.shows("#name", "org=acme")
	w.hasURL("ask=shop+org=acme,+plan=free&sort=denied&find=plan=free,+org=acme")
	w.openCopiedLink()
	w.shows("#why-for", "org=acme")
	w.shows("#blank-says", "100 % is used")
	w.shows("#keys .on", "100 %")
	w.shows("thead", "hits in a minute")
	w.Picture("link")
	top := must(admin.Activity(w.t.Context(), &quoratev1.ActivityRequest{Find: "plan=free"})).GetKeys()
	if len(top) != 1 || top[0].GetUsed() < 0.95 {
		w.t.Errorf("top contradicts the verdict: have %v", top)
	}

	w.Do(chromedp.Click(`#sort label:has([value=rules])`))
	w.shows("thead", "requests in a minute")
	w.Is(`history.back()`)
	w.Await("Back restores the order and the search", `document.querySelector('[value=denied]').checked &&
		document.querySelector('#find').value === 'plan=free, org=acme' && document.querySelector('#keys .on')`)
}

func (w liveConsole) followCustomerLinks(conn *grpc.ClientConn) {
	ctx := w.t.Context()
	must(quoratev1.NewCustomersClient(conn).SetCustomer(ctx, &quoratev1.SetCustomerRequest{
		Domain: "shop", Keys: map[string]string{"plan": "free", "org": "acme"}, Rate: new("50/hour"),
	}))
	acme := &quoratev1.Entry{Key: "org", Value: "acme"}
	must(quoratev1.NewBlocksClient(conn).AddBlocks(ctx, &quoratev1.AddBlocksRequest{
		Domain: "shop", Reason: "leaked",
		Keys: []*quoratev1.BlockKey{{Entries: []*quoratev1.Entry{acme, {Key: "name", Value: "prod"}}}},
	}))
	must(quoratev1.NewAdminClient(conn).SetLimit(ctx, &quoratev1.SetLimitRequest{
		Key: &quoratev1.KeyName{Domain: "shop", Entries: []*quoratev1.Entry{acme}}, Limit: "1000/month", ForS: 3600,
	}))

	w.Do(chromedp.Click(`nav a[href$=customer]`))
	w.shows("#accounts", "custom rate limit 50/hour") // it is in the second domain
	w.Do(chromedp.Click("#accounts a"))
	w.shows("#says", "1,000 a month until ")
	w.shows("#says", "instead of 20 a month")
	w.shows("#standing", "Partly blocked")
	w.shows("#keys", "is blocked, with no expiry: leaked")
	w.Picture("partly-blocked")

	w.search("team" + kb.Enter)
	w.Await("the URL and the title leave the customer",
		`!location.search.includes('key.') && document.title.startsWith('Customers')`)
	w.search("org=acme" + kb.Enter)
	w.shows("#title", "org=acme")
	w.search("twice" + kb.Enter)
	w.hasURL("find=twice")
	w.openCopiedLink()
	w.Await("a link has the search", `document.querySelector('#find').value === 'twice' &&
		document.querySelectorAll('#accounts li').length === 2`)
	w.search("acme" + kb.Enter)
	w.shows("#title", "org=acme")
	w.Is(`history.back()`)
	w.Await("Back restores the search",
		`location.search.includes('find=twice') && document.querySelector('#found')?.checkVisibility()`)
}
