package quoratetest_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// What a customer has left is the sum of all regions, also while each region serves him from its standing share.
func TestWhatACustomerHasLeft(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: `
domain: shop
descriptors:
- {key: customer, rate_limit: {unit: year, requests_per_unit: 1000000, quota: {algorithm: token_bucket}}}
- {key: budget, rate_limit: {unit: year, requests_per_unit: 1000000, quota: {algorithm: fixed_window}}}
- {key: login, rate_limit: {unit: day, requests_per_unit: 1000000, quota: {algorithm: sliding_window_log}}}
`})
	conn, err := grpc.NewClient(c.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	admin := quoratev1.NewAdminClient(conn)
	for _, key := range []string{"customer", "budget", "login"} {
		used := int64(0)
		for _, spend := range []struct {
			region string
			tokens int64
		}{{"us", 742}, {"eu", 1000}, {"us", 600_000}} {
			admitted(t, c.Region(spend.region), fmt.Sprintf("%s=acme&hits=%d", key, spend.tokens))
			used += spend.tokens
			// A credit can be on its way.
			var have int64
			for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
				resp, err := admin.Explain(t.Context(), &quoratev1.ExplainRequest{Domain: "shop", Entries: []*quoratev1.Entry{{Key: key, Value: "acme"}}})
				if err != nil {
					t.Fatal(err)
				}
				l := resp.GetLimits()[0]
				if have = 1_000_000 - l.GetLeftMicrotokens()/int64(quota.Token); l.LeftMicrotokens != nil && have <= used && have >= used-100 { // some are refilled
					break
				}
			}
			if have > used || have < used-100 {
				t.Errorf("%s: have %d used, want %d", key, have, used)
			}
		}
	}
}

// What a reservation did not need is there for the other region, too.
func TestTokensThatWereGivenBackCanGoElsewhere(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: `
domain: shop
descriptors:
- {key: customer, rate_limit: {unit: month, requests_per_unit: 1000000, quota: {algorithm: fixed_window, cold_start_wait: 5s}}}
`})
	us := c.Region("us")
	admitted(t, us, "customer=acme&hits=900000")
	time.Sleep(300 * time.Millisecond) // the coordinators know of the call
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, us.URL+"/v1/settle?domain=shop&customer=acme&estimate=900000&actual=1000", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+quoratetest.ClientToken)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("settle: have %d", resp.StatusCode)
	}
	admitted(t, c.Region("eu"), "customer=acme&hits=500000")
}
