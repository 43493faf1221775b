package coordinator

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// withoutBudgets founds a cluster that leases limits by the day.
func withoutBudgets(cfg *Config) { cfg.ClusterVersion = quota.DialectVersion }

func TestARaisedLimitIsExplained(t *testing.T) {
	t.Parallel()
	perDay := func(n int) string {
		return fmt.Sprintf("domain: api\ndescriptors:\n  - key: user\n    rate_limit: {unit: day, requests_per_unit: %d}\n", n)
	}
	c := newCluster(t, 1, withoutBudgets)
	client, ctx := admin(t, c.leader()), context.Background()
	eu, us := newAgent(t, c, "eu", "eu-1"), newAgent(t, c, "us", "us-1")
	for _, limit := range []int{100, 200} {
		c.rules(perDay(limit))
		eventually(t, "both adopt the rules", func() bool {
			eu.must()
			us.must()
			rules, err := client.GetRules(ctx, &quoratev1.GetRulesRequest{})
			return err == nil && len(rules.GetOutstanding().GetRegions()) == 0
		})
	}
	resp, err := client.Explain(ctx, &quoratev1.ExplainRequest{
		Domain: "api", Entries: []*quoratev1.Entry{{Key: "user", Value: "ada"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	// The overflow shrinks by one token in eight minutes.
	a := resp.GetLimits()[0].GetAccount()
	pool, overflow := quota.Tokens(a.GetPoolLevelMicrotokens()), quota.Tokens(a.GetOverflowMicrotokens())
	if pool != 20*quota.Token || overflow <= 89*quota.Token || overflow > 90*quota.Token {
		t.Errorf("have %s tokens in the pool and an overflow of %s, want 20 and 90", pool, overflow)
	}
}

func TestWindowsAreExplained(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, withoutBudgets)
	c.rules(`domain: api
descriptors:
  - key: user
    rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window}}
`)
	client, ctx := admin(t, c.members[0]), context.Background()
	explain := func() *quoratev1.ExplainedLimit {
		t.Helper()
		resp, err := client.Explain(ctx, &quoratev1.ExplainRequest{
			Domain: "api", Entries: []*quoratev1.Entry{{Key: "user", Value: "ada"}},
		})
		if err != nil || len(resp.GetLimits()) != 1 {
			t.Fatalf("have %v, %v", resp, err)
		}
		return resp.GetLimits()[0]
	}
	if l := explain(); l.GetAccountOpen() || l.GetAccount().GetKey() != "api|user=ada" ||
		l.GetAccount().GetPool().GetBurstMicrotokens() != 90*int64(quota.Token) {
		t.Errorf("no window has an account: have %v", l)
	}
	eu := newAgent(t, c, "eu", "eu-1")
	day := func(user string, from int64) quota.Key {
		return quota.Key(fmt.Sprintf("api|user=%s##%d+86400", user, (time.Now().Unix()/86400+from)*86400))
	}
	today, tomorrow := day("ada", 0), day("ada", 1) // an agent's clock can be ahead
	for _, k := range []quota.Key{tomorrow, today, day("ada2", 2)} {
		eu.feed(k)
	}
	var limit *quoratev1.ExplainedLimit
	us := newAgent(t, c, "us", "us-1")
	eventually(t, "the window is spent", func() bool {
		us.must()
		eu.must(hungry(tomorrow, eu))
		limit = explain()
		return limit.GetAccountOpen() && limit.GetAccount().GetPoolLevelMicrotokens() == 0
	})
	if limit.GetAccount().GetKey() != string(tomorrow) ||
		limit.GetAccount().GetLimit().GetBurstMicrotokens() != 100*int64(quota.Token) {
		t.Errorf("have %v, want the newer of two windows", limit)
	}
}
