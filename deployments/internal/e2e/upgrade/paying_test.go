//go:build upgrade

package upgrade

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

// payingRules continues customerRules.
const payingRules = `  - key: plan
    rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, notify_at: [100%]}}
  - {key: credit, rate_limit: {quota: {prepaid: true}}}
`

// planLimit is the limit in the records of the rule plan. The large customer is past it before the upgrade, and the
// small one is not.
const planLimit = 1500

// sellPlans adds monthly customers who get their perMonth from a record and a balance, or from a balance alone.
// Their months began ten days ago.
func (r *rollout) sellPlans(t *testing.T) {
	billing := quoratev1.NewCustomersClient(r.dialLeader(t))
	anchor := time.Now().UTC().AddDate(0, 0, -10).Format(time.DateOnly)
	for _, value := range []string{"large", "small"} {
		plan := map[string]string{"plan": value}
		operate(t, billing.SetCustomer, &quoratev1.SetCustomerRequest{
			Domain: "shop", Keys: plan, Limit: proto.Uint32(planLimit), Anchor: &anchor,
		})
		r.payers = append(r.payers,
			payer{Keys: plan, TopUps: map[string]int64{"order-1": perMonth - planLimit}},
			payer{Keys: map[string]string{"credit": value}, TopUps: map[string]int64{"order-2": perMonth}})
		r.monthly = append(r.monthly, r.trackMonthly("plan", value), r.trackMonthly("credit", value))
	}
	for _, p := range r.payers {
		for id, amount := range p.TopUps {
			topUp := &quoratev1.TopUpCustomerRequest{Domain: "shop", Keys: p.Keys, Id: id, Amount: amount}
			operate(t, billing.TopUpCustomer, topUp)
		}
	}
}

func (r *rollout) dialLeader(t *testing.T) *grpc.ClientConn {
	t.Helper()
	leader, err := r.AwaitLeader(t.Context())
	must(t, err)
	return dial(t, leader)
}

// export returns the books, without the token buckets, which refill, and without the customers who keep spending.
func (r *rollout) export(t *testing.T) answers {
	t.Helper()
	b := askBooks(t, r.dialLeader(t), r.payers)
	b.Usage.m.Rows = slices.DeleteFunc(b.Usage.m.GetRows(), func(row *quoratev1.UsageRow) bool {
		return row.GetKeys()["bucket"] != "" || keepsSpending(row.GetKeys())
	})
	b.Records.m.Customers = slices.DeleteFunc(b.Records.m.GetCustomers(), func(c *quoratev1.Customer) bool {
		return keepsSpending(c.GetKeys())
	})
	return answers{Books: b}
}

func keepsSpending(keys map[string]string) bool {
	return keys["job"] == "passing" || keys["busy_strict"] != "" || keys["busy_local"] != ""
}

// invoicesAreExact waits until each customer is charged what they were admitted, and keeps that export.
func (r *rollout) invoicesAreExact(t *testing.T) {
	harness.Await(t, "customers are charged what was admitted", func() error {
		r.exported = r.export(t)
		for _, track := range r.monthly {
			if track.Identity.Entries[0].Key == "bucket" {
				continue
			}
			have := charged(r.exported.Books, track)
			if want := track.Tally().Counts.Admitted; have != want {
				return fmt.Errorf("%s is charged %v for %v", name(track), have, want)
			}
		}
		return nil
	})
}

func charged(b *books, track *live.Track) (sum quota.Tokens) {
	who := track.Identity.Entries[0]
	for _, row := range b.Usage.m.GetRows() {
		if row.GetKeys()[who.Key] == who.Value {
			sum += quota.Tokens(row.GetPeriod().GetCharged() * float64(quota.Token))
		}
	}
	return sum
}

// exportIsTheSame compares the books with those of the old release. No monthly customer has asked since.
func (r *rollout) exportIsTheSame(t *testing.T) {
	compare(t, r.export(t), r.exported, records, use, edits, invoices, statements, holds, events)
}

func (r *rollout) topUpsCountOnce(t *testing.T) { repeatTopUps(t, r.dialLeader(t), r.payers) }
