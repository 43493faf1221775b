//go:build console

package console_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
)

const searchedRules = `
domain: shop
enforcement: local_first
descriptors:
- {key: api_key, rate_limit: {unit: hour, requests_per_unit: 5}}
- {key: org, rate_limit: {unit: year, requests_per_unit: 1000, quota: {cold_start_wait: 5s}}}
- key: tenant
  rate_limit: &large {unit: year, requests_per_unit: 4000000000, quota: {enforcement: local_first}}
  descriptors: [{key: project, rate_limit: *large}]
`

func TestHoldsAndLargeNumbersInARealCluster(t *testing.T) {
	w := startLiveConsole(t, searchedRules)
	w.reserveEverything()
	w.showLargeNumbersOnAPhone()
	w.checkBrowserErrors()
	w.watchTheListOfCustomers()
}

func (w liveConsole) reserveEverything() {
	org := enforce.Descriptor{Entries: []rules.Entry{{Key: "org", Value: "busy"}}}
	req := enforce.Request{Domain: "shop", Hits: 1000, Reserves: true, Descriptors: []enforce.Descriptor{org}}
	for must(w.cluster.Region("us").Agent.Decide(w, req)).Over {
		w.t.Log("the allowance has not come in time")
	}
	w.shows("#keys tr", "org=busy") // it is nearest to its limit
	w.Do(chromedp.Click("#keys button"))
	w.shows("#keys .on", "100 %")
	w.shows("#blank-says", "100 % is used")
	w.shows("#why p", "running calls hold what is left")
	if w.Is(`document.querySelector('#why p').innerText.includes('until')`) {
		w.t.Error("the verdict on a hold names the end of the period")
	}
	w.Picture("held")
}

// hasOneLine is true if the text of each element that a selector finds, without its label, is on one line.
func hasOneLine(selector string) string {
	return `[...document.querySelectorAll('` + selector + `')].filter(e => e.checkVisibility()).every(e => {
		const text = document.createRange()
		text.selectNode(e.lastChild)
		return text.getClientRects().length === 1
	})`
}

func (w liveConsole) showLargeNumbersOnAPhone() {
	tenant := "tenant=" + strings.Repeat("northwind-traders-", 5)
	for _, query := range []string{tenant + "&hits=2000000000", tenant + "&project=web&hits=2000000000"} {
		if status := w.check("us", query); status != http.StatusOK {
			w.t.Fatalf("%s: have %d", query, status)
		}
	}
	w.Show(390, 1400, "light")
	w.search(tenant + kb.Enter)
	w.shows("#name", "northwind")
	w.shows("#back", "Back to the default key")
	w.Await("the button is not squeezed", hasOneLine("#back"))
	w.checkLayouts("large")
	w.Do(chromedp.Click("#customer"))
	w.shows("#periods", "4,000,000,000")
	w.shows("#keys", "2,000,000,000")
	w.Show(390, 1400, "light")
	w.Await("no number wraps", hasOneLine(".rows .n, .figures b"))
	w.checkLayouts("large-customer")
}

func (w liveConsole) watchTheListOfCustomers() {
	conn := must(grpc.NewClient(w.cluster.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer conn.Close()
	w.Do(chromedp.Click(`nav a[href$=customer]`))
	w.shows("#found-says", "No customer has a record")
	must(quoratev1.NewCustomersClient(conn).SetCustomer(w, &quoratev1.SetCustomerRequest{
		Domain: "shop", Keys: map[string]string{"org": "new"}, Limit: new(uint32(7777)),
	}))
	w.shows("#accounts", "7,777")
	w.cluster.Close()
	w.shows("#problem", "Showing data from")
	w.shows("#accounts", "7,777")
	w.Picture("customers-old")
}
