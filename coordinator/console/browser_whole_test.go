//go:build console

package console_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/console/browsertest"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// liveConsole is a real cluster, with its console in a browser.
type liveConsole struct {
	*browsertest.View
	t       *testing.T
	cluster *quoratetest.Cluster
	url     string
}

func startLiveConsole(t *testing.T, rules string) liveConsole {
	return startWatchedConsole(t, quoratetest.Config{Rules: rules}, func(h http.Handler) http.Handler { return h })
}

// startWatchedConsole puts watch between the browser and the console.
func startWatchedConsole(t *testing.T, cfg quoratetest.Config, watch func(http.Handler) http.Handler) liveConsole {
	c, err := quoratetest.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	cluster := console.NewCluster(nil, c.CoordinatorAddr)
	t.Cleanup(func() { cluster.Close() })
	server := httptest.NewServer(watch(console.New(console.Config{Cluster: cluster})))
	t.Cleanup(server.Close)
	return liveConsole{browsertest.Open(t, browsertest.Start(t), server.URL), t, c, server.URL}
}

func (w liveConsole) check(region, query string) (status int) {
	resp, err := http.Get(w.cluster.Region(region).URL + "/v1/check?domain=shop&" + query)
	if err != nil {
		w.t.Error(err)
		return 0
	}
	resp.Body.Close()
	return resp.StatusCode
}

// load sends requests until it is stopped.
func (w liveConsole) load(region string, perSecond time.Duration, query func(n int) string) (stop func()) {
	ctx, cancel := context.WithCancel(w)
	var running sync.WaitGroup
	running.Go(func() {
		tick := time.Tick(time.Second / perSecond)
		for n := 0; ctx.Err() == nil; n++ {
			w.check(region, query(n))
			<-tick
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// shows waits until an element has some text. A hidden element does not count, because it keeps its last text.
func (w liveConsole) shows(selector, text string) {
	w.t.Helper()
	const script = "(e => e?.checkVisibility() && e.innerText.includes(%q))(document.querySelector(%q))"
	w.Await(selector+" shows "+text, fmt.Sprintf(script, text, selector))
}

func (w liveConsole) checkBrowserErrors() {
	if all := w.Complaints(); len(all) > 0 {
		w.t.Errorf("the browser complains: %s", strings.Join(all, "\n"))
	}
}

func TestAFloodUnderALocalFirstRateIsOnTheFirstPage(t *testing.T) {
	w := startLiveConsole(t, `
domain: shop
enforcement: local_first
descriptors:
- {key: address, rate_limit: {unit: minute, requests_per_unit: 10}}
`)
	const drawn = `document.querySelector('#chart %s')?.getBoundingClientRect().height > 10`
	defer w.load("eu", 10, func(n int) string { return fmt.Sprint("address=198.51.100.", n/3%250) })()
	w.shows("#title", "Busiest rule: shop/address")
	w.Await("the chart has admitted requests", fmt.Sprintf(drawn, "[class^=part-]"))
	w.Picture("busiest-rule-desk-light")

	flood := func(int) string { return "address=203.0.113.66" }
	defer w.load("us", 20, flood)()
	defer w.load("eu", 10, flood)()
	w.shows("#keys tr", "203.0.113.66")
	w.shows("#keys tr", "eu, us")
	w.shows("#name", "203.0.113.66")
	w.shows("#happens", "in eu and us")
	w.Await("the chart has denials", fmt.Sprintf(drawn, ".over"))
	w.shows("#why-for", "203.0.113.66")
	w.shows("#why", "the limit of 10 per minute (rule shop/address) is used up")
	w.Picture("local-first-desk-light")
	w.Show(390, 1400, "dark")
	w.Await("the page fits a phone", browsertest.NothingIsCutOff)
	w.Picture("local-first-phone-dark")
	w.checkBrowserErrors()
}

// The quick start: a cluster without budgets, with a small strict limit.
func TestAClusterWithoutBudgetsHearsNothingOfBilling(t *testing.T) {
	w := startLiveConsole(t, `
domain: shop
descriptors:
- {key: api_key, hash_value: false, rate_limit: {unit: minute, requests_per_unit: 5}}
`)
	const noBilling = `!/budget|billing|balance|invoice|prepaid|meter/i.test(document.body.innerText)`
	w.check("eu", "api_key=quiet")
	defer w.load("us", 5, func(int) string { return "api_key=k1" })()
	w.shows("#name", "api_key=k1")
	w.shows("#keys .on", "api_key=k1")
	w.shows("#why p", "the limit of 5 per minute (rule shop/api_key) is used up")
	w.Await("the first page has no billing", noBilling)
	w.checkLayouts("quick-start")

	w.Do(chromedp.Click(`nav a[href$=customer]`))
	w.shows("#found-says", "Search for a customer")
	w.Await("the search has no billing", noBilling)
	w.Picture("quick-start-search")
	w.Do(chromedp.SendKeys("#find", "api_key=k"+kb.Enter))
	w.shows("#problem", "No recent request")
	w.Do(chromedp.SendKeys("#find", "1"+kb.Enter))
	w.shows("#denials", "The rate limit was exceeded.")
	w.Await("a customer's page has no billing", noBilling)
	w.checkLayouts("quick-start-customer")
	w.checkBrowserErrors()
}

func TestDeniedKeysOfEveryKindOfLimitAreListed(t *testing.T) {
	w := startLiveConsole(t, `
domain: shop
descriptors:
- {key: strict, rate_limit: {unit: hour, requests_per_unit: 4}}
- {key: budget, rate_limit: {unit: month, requests_per_unit: 4, quota: {algorithm: token_bucket}}}
- {key: banned, rate_limit: {unit: hour, requests_per_unit: 0}}
- {key: email, hash_value: true, rate_limit: {unit: hour, requests_per_unit: 4, quota: {enforcement: local_first}}}
- key: window
  rate_limit: {unit: hour, requests_per_unit: 4, quota: {enforcement: per_region, algorithm: fixed_window}}
`)
	w.Do(chromedp.Click(`#sort label:has([value=denied])`))
	queries := []string{"strict=a", "budget=a", "banned=a", "email=secret", "window=a"}
	for _, query := range queries {
		defer w.load("us", 5, func(int) string { return query })()
	}
	for _, query := range queries {
		w.Await(query+" is listed with its denials and its region", fmt.Sprintf(
			`[...document.querySelectorAll('#keys tr')].some(r => r.innerText.trim().startsWith(%q) &&
				!r.querySelector('.zero') && r.querySelector('small').innerText === 'us')`, strings.TrimSuffix(query, "secret")))
	}
	if w.Is(`document.body.textContent.includes('secret')`) {
		t.Error("the page shows a value that its rule hides")
	}
	w.Picture("every-kind-desk-light")

	for w.check("eu", "strict=locked&hits=4") != http.StatusOK && !t.Failed() && w.Err() == nil {
		t.Log("the lease has not come in time")
	}
	w.Do(chromedp.SendKeys("#find", "strict=locked"+kb.Enter))
	w.shows("#why-for", "strict=locked")
	w.shows("#why p", "the limit of 4 per hour (rule shop/strict) is used up")
	w.shows("#why", "0 across all regions")
	w.checkBrowserErrors()
}
