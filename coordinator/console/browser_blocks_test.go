//go:build console

package console_test

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const plainRules = `
domain: shop
enforcement: local_first
descriptors:
- {key: user, rate_limit: {unit: hour, requests_per_unit: 5}}
- {key: org, rate_limit: {unit: month, requests_per_unit: 100, quota: {enforcement: local_first}}}
`

func TestBlockedKeysAreMarkedAndAmongTheMostDenied(t *testing.T) {
	w := startLiveConsole(t, plainRules)
	conn := must(grpc.NewClient(w.cluster.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer conn.Close()
	w.check("us", "user=eve")
	w.shows("#keys", "user=eve")
	eve := &quoratev1.BlockKey{Entries: []*quoratev1.Entry{{Key: "user", Value: "eve"}}}
	must(quoratev1.NewBlocksClient(conn).AddBlocks(w,
		&quoratev1.AddBlocksRequest{Domain: "shop", Keys: []*quoratev1.BlockKey{eve}}))
	w.shows("#keys .blocked", "Blocked")
	w.Do(chromedp.Click("#keys button"))
	w.shows("#blank-says", "Every request is denied")

	defer w.load("us", 20, func(int) string { return "user=eve" })()
	defer w.load("us", 5, func(int) string { return "user=ann" })()
	w.Do(chromedp.Click("#back"), chromedp.Click(`#sort label:has([value=denied])`))
	w.shows("#name", "user=ann") // the default key is one that has a chart
	w.Await("the blocked key leads", `/user=eve[^]*block or ban\s+Blocked\s+[1-9]/.test(
		document.querySelector('#keys tr').innerText)`)
	w.Do(chromedp.Click("#keys button"))
	w.shows("#title", "Blocked requests")
	w.shows("#why-for", "user=eve")
	w.shows("#why p", "Denied")
	w.checkLayouts("blocked")
	w.checkBrowserErrors()
}

func TestTheChartAndThePanelShowOneKeyAndNoTypo(t *testing.T) {
	w := startLiveConsole(t, plainRules)
	long := strings.Repeat("n", 300)
	for _, query := range []string{"org=initech", "org=globex", "org=two%20%20spaces", "org=" + long} {
		w.check("us", query)
	}
	w.shows("#keys", "org=two  spaces")
	w.search("org=initech" + kb.Enter)
	w.shows("#name", "org=initech")
	w.search("globex" + kb.Enter)
	w.shows("#why-for", "org=globex")
	w.shows("#name", "org=globex")

	w.search("user=ghost" + kb.Enter)
	w.shows("#why", "this is the verdict for a new client")
	w.shows("#blank-says", "No chart")
	w.shows("#found", "No key in the list matches")
	w.hasURL("ask=user=ghost") // no rule hashes a value
	w.Do(chromedp.Navigate(w.url + "/console/customer?domain=shop&key.user=ghost"))
	w.shows("#problem", "No budget")

	w.paste(long)
	w.shows("#digests", "because it is longer than 256 bytes")
	w.checkBrowserErrors()
}
