//go:build upgrade

package upgrade

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// This file has the part of the story that needs cluster version 15, of release 0.13.0. At that version, the batches
// of the other parts also have numbers, and their periods have statements.

// frozenDefaults continues frozenServing. The coordinator writes the algorithm and the hashing into its text.
const frozenDefaults = `  - {key: pro, rate_limit: {unit: month, requests_per_unit: 1000,
      quota: {overage: true, enforcement: local_first}}}
  - {key: api_key, rate_limit: {unit: month, requests_per_unit: 1000}}
`

// reserve repeats a reservation until it is admitted, and returns its id.
func (s *story) reserve(t *testing.T, region, who string, estimate int64) string {
	t.Helper()
	keys, err := json.Marshal(keysOf(who))
	must(t, err)
	check := fmt.Sprintf(`{"domain": "shop", "descriptors": [%s], "hits": %d, "reserve": true}`, keys, estimate)
	var admitted struct{ Reservation string }
	harness.Await(t, "a reservation is admitted", func() error {
		text, err := s.send(t, region, "/v1/check", check, http.StatusOK)
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &admitted)
	})
	return admitted.Reservation
}

// openHolds leaves unsettled reservations in both regions, under a strict, a local-first and a prepaid budget.
func (s *story) openHolds(t *testing.T, suffix string) {
	t.Helper()
	s.topUp(t, "credit=held"+suffix, "order-1", 1000)
	for _, who := range []string{"customer=held", "subscriber=held", "credit=held"} {
		s.pay(t, "eu", who+suffix, 40)
		s.reserve(t, "eu", who+suffix, 200)
		s.reserve(t, "us", who+suffix, 30)
		s.account(who + suffix).left -= 230
	}
	s.pay(t, "us", "api_key=key"+suffix, 21)
}

// closeWithOverage closes a period whose statement has 1,000 included, 200 from the balance, and 300 of overage.
func (s *story) closeWithOverage(t *testing.T, who string) {
	t.Helper()
	s.topUp(t, who, "order-1", 200)
	s.pay(t, "eu", who, 900)
	s.pay(t, "us", who, 600)
	harness.Await(t, "the period has its overage", func() error {
		if have := s.customer(t, who).GetPeriod(); have.GetOverage() != 300 {
			return fmt.Errorf("it is %v", have)
		}
		return nil
	})
	operate(t, quoratev1.NewPeriodsClient(s.conn).RenewCustomer, &quoratev1.RenewCustomerRequest{
		Domain: "shop", Keys: keysOf(who), Id: "invoice-1", Reason: "paid",
	})
	s.account(who).left = 1000
	s.pay(t, "eu", who, 8)
}
