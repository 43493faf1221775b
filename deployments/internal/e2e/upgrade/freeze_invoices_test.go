//go:build upgrade

package upgrade

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// This file has the part of the story that needs the cluster versions 5 and 6, of release 0.3.0.

// frozenInvoices continues frozenBudgets. It takes the limit of the rule edited, which the story edits.
const frozenInvoices = `  - {key: metered, rate_limit: {unit: month, quota: {meter: true}}}
  - {key: money, rate_limit: {quota: {prepaid: true, hits_per_request: 1000}}}
  - {key: edited, rate_limit: {unit: month, %s}}
`

// The limits of the rule edited, one after the other. Its accounts follow each edit in steps.
const (
	limitAtFirst = "requests_per_unit: 1000, quota: {algorithm: fixed_window, counter: first}"
	limitRenamed = "requests_per_unit: 1000, quota: {algorithm: fixed_window, counter: second, was: first}"
	limitLowered = "requests_per_unit: 800, quota: {algorithm: fixed_window, counter: third, was: second}"
)

// frozenStrict is a second document.
const frozenStrict = `domain: vault
strict: true
descriptors:
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 10}}
`

// invoices plays all that is new with customers whose names end in a suffix. The story does that twice: for the
// snapshot, and for the entries after it.
func (s *story) invoices(t *testing.T, suffix string) {
	t.Helper()
	s.meter(t, "metered=model"+suffix)
	s.ownRate(t, "window=premium"+suffix)
	s.lateSettlement(t, "customer=renewed"+suffix)
	s.moveIn(t, "customer=moved"+suffix)
	s.oddTopUps(t, suffix)
	s.refuse(t, "customer=refused"+suffix)
	s.erase(t, "customer=erased"+suffix)
	afternoon := time.Now().UTC().AddDate(0, 0, -3).Format(time.DateOnly) + "T15:30:00Z"
	s.setRecord(t, "customer=afternoon"+suffix, 300, afternoon)
}

// editLimit changes the rule edited, of which a customer has used something.
func (s *story) editLimit(t *testing.T, limit string, lowerBy int64) {
	t.Helper()
	const who = "edited=ann"
	s.pay(t, "eu", who, 120)
	s.awaitBooks(t)
	s.edited = limit
	s.applyRules(t)
	s.awaitRegions(t)
	s.account(who).left -= lowerBy
	s.pay(t, "us", who, 5)
}

func (s *story) meter(t *testing.T, who string) {
	t.Helper()
	for region, hits := range map[string]int64{"eu": 70_000, "us": 31} {
		s.call(t, region, fmt.Sprintf("/v1/check?domain=shop&%s&hits=%d", who, hits), "", http.StatusOK)
	}
	s.account(who).left = 0
	harness.Await(t, "the meter has counted both regions", func() error {
		if have := s.customer(t, who).GetUsed(); have != 70_031 {
			return fmt.Errorf("it has %v", have)
		}
		return nil
	})
}

func (s *story) ownRate(t *testing.T, who string) {
	t.Helper()
	operate(t, quoratev1.NewCustomersClient(s.conn).SetCustomer, &quoratev1.SetCustomerRequest{
		Domain: "shop", Keys: keysOf(who), Rate: proto.String("4000/12hours"), Reason: "a higher rate",
	})
	s.left[who] = 4000
	s.awaitRegions(t)
	s.spend(t, "eu", who, 1500)
}

// lateSettlement renews a customer's period between a reservation and its settlement.
func (s *story) lateSettlement(t *testing.T, who string) {
	t.Helper()
	s.setRecord(t, who, 100, "")
	s.topUp(t, who, "order-1", 500)
	reservation := s.reserve(t, "eu", who, 400)
	s.account(who).left -= 400
	s.awaitBooks(t)
	operate(t, quoratev1.NewPeriodsClient(s.conn).RenewCustomer, &quoratev1.RenewCustomerRequest{
		Domain: "shop", Keys: keysOf(who), Id: "invoice-1", Limit: proto.Uint32(700), Reason: "an upgrade",
	})
	s.account(who).left = 700 + 500 - 50
	s.pay(t, "eu", who, 9)
	s.call(t, "eu", "/v1/settle?actual=50&reservation="+reservation, "", http.StatusOK)
	s.awaitBooks(t)
}

// moveIn imports a customer with their balance and use.
func (s *story) moveIn(t *testing.T, who string) {
	t.Helper()
	row := &quoratev1.CustomerRow{
		Keys: keysOf(who), Limit: proto.Uint32(600), Balance: proto.Float64(50), Used: proto.Float64(100),
	}
	operate(t, quoratev1.NewCustomersClient(s.conn).ImportCustomers, &quoratev1.ImportCustomersRequest{
		Domain: "shop", Rows: []*quoratev1.CustomerRow{row}, Reason: "from another system",
	})
	s.account(who).left = 600 + 50 - 100
}

// oddTopUps makes one with decimals, one that takes back more than is left, and one whose record is then removed.
func (s *story) oddTopUps(t *testing.T, suffix string) {
	t.Helper()
	billing := quoratev1.NewCustomersClient(s.conn)
	operate(t, billing.TopUpCustomer, &quoratev1.TopUpCustomerRequest{
		Domain: "shop", Keys: keysOf("money=ann" + suffix), Id: "order-1", DecimalAmount: 12.5,
	})

	short := "customer=short" + suffix
	s.topUp(t, short, "order-1", 40)
	s.topUp(t, short, "chargeback-1", -90)
	s.account(short).left = 1000

	gone := "customer=gone" + suffix
	s.topUp(t, gone, "order-1", 40)
	operate(t, billing.RemoveCustomer, &quoratev1.RemoveCustomerRequest{Domain: "shop", Keys: keysOf(gone), Force: true})
	s.account(gone).left = 1000
}

// refuse makes an event of the type customer.refused.
func (s *story) refuse(t *testing.T, who string) {
	t.Helper()
	s.setRecord(t, who, 10, "")
	s.pay(t, "eu", who, 10)
	s.awaitBooks(t)
	harness.Await(t, "the refusal is an event", func() error {
		s.call(t, "eu", "/v1/check?domain=shop&"+who, "", http.StatusTooManyRequests)
		if !slices.ContainsFunc(askBooks(t, s.conn, nil).Events.m.GetEvents(), func(e *quoratev1.CustomerEvent) bool {
			return e.GetType() == "customer.refused" && e.GetKeys()["customer"] == keysOf(who)["customer"]
		}) {
			return errors.New("not yet")
		}
		return nil
	})
}

// erase makes a customer with a record, use and an event, and erases them. No later release may bring them back.
func (s *story) erase(t *testing.T, who string) {
	t.Helper()
	s.setRecord(t, who, 50, "")
	s.pay(t, "us", who, 30)
	s.awaitBooks(t)
	operate(t, quoratev1.NewErasuresClient(s.conn).EraseCustomer, &quoratev1.EraseCustomerRequest{
		Domain: "shop", Keys: keysOf(who), Reason: "their wish", Force: true,
	})
	delete(s.payers, who)
	s.awaitRegions(t)
}

func (s *story) customer(t *testing.T, who string) *quoratev1.Customer {
	t.Helper()
	return askBooks(t, s.conn, []payer{{Keys: keysOf(who)}}).Payers[0].Answer.m.GetCustomer()
}
