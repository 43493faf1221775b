//go:build upgrade

package upgrade

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// frozenBudgets continues frozenRules. It takes the time at which the day of the rule daily begins.
const frozenBudgets = `  - key: customer
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, notify_at: [50%%, 100%%]}}
  - key: daily
    rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window, starts: %q}}
  - key: berlin
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, time_zone: Europe/Berlin}}
  - {key: drip, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: token_bucket}}}
  - {key: rolling, rate_limit: {unit: week, requests_per_unit: 1000, quota: {algorithm: sliding_window_log}}}
  - {key: secret, hash_value: true, rate_limit: {unit: month, requests_per_unit: 1000,
      quota: {algorithm: token_bucket}}}
  - {key: credit, rate_limit: {quota: {prepaid: true}}}
`

// unbooked is what each customer of a budget spends in each region after the coordinator's end.
const unbooked = 2

// keysOf returns the keys of a customer like "customer=ann".
func keysOf(who string) map[string]string {
	key, value, _ := strings.Cut(who, "=")
	return map[string]string{key: value}
}

// closingCustomers spends in a day that is about to end.
func (s *story) closingCustomers(t *testing.T) {
	t.Helper()
	s.setRecord(t, "daily=ann", 200, "")
	s.topUp(t, "daily=ann", "order-1", 500)
	s.pay(t, "eu", "daily=ann", 230) // 30 of them from the balance
	s.pay(t, "us", "daily=plain", 17)
	s.awaitBooks(t)
	if time.Now().After(s.dayEnds) {
		t.Fatal("the day has ended too early: play the story again")
	}
}

// firstPayers makes records, balances, events and blocks, and waits for the end of the day.
func (s *story) firstPayers(t *testing.T) {
	t.Helper()
	s.setRecord(t, "customer=ann", 2000, time.Now().UTC().AddDate(0, 0, -10).Format(time.DateOnly))
	for i := range 12 { // more than the edits that a record shows
		s.topUp(t, "customer=ann", fmt.Sprint("order-", i), 100)
	}
	s.topUp(t, "customer=ann", "chargeback-3", -100)
	s.pay(t, "eu", "customer=ann", 1100)
	s.pay(t, "us", "customer=ann", 1200) // 300 of them from the balance
	s.setRecord(t, "customer=unused", 50_000, "2024-01-31")
	s.topUp(t, "credit=bob", "order-1", 900)
	others := []string{"customer=plain", "berlin=ann", "drip=ann", "rolling=ann", "secret=key", "credit=bob"}
	for _, who := range others {
		s.pay(t, "eu", who, 300)
		s.pay(t, "us", who, 7)
	}
	s.block(t, "customer=fraud", nil)
	s.block(t, "bucket=noisy", timestamppb.New(time.Now().Add(72*time.Hour)))

	time.Sleep(time.Until(s.dayEnds)) // each question is an entry, and many would make a snapshot too early
	harness.Await(t, "the day is closed", func() error {
		if len(closedPeriods(answers{Books: askBooks(t, s.conn, s.listPayers())})) < 2 {
			return errors.New("not yet")
		}
		return nil
	})
	s.payers["daily=ann"].left = 200 + 470
	s.payers["daily=plain"].left = 1000
	s.pay(t, "us", "daily=ann", 11)
}

// laterPayers makes the entries about budgets that follow the snapshot.
func (s *story) laterPayers(t *testing.T) {
	t.Helper()
	s.setRecord(t, "customer=late", 400, "")
	s.topUp(t, "customer=late", "order-1", 300)
	s.topUp(t, "credit=bob", "order-2", 50)
	s.pay(t, "eu", "customer=late", 250)
	s.pay(t, "us", "customer=plain", 200)
	s.block(t, "secret=stolen", nil)
}

// account is what the story knows of a customer of a budget.
type account struct {
	left   int64
	topUps map[string]int64
}

func (s *story) account(who string) *account {
	if s.payers[who] == nil {
		s.payers[who] = &account{left: 1000, topUps: map[string]int64{}}
		if strings.HasPrefix(who, "credit=") {
			s.payers[who].left = 0
		}
	}
	return s.payers[who]
}

// setRecord gives a new customer a limit and an anchor.
func (s *story) setRecord(t *testing.T, who string, limit uint32, anchor string) {
	t.Helper()
	operate(t, quoratev1.NewCustomersClient(s.conn).SetCustomer, &quoratev1.SetCustomerRequest{
		Domain: "shop", Keys: keysOf(who), Limit: proto.Uint32(limit), Anchor: &anchor, Reason: "a new plan",
	})
	s.account(who).left = int64(limit)
}

func (s *story) topUp(t *testing.T, who, id string, amount int64) {
	t.Helper()
	operate(t, quoratev1.NewCustomersClient(s.conn).TopUpCustomer, &quoratev1.TopUpCustomerRequest{
		Domain: "shop", Keys: keysOf(who), Id: id, Amount: amount,
	})
	s.account(who).left += amount
	s.account(who).topUps[id] = amount
}

func (s *story) block(t *testing.T, who string, until *timestamppb.Timestamp) {
	t.Helper()
	operate(t, quoratev1.NewBlocksClient(s.conn).AddBlocks, &quoratev1.AddBlocksRequest{
		Domain: "shop", Keys: []*quoratev1.BlockKey{{Entries: keyName(who).GetEntries()}},
		Until: until, Reason: "abuse",
	})
}

// pay repeats a request of a budget's customer until it is admitted.
func (s *story) pay(t *testing.T, region, who string, cost int64) {
	t.Helper()
	harness.Await(t, "a request is admitted", func() error {
		return s.try(t, region, fmt.Sprintf("/v1/check?domain=shop&%s&hits=%d", who, cost), "", http.StatusOK)
	})
	s.account(who).left -= cost
}

func (s *story) listPayers() (all []payer) {
	for _, who := range slices.Sorted(maps.Keys(s.payers)) {
		all = append(all, payer{Keys: keysOf(who), TopUps: s.payers[who].topUps})
	}
	return all
}

// awaitBooks returns the books when they say what the story has left of each budget.
func (s *story) awaitBooks(t *testing.T) (b *books) {
	t.Helper()
	harness.Await(t, "the books say what customers have left", func() error {
		b = askBooks(t, s.conn, s.listPayers())
		for i, who := range slices.Sorted(maps.Keys(s.payers)) {
			have := b.Payers[i].Answer.m.GetCustomer().GetLeft()
			if want := s.payers[who].left; math.Floor(have) != float64(want) {
				return fmt.Errorf("%s has %v left, not %d", who, have, want)
			}
		}
		return nil
	})
	return b
}

// spendUnbooked lets the customers spend in a region whose coordinator is gone, so that only its Redis knows of it.
// It returns what the region then has of each budget.
func (s *story) spendUnbooked(t *testing.T, region string, b *books) (all []regionalBudget) {
	t.Helper()
	for _, p := range b.Payers {
		c := p.Answer.m.GetCustomer()
		have := regionalBudget{Unbooked: unbooked, Left: int64(c.GetLeft()) - unbooked}
		for have.Key, have.Value = range p.Keys { // it has one
		}
		for _, r := range p.Answer.m.GetRegions() {
			if r.GetRegion() == region {
				have.Allowance = r.GetAllowance()
			}
		}
		if have.Allowance < unbooked || c.GetMeter() {
			continue
		}
		path := fmt.Sprintf("/v1/check?domain=shop&%s=%s&hits=%d", have.Key, have.Value, unbooked)
		s.call(t, region, path, "", http.StatusOK)
		all = append(all, have)
	}
	return all
}
