//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// This file has the part of the story that needs cluster version 16, of release 0.14.0. At that version, the holds of
// the other parts also name their region, and their hints raise Redis to layout 5.

// frozenSettlement continues frozenDefaults.
const frozenSettlement = `  - key: seller
    rate_limit: {name: sales, unit: month, requests_per_unit: 1000}
    descriptors:
      - {key: product, rate_limit: {unit: year, requests_per_unit: 5000}}
  - {key: bytes, rate_limit: {unit: month, requests_per_unit: 1000,
      quota: {overage: true, enforcement: local_first}}}
`

// shareABillingDate gives a customer a date, which their yearly account inherits, and then closes their named month.
func (s *story) shareABillingDate(t *testing.T, name string) {
	t.Helper()
	who := "seller=" + name
	s.setRecord(t, who, 1000, "2026-03-17")
	s.pay(t, "eu", who, 12)
	s.book(t, "us", map[string]string{"seller": name, "product": "sms"}, 34)
	s.awaitBooks(t)
	operate(t, quoratev1.NewPeriodsClient(s.conn).RenewCustomer, &quoratev1.RenewCustomerRequest{
		Domain: "shop", Keys: keysOf(who), Id: "invoice-1", Limit: proto.Uint32(2000), Reason: "paid",
	})
	s.account(who).left = 2000
	s.pay(t, "us", who, 3)
}

// exceedNarrowSums charges more than the 9 billion at which an account's sums stop before cluster version 16.
func (s *story) exceedNarrowSums(t *testing.T, name string) {
	t.Helper()
	s.book(t, "eu", map[string]string{"bytes": name}, 8_000_000_000, 7_000_000_000)
}

// changePlans uses two plans in one period, so that its statement has both.
func (s *story) changePlans(t *testing.T, name string) {
	t.Helper()
	s.book(t, "eu", map[string]string{"tier": "free", "org": name}, 60)
	s.charge(t, "us", map[string]string{"tier": "pro", "org": name}, 300)
	s.awaitCharged(t, map[string]string{"tier": "pro", "org": name}, 360)
}

// book charges the costs to a new account, and waits until the books have them.
func (s *story) book(t *testing.T, region string, keys map[string]string, costs ...int64) {
	t.Helper()
	var sum int64
	for _, cost := range costs {
		s.charge(t, region, keys, cost)
		sum += cost
		s.awaitCharged(t, keys, sum)
	}
}

// charge repeats a request until it is admitted.
func (s *story) charge(t *testing.T, region string, keys map[string]string, cost int64) {
	t.Helper()
	path := fmt.Sprintf("/v1/check?domain=shop&hits=%d", cost)
	for key, value := range keys {
		path += "&" + key + "=" + value
	}
	harness.Await(t, "a request is admitted", func() error { return s.try(t, region, path, "", http.StatusOK) })
}

func (s *story) awaitCharged(t *testing.T, keys map[string]string, want int64) {
	t.Helper()
	harness.Await(t, "the books have the usage", func() error {
		period := askBooks(t, s.conn, []payer{{Keys: keys}}).Payers[0].Answer.m.GetCustomer().GetPeriod()
		if period.GetCharged() != float64(want) {
			return fmt.Errorf("the period of %v is %v, want %d charged", keys, period, want)
		}
		return nil
	})
}
