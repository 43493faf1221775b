package regional

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	node "github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rpc"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const yearlyBudgets = `
domain: api
descriptors:
  - {key: bucket, rate_limit: {unit: year, requests_per_unit: 300}}
  - {key: fixed, rate_limit: {unit: year, requests_per_unit: 300, quota: {algorithm: fixed_window}}}
  - {key: sliding, rate_limit: {unit: day, requests_per_unit: 300, quota: {algorithm: sliding_window_log}}}
`

// One region has a Redis whose user has no +scan at first, and the other one has its store in memory.
func TestCustomersKeepTheirCountsWhenTheClusterGetsBudgets(t *testing.T) {
	t.Parallel()
	l, redis := startLeader(t, func(c *node.Config) { c.ClusterVersion = quota.DialectVersion }), redistest.Run(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: yearlyBudgets}}})
	acl := func(line string) {
		if _, err := redis.Do(strings.Fields(line)...); err != nil {
			t.Fatal(err)
		}
	}
	acl(strings.Replace(redisbucket.ACL("agent", "quorate:", false), ">PASSWORD", ">pw", 1) + " -scan")
	eu, us := l.agent(t, "eu", "redis://agent:pw@"+redis.Addr(), nil), l.agent(t, "us", "", memory.New())
	used := map[string]int{}
	for _, key := range []string{"bucket", "fixed", "sliding"} {
		for customer, costs := range map[string][2]uint32{"=small": {2, 3}, "=large": {200, 40}} {
			for i, a := range []*running{eu, us} {
				eventually(t, key+customer+" is admitted", func() bool { return !over(a.ask(t, costs[i], key+customer)) })
				used[key+customer] += int(costs[i])
			}
		}
	}

	conn, err := grpc.NewClient(l.addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	const advice = "ACL SETUSER agent +scan"
	eventually(t, "an upgrade names the right", func() bool {
		answer, _ := quoratev1.NewClusterClient(conn).PreviewUpgrade(t.Context(), &quoratev1.PreviewUpgradeRequest{})
		o := answer.GetObstacles()
		return len(o) > 0 && o[len(o)-1].GetRegion() == "eu" && strings.Contains(o[len(o)-1].GetReason(), advice)
	})
	l.awaitRestingLeases(t)
	l.edit(t, ledger.Upgrade{Version: quota.BudgetVersion})
	eventually(t, "the log names the right", func() bool { return strings.Contains(eu.log.String(), advice) })
	acl(advice)
	eventually(t, "both regions are done", func() bool { return eu.carrier.done.Load() && us.carrier.done.Load() })
	for customer, want := range used {
		var have quota.Tokens
		eventually(t, customer+" is booked", func() bool {
			l.books(t, func(b *budget.Books) { have = b.Usage(quota.Key("api|" + customer)).Used })
			return have > quota.Whole(uint64(want-1))
		})
		if have > quota.Whole(uint64(want)) {
			t.Errorf("%s has used %v, want %d", customer, have, want)
		}
	}
}

// awaitRestingLeases waits until no assignment is in flight. Only then does the switch keep every count exactly.
func (l leader) awaitRestingLeases(t *testing.T) {
	t.Helper()
	isMoving := func(h ledger.Holding) bool { return h.Flight != nil }
	eventually(t, "no lease is moving", func() bool {
		moving := false
		err := l.Read(t.Context(), func(v rpc.View) {
			for a := range v.Ledger.Accounts {
				moving = moving || slices.ContainsFunc(a.Holdings(), isMoving)
			}
		})
		return err == nil && !moving
	})
}

func TestAssignmentsForBudgetsWaitUntilTheirRecordsAreMoved(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "api.yaml", Text: yearlyBudgets + "  - {key: rate, rate_limit: {unit: hour, requests_per_unit: 9}}\n"}})
	if err != nil {
		t.Fatal(err)
	}
	ad := &lease.Adoption{Set: set}
	c := &carrier{store: memory.New(), adoption: func() *lease.Adoption { return ad }}
	asks := []bucket.ApplyAsk{{Assignment: quota.Assignment{Key: "api|bucket=ann"}}, {Assignment: quota.Assignment{Key: "api|rate=ann"}}}
	before := c.holdBack(asks)
	ad.Budgets = true
	during := c.holdBack(asks)
	c.done.Store(true)
	if after := c.holdBack(asks); len(before) != 2 || len(during) != 1 || during[0] != asks[1] || len(after) != 2 {
		t.Errorf("have %v before, %v during and %v after", before, during, after)
	}
}
