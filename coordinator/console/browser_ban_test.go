//go:build console

package console_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/coordinator/console/browsertest"
)

// addressIsOnOneLine is a JavaScript expression that is true if the IP address (the last 15 characters) in the first
// row does not wrap.
const addressIsOnOneLine = `(() => {
	const text = document.querySelector('#keys button').lastChild, address = new Range()
	address.setStart(text, text.length - 15)
	address.setEnd(text, text.length)
	return address.getClientRects().length === 1
})()`

func TestABanNamesItsRuleAndItsAddressIsNotBroken(t *testing.T) {
	w := startLiveConsole(t, `
domain: shop
enforcement: local_first
descriptors:
- {key: remote_address, rate_limit: {unit: hour, requests_per_unit: 5, quota: {ban: {after: 3s, within: 1m, for: 10m}}}}
`)
	const key = "remote_address=203.100.113.209"
	const banned = key + " is banned by the rule shop/remote_address until"
	defer w.load("us", 20, func(int) string { return key })()
	w.shows("#why", key+" is banned by the rule shop/remote_address; lift it")
	w.shows("#happens", banned)
	for _, width := range []int64{390, 1200, 1280} {
		w.Show(width, 1200, "light")
		w.Await(fmt.Sprint("the address is on one line at ", width), addressIsOnOneLine)
		w.Await(fmt.Sprint("the page fits ", width), browsertest.NothingIsCutOff)
		w.Picture(fmt.Sprint("ban-", width))
	}
	w.checkBrowserErrors()
}

const banningPlans = `
domain: shop
enforcement: local_first
descriptors:
- key: requests
  value: free
  descriptors:
  - key: org
    rate_limit:
      {unit: minute, requests_per_unit: 5, quota: {ban: {denials_per_second: 1, after: 3s, within: 1m, for: 10m}}}
- key: tokens
  value: free
  descriptors:
  - key: org
    rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, enforcement: local_first}}
`

func (w liveConsole) checkLayouts(name string) {
	w.t.Helper()
	for _, width := range []int64{390, 1280} {
		for _, scheme := range []string{"light", "dark"} {
			w.Show(width, 1400, scheme)
			w.Await(fmt.Sprint("the page fits ", width), browsertest.NothingIsCutOff)
			w.Picture(fmt.Sprint(name, "-", width, "-", scheme))
		}
	}
}

func TestBansAreListedAndMarkedAndOnTheCustomersPage(t *testing.T) {
	w := startLiveConsole(t, banningPlans)
	w.check("us", "requests=free&org=polite")
	w.Do(chromedp.Click("#keys button"))
	w.Await("the chart says that it sums a minute", `document.querySelector('#legend-sum').checkVisibility()`)
	w.check("us", "tokens=free&org=acme0")
	defer w.load("us", 30, func(n int) string { return fmt.Sprint("requests=free&org=acme", n%6) })()
	w.shows("#bans-title", "Bans (6)")
	w.Await("just the banned keys are marked", `new Set([...document.querySelectorAll('#keys tr:has(.blocked) button')]
		.map(b => b.textContent.match(/org=\w+/)[0])).size === 6`)
	w.Do(chromedp.Click("#keys .blocked"))
	w.shows("#why", " UTC: org=acme")
	w.Await("the chart draws nothing as admitted", `!document.querySelector('#chart').checkVisibility()`)
	w.shows("#blank-says", "Every request is denied")
	w.checkLayouts("bans")
	w.Do(chromedp.Click("#bans-pages .next"))
	w.shows("#bans-pages", "6 to 6 of 6")

	const banned = "org=acme0, requests=free is banned by the rule shop/requests=free|org until"
	w.Do(chromedp.SendKeys("#find", "org=acme0"+kb.Enter))
	w.shows("#why", "With further keys, "+banned)
	w.shows("#bans li:only-child", "acme0")
	banURL, err := chromedp.Run(w, chromedp.Evaluate[string](`document.querySelector('#bans a').href`))
	if err != nil {
		t.Fatal(err)
	}
	page, _, _ := strings.Cut(banURL, "?")
	organisationURL := page + "?domain=shop&key.org=acme0"
	for _, address := range []string{banURL, organisationURL, organisationURL + "&key.tokens=free"} {
		w.Do(chromedp.Navigate(address))
		w.shows("#standing", "Blocked")
		w.shows("#blocks", banned)
		w.shows("#denials", "The rate limit was exceeded.")
	}
	w.checkLayouts("banned-customer")
	w.checkBrowserErrors()
}
