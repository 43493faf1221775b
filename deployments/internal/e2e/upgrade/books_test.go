package upgrade

import (
	"fmt"
	"math"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/timestamppb"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// books is what a coordinator tells a billing system about the domain shop. It is a part of answers.json, so its
// fields only grow.
type books struct {
	Records message[*quoratev1.ListCustomersResponse]
	Usage   message[*quoratev1.ExportUsageResponse]
	Events  message[*quoratev1.ListEventsResponse]
	Blocks  message[*quoratev1.ListBlocksResponse]
	Payers  []payer
}

// payer is one customer of a budget, with or without a record.
type payer struct {
	Keys map[string]string
	// TopUps has the amount of each top-up that was counted, by its id.
	TopUps map[string]int64
	Answer message[*quoratev1.GetCustomerResponse]
}

// askBooks returns the books of a coordinator, with the given customers.
func askBooks(t *testing.T, conn grpc.ClientConnInterface, payers []payer) *books {
	t.Helper()
	ctx := t.Context()
	billing := quoratev1.NewCustomersClient(conn)
	b := &books{}
	var err error
	b.Records.m, err = billing.ListCustomers(ctx, &quoratev1.ListCustomersRequest{Domain: "shop"})
	must(t, err)
	b.Usage.m, err = billing.ExportUsage(ctx, &quoratev1.ExportUsageRequest{Domain: "shop", Period: "all"})
	must(t, err)
	b.Events.m, err = billing.ListEvents(ctx, &quoratev1.ListEventsRequest{})
	must(t, err)
	b.Blocks.m, err = quoratev1.NewBlocksClient(conn).ListBlocks(ctx, &quoratev1.ListBlocksRequest{})
	must(t, err)
	if b.Records.m.GetNextPage() != "" || b.Usage.m.GetNextPage() != "" {
		t.Fatal("the customers do not fit one page")
	}
	for _, p := range payers {
		p.Answer.m, err = billing.GetCustomer(ctx, &quoratev1.GetCustomerRequest{Domain: "shop", Keys: p.Keys})
		must(t, err)
		b.Payers = append(b.Payers, p)
	}
	return b
}

// repeatTopUps sends every top-up again. None may count twice, and no id may take another amount.
func repeatTopUps(t *testing.T, conn grpc.ClientConnInterface, payers []payer) {
	t.Helper()
	billing := quoratev1.NewCustomersClient(conn)
	repeated := 0
	for _, p := range payers {
		for id, amount := range p.TopUps {
			repeated++
			topUp := &quoratev1.TopUpCustomerRequest{Domain: "shop", Keys: p.Keys, Id: id, Amount: amount}
			if change, err := billing.TopUpCustomer(t.Context(), topUp); err != nil || change.GetChanged() {
				t.Errorf("the top-up %s of %v again: have %v, %v", id, p.Keys, change, err)
			}
			topUp.Amount *= 2
			if _, err := billing.TopUpCustomer(t.Context(), topUp); status.Code(err) != codes.AlreadyExists {
				t.Errorf("the top-up %s of %v with another amount: have %v", id, p.Keys, err)
			}
		}
	}
	if repeated == 0 {
		t.Error("there are no top-ups")
	}
}

// The aspects of the books follow. They round use up to whole requests, because a token bucket refills while the test
// runs.

func records(a answers) (lines []string) {
	for _, c := range a.Books.Records.m.GetCustomers() {
		lines = append(lines, fmt.Sprintf("record %s of %v: version %d, limit %s, anchor %q, balance %v, rate %q",
			c.GetId(), c.GetKeys(), c.GetVersion(), ownLimit(c.OwnLimit), c.GetAnchor(), c.GetBalance(), c.GetRate()))
	}
	return lines
}

func use(a answers) (lines []string) {
	for _, p := range a.Books.Payers {
		c := p.Answer.m.GetCustomer()
		lines = append(lines, fmt.Sprintf("%s has used %v of %v per %s, and has %v left",
			c.GetId(), math.Ceil(c.GetUsed()), c.GetLimit(), c.GetPer(), math.Floor(c.GetLeft())))
	}
	return lines
}

func edits(a answers) (lines []string) {
	for _, p := range a.Books.Payers {
		for _, e := range p.Answer.m.GetEdits() {
			lines = append(lines, fmt.Sprintf("%v at %v by %s for %q: limit %s, anchor %q, top-up %q of %v, renewal %q",
				p.Keys, e.GetTime().AsTime(), e.GetWho(), e.GetReason(), ownLimit(e.OwnLimit), e.GetAnchor(),
				e.GetTopUpId(), e.GetTopUp(), e.GetRenewalId()))
		}
	}
	return lines
}

func invoices(a answers) (lines []string) {
	for _, row := range a.Books.Usage.m.GetRows() {
		lines = append(lines, fmt.Sprintf("invoice of %s: %s, closed: %v",
			row.GetId(), period(row.GetPeriod()), row.GetClosed()))
	}
	return lines
}

func statements(a answers) (lines []string) {
	for _, row := range a.Books.Usage.m.GetRows() {
		if p := row.GetPeriod(); p.Overage != nil {
			lines = append(lines, fmt.Sprintf("statement of %s from %v: plan %q includes %v, overage %v, closing balance %v",
				row.GetId(), boundary(p.GetStart()), p.GetPlan(), p.GetIncluded(), p.GetOverage(), p.GetClosingBalance()))
		}
	}
	return lines
}

func holds(a answers) (lines []string) {
	for _, row := range a.Books.Usage.m.GetRows() {
		if row.GetHeld() != 0 {
			lines = append(lines, fmt.Sprintf("%s has holds of %v", row.GetId(), row.GetHeld()))
		}
	}
	return lines
}

func closedPeriods(a answers) (lines []string) {
	for _, p := range a.Books.Payers {
		for _, closed := range p.Answer.m.GetClosedPeriods() {
			lines = append(lines, fmt.Sprintf("closed period of %v: %s, away %v and %v",
				p.Keys, period(closed), closed.GetAwayAtStart(), closed.GetAwayAtEnd()))
		}
	}
	return lines
}

func events(a answers) (lines []string) {
	for _, e := range a.Books.Events.m.GetEvents() {
		lines = append(lines, fmt.Sprintf("event %s at %v: %s %d of %v, %v of %v, %v from a balance of %v",
			e.GetId(), e.GetTime().AsTime(), e.GetType(), e.GetThreshold(), e.GetKeys(),
			e.GetCharged(), e.GetLimit(), e.GetFromBalance(), e.GetBalance()))
	}
	return lines
}

func blocks(a answers) (lines []string) {
	for _, b := range a.Books.Blocks.m.GetBlocks() {
		lines = append(lines, fmt.Sprintf("%s %s is blocked until %v, at %v by %s for %q",
			b.GetDomain(), b.GetDescriptor_(), b.GetUntil().AsTime(), b.GetTime().AsTime(), b.GetWho(), b.GetReason()))
	}
	return lines
}

func period(p *quoratev1.CustomerPeriod) string {
	text := fmt.Sprintf("%v to %v, limit %v, charged %v, of which %v from the balance",
		boundary(p.GetStart()), boundary(p.GetEnd()), p.GetLimit(), math.Ceil(p.GetCharged()), p.GetFromBalance())
	for _, c := range p.GetCorrections() {
		text += fmt.Sprintf(", refunds %v for the period from %v, of which %v to the balance",
			c.GetRefunded(), boundary(c.GetPeriodStart()), c.GetToBalance())
	}
	return text
}

func ownLimit(limit *uint32) string {
	if limit == nil {
		return "of the rule"
	}
	return fmt.Sprint(*limit)
}

// boundary returns the start or the end of a period in whole seconds. Samples up to 0.13.0 have microseconds.
func boundary(at *timestamppb.Timestamp) time.Time { return at.AsTime().Truncate(time.Second) }
