package coordinator

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const meteredPlan = `{domain: api, descriptors: [{key: user, rate_limits: [
  {name: plan, unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}},
  {name: billed, unit: month, quota: {meter: true, counts: final}},
  {name: daily, unit: day, quota: {meter: true, counts: final}}]}]}`

// newMeteredCluster returns a cluster with meteredPlan, whose meter has counted 77 for ann.
func newMeteredCluster(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t, 1)
	c.rules(meteredPlan)
	c.bookFromEU("api|user=ann#billed", quota.Whole(77))
	return c
}

// bookFromEU books a charge, which also gives the books their time.
func (c *cluster) bookFromEU(k quota.Key, net quota.Tokens) {
	shard := usage.ShardOf(k)
	last := c.book(&quoratev1.BookRequest{Sender: fromEU(), Read: uint64(usage.Only(shard))}).GetTables()[0].GetLast()
	c.book(&quoratev1.BookRequest{Sender: fromEU(), WallUs: time.Now().UnixMicro(), Batches: []*quoratev1.Batch{{
		Shard: uint32(shard), Id: last + 1, Prev: last,
		Entries: []*quoratev1.Spent{{Key: []byte(k), NetMicrotokens: int64(net)}},
	}}})
}

func TestAFinalMeterFollowsThePeriodsOfItsBudget(t *testing.T) {
	t.Parallel()
	c := newMeteredCluster(t)
	ctx, conn := t.Context(), dial(t, c.leader())
	customers, periods := quoratev1.NewCustomersClient(conn), quoratev1.NewPeriodsClient(conn)
	ann := map[string]string{"user": "ann"}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	usage := func(name quota.Key) (u budget.Usage) {
		c.leader().node.fsm.View(func(l *ledger.Ledger) { u = l.Books().Usage("api|user=ann#" + name) })
		return u
	}
	wantAnchors := func(step string, want ...rules.Date) {
		t.Helper()
		have := make([]rules.Date, 3)
		for i, name := range []quota.Key{"plan", "billed", "daily"} {
			if r := usage(name).Customer.Record; r != nil {
				have[i] = r.Anchor
			}
		}
		if !slices.Equal(have, want) {
			t.Errorf("%s: have the anchors %v, want %v", step, have, want)
		}
	}
	importRows := func(rows ...*quoratev1.CustomerRow) {
		must(customers.ImportCustomers(ctx, &quoratev1.ImportCustomersRequest{Domain: "api", Rows: rows}))
	}
	renew := func(name, id string) {
		req := &quoratev1.RenewCustomerRequest{Domain: "api", Keys: ann, Budget: name, Id: id}
		must(periods.RenewCustomer(ctx, req))
	}

	must(customers.SetCustomer(ctx, &quoratev1.SetCustomerRequest{
		Domain: "api", Keys: ann, Limit: new(uint32(5000)), Anchor: new("2026-01-17"),
	}))
	wantAnchors("set", 20260117, 20260117, 0)
	row := &quoratev1.CustomerRow{Keys: ann, Anchor: new("2026-01-20")}
	importRows(row, &quoratev1.CustomerRow{Keys: ann, Budget: "billed", Anchor: new("2026-01-05")})
	wantAnchors("the meter has a row of its own", 20260120, 20260105, 0)
	importRows(row)
	wantAnchors("a row that changes only the meter", 20260120, 20260120, 0)

	renew("", "first")
	renew("", "first")
	plan, meter := usage("plan"), usage("billed")
	if plan.Window != meter.Window || len(plan.Customer.Closed) != 1 || len(meter.Customer.Closed) != 1 {
		t.Errorf("after a renewal and its retry: have %+v\nand %+v", plan, meter)
	}
	renew("billed", "second")
	renew("plan", "second")
	if have := usage("plan").Customer.Record.Version; have != plan.Customer.Record.Version+1 {
		t.Error("the budget is not renewed, because its meter was renewed first")
	}

	for i := range budget.KeptPeriods {
		renew("", fmt.Sprint(i))
	}
	closed := usage("billed").Customer.Closed
	if len(closed) != 1+budget.KeptPeriods || closed[0].Charged != quota.Whole(77) {
		t.Errorf("the meter keeps %+v, want its period with 77 and the last empty ones", closed)
	}

	must(customers.RemoveCustomer(ctx, &quoratev1.RemoveCustomerRequest{Domain: "api", Keys: ann}))
	wantAnchors("removed", 0, 0, 0)
}

// An export has whole seconds, so two periods that ended in the same one would get one invoice.
func TestConcurrentRenewalsEndPeriodsInDifferentSeconds(t *testing.T) {
	t.Parallel()
	c := newMeteredCluster(t)
	periods := quoratev1.NewPeriodsClient(dial(t, c.leader()))
	var callers sync.WaitGroup
	for i := range budget.KeptPeriods {
		callers.Go(func() {
			req := &quoratev1.RenewCustomerRequest{
				Domain: "api", Keys: map[string]string{"user": "ann"}, Id: fmt.Sprint(i),
			}
			if _, err := periods.RenewCustomer(t.Context(), req); err != nil {
				t.Error(err)
			}
		})
	}
	callers.Wait()

	for _, key := range []quota.Key{"api|user=ann#plan", "api|user=ann#billed"} {
		var closed []budget.Period
		c.leader().node.fsm.View(func(l *ledger.Ledger) { closed = l.Books().Usage(key).Customer.Closed })
		inOneSecond := func(p budget.Period) bool { return p.Start/quota.Second == p.End/quota.Second }
		if len(closed) != budget.KeptPeriods || slices.ContainsFunc(closed, inOneSecond) {
			t.Errorf("%s has the closed periods %+v", key, closed)
		}
	}
}
