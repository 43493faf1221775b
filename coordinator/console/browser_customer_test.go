//go:build console

package console_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/console/browsertest"
	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// plans is a format string. Its argument is the time of day at which the daily budget resets.
const plans = `
domain: shop
descriptors:
- {key: customer, rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window, cold_start_wait: 5s, starts: %q}}}
- {key: wallet, rate_limit: {quota: {prepaid: true}}}
`

// shop is a real cluster, and its console in a browser.
type shop struct {
	*browsertest.View
	t       *testing.T
	cluster *quoratetest.Cluster
	conn    *grpc.ClientConn
	server  *httptest.Server
}

func must[A any](a A, err error) A {
	if err != nil {
		panic(err)
	}
	return a
}

// awaitText waits until an element contains all the texts.
func (s shop) awaitText(id string, texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		s.Await(id+" says "+text, `document.getElementById('`+id+`')?.innerText.replace(/\s+/g, ' ').includes(`+strconv.Quote(text)+`)`)
	}
}

// spend retries a request until it is admitted, because a changed record takes a moment to reach a region.
func (s shop) spend(region, query string) {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		resp := must(http.Get(s.cluster.Region(region).URL + "/v1/check?domain=shop&" + query))
		resp.Body.Close()
		if resp.StatusCode == http.StatusOK {
			return
		} else if time.Now().After(deadline) {
			s.t.Fatalf("%s: have %s", query, resp.Status)
		}
	}
}

func (s shop) checkLayouts(name string) {
	s.t.Helper()
	schemes := []string{"light"}
	if os.Getenv("PICTURES") != "" {
		schemes = append(schemes, "dark")
	}
	for _, scheme := range schemes {
		s.Show(390, 1500, scheme)
		s.Await("nothing is wider than the screen", `document.documentElement.scrollWidth <= 390`)
		s.Await("all text can be read", browsertest.NothingIsCutOff)
		s.Picture(name + "-phone-" + scheme)
		s.Show(1440, 1000, scheme)
		s.Picture(name + "-desk-" + scheme)
	}
}

// openCustomerPage performs an action that navigates to a customer's page, and waits for it to load.
func (s shop) openCustomerPage(action chromedp.Action[chromedp.Void]) {
	s.t.Helper()
	s.Do(action, chromedp.WaitVisible("#figures b"))
}

var ann = map[string]string{"customer": "ann"}

func (s shop) asBilling() context.Context {
	return metadata.AppendToOutgoingContext(s.t.Context(), quoratev1.UserHeader, "billing")
}

// openShop starts a cluster in which ann has exceeded their limit, in a daily period that ends after the given
// duration. If a busy machine misses that period, it retries with twice the time.
func openShop(t *testing.T, day time.Duration) shop {
	ends := time.Now().Add(day).UTC()
	s := shop{t: t, cluster: must(quoratetest.Start(t.Context(), quoratetest.Config{Rules: fmt.Sprintf(plans, ends.Format(time.TimeOnly))}))}
	t.Cleanup(func() { s.cluster.Close() })
	s.conn = must(grpc.NewClient(s.cluster.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	t.Cleanup(func() { s.conn.Close() })
	ctx := s.asBilling()
	customers := quoratev1.NewCustomersClient(s.conn)
	must(customers.SetCustomer(ctx, &quoratev1.SetCustomerRequest{Domain: "shop", Keys: ann, Limit: new(uint32(4000)), Reason: "signed up"}))
	must(customers.TopUpCustomer(ctx, &quoratev1.TopUpCustomerRequest{Domain: "shop", Keys: ann, Amount: 2500, Id: "order-17"}))
	s.spend("us", "customer=ann&hits=4500")
	booked := must(customers.GetCustomer(ctx, &quoratev1.GetCustomerRequest{Domain: "shop", Keys: ann})).GetCustomer().GetPeriod()
	if booked.GetCharged() == 0 || booked.GetEnd().AsTime().After(ends) {
		return openShop(t, 2*day)
	}
	return s
}

func TestCustomerInARealCluster(t *testing.T) {
	s := openShop(t, 4*time.Second)
	cluster := console.NewCluster(nil, s.cluster.CoordinatorAddr)
	defer cluster.Close()
	s.server = httptest.NewServer(console.New(console.Config{Cluster: cluster}))
	defer s.server.Close()
	ctx := s.asBilling()
	customers := quoratev1.NewCustomersClient(s.conn)
	s.View = browsertest.Open(t, browsertest.Start(t), s.server.URL+"/console/customer?domain=shop&key.customer=ann")
	s.awaitText("periods", "closed Charged 4,500 Limit 4,000 Included 4,000 From balance 500 Overage 0")
	must(customers.SetCustomer(ctx, &quoratev1.SetCustomerRequest{Domain: "shop", Keys: ann, Limit: new(uint32(20_000)), Reason: "upgraded"}))
	s.spend("eu", "customer=ann&hits=7400")
	s.awaitText("figures", "Used 7,400 of 20,000 (37 %)", "Balance 2,000", "Left 14,600")
	s.awaitText("edits", "Changed the limit from 4,000 to 20,000", "Topped up 2,500 (order-17)",
		"By billing (name not verified).")
	s.awaitText("standing", "Not blocked")
	s.checkLayouts("customer")

	s.reachFromTheList()
	s.searchAndMarkup()

	must(quoratev1.NewBlocksClient(s.conn).AddBlocks(ctx, &quoratev1.AddBlocksRequest{
		Domain: "shop", Keys: []*quoratev1.BlockKey{{Entries: []*quoratev1.Entry{{Key: "customer", Value: "ann"}}}}, Reason: "unpaid",
	}))
	s.Do(chromedp.Navigate(s.server.URL+"/"), chromedp.SendKeys("#find", "shop customer=ann"+kb.Enter))
	s.awaitText("why", "with no expiry: customer=ann is blocked by billing")
	s.cluster.Region("eu").Cut(true)
	s.openCustomerPage(chromedp.Click("#customer"))
	s.awaitText("blocks", "customer=ann is blocked", "unpaid")
	s.awaitText("regions", "eu unreachable since")
	s.awaitText("doubts", "eu is unreachable")
	s.checkLayouts("customer-blocked")
	if all := s.Complaints(); len(all) > 0 {
		t.Errorf("the browser complains: %s", strings.Join(all, "\n"))
	}
	s.server.Close()
	s.awaitText("problem", "Showing data from")
	s.awaitText("figures", "Used 7,400")
}

func (s shop) reachFromTheList() {
	s.Do(chromedp.Navigate(s.server.URL + "/"))
	s.awaitText("keys", "custom 20,000 a day + 2,000 balance")
	s.awaitText("why", "7,400 of 20,000 are used (37 %), and 14,600 are left with the balance of 2,000")
	s.checkLayouts("customer-in-list")
	s.openCustomerPage(chromedp.Click("#keys a"))
	s.awaitText("title", "customer=ann")
}

func (s shop) searchAndMarkup() {
	const xssPayload = `<img src=x onerror=hacked=1>"'&amp;#?+%`
	must(quoratev1.NewCustomersClient(s.conn).TopUpCustomer(s.t.Context(), &quoratev1.TopUpCustomerRequest{
		Domain: "shop", Keys: map[string]string{"wallet": xssPayload}, Amount: 300, Id: xssPayload, Reason: xssPayload,
	}))
	s.Do(chromedp.Navigate(s.server.URL + "/console/customer"))
	s.awaitText("accounts", "custom 20,000 a day", "prepaid, 300 balance")
	s.Picture("customers")
	s.openCustomerPage(chromedp.Click(`#accounts a[href*="wallet"]`))
	s.awaitText("title", "wallet="+xssPayload)
	s.awaitText("edits", "Topped up 300 ("+xssPayload+")")
	s.awaitText("periods", "now Charged 0 Limit none Included 0 From balance 0 Overage 0")
	s.Picture("customer-prepaid")
	if s.Is(`window.hacked || document.querySelector('main img')`) {
		s.t.Error("a value has become a part of the page")
	}
	s.Do(chromedp.SendKeys("#find", "client=bob"+kb.Enter))
	s.awaitText("problem", "No rule has that key", "customer")
	s.Do(chromedp.Navigate(s.server.URL + "/console/customer"))
	s.Do(chromedp.SendKeys("#find", "shop customer=bob"+kb.Enter), chromedp.WaitVisible("#problem"))
	s.awaitText("problem", "No customer has customer=bob", "A new customer would get this: 1,000 a day")
	s.spend("us", "customer=bob")
	s.awaitText("says", "1,000 a day, set by the rules.")
	s.awaitText("edits-say", "This customer has no record")
}
