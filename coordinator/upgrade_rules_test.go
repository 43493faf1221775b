package coordinator

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// plainRules names none of the defaults, and plainRulesAfterUpgrade is what becomes of it.
const (
	plainRules = `domain: api
descriptors:
- {key: user, rate_limit: {unit: year, requests_per_unit: 100}}
- {key: api_key, rate_limit: {unit: year, quota: {meter: true}}}
`
	plainRulesAfterUpgrade = `domain: api
descriptors:
- {key: user, rate_limit: {unit: year, quota: {algorithm: fixed_window}, requests_per_unit: 100}}
- {key: api_key, rate_limit: {unit: year, quota: {counts: final, meter: true}}}
`
)

func beforeDefaults(cfg *Config) { cfg.ClusterVersion = quota.DefaultsVersion - 1 }

// commit commits an operation at the leader.
func (c *cluster) commit(op ledger.Op) {
	c.t.Helper()
	errs, err := c.leader().node.Propose(c.t.Context(), op)
	if err != nil || errs[0] != nil {
		c.t.Fatal(errs, err)
	}
}

func (c *cluster) awaitDocuments(want string) {
	c.t.Helper()
	eventually(c.t, "the rules are\n"+want, func() bool { return c.leader().node.documents() == want })
}

func (c *cluster) raiseToDefaults() {
	c.t.Helper()
	c.commit(Config{}.upgradeOp(quota.DefaultsVersion-1, quota.DefaultsVersion, ""))
}

func TestStoredRulesGetTheDefaultsOnceAndKeepTheirUsage(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 1, beforeDefaults)
		c.rules(plainRules)
		c.awaitDocuments(plainRules)
		c.book(c.spending(70))
		m := c.leader()
		preview, err := quoratev1.NewClusterClient(dial(t, m)).PreviewUpgrade(t.Context(), &quoratev1.PreviewUpgradeRequest{})
		for _, want := range []string{"api/user changes", "token_bucket → fixed_window", "api/api_key changes"} {
			if !strings.Contains(fmt.Sprint(preview.GetChanges()), want) {
				t.Errorf("have %v, %v; want %q", preview.GetChanges(), err, want)
			}
		}

		c.raiseToDefaults()
		c.awaitDocuments(plainRulesAfterUpgrade)
		time.Sleep(5 * time.Second)
		if have := c.used(ada); have < 69 || have > 70 { // the bucket has refilled by a fraction of a token
			t.Errorf("%d are used, want 70", have)
		}
		if c.rules(plainRules).GetChanged() {
			t.Error("the same file changes the rules")
		}

		rollback := &quoratev1.ApplyRulesRequest{
			Sources: []*quoratev1.Source{{Name: "api.yaml", Text: plainRules}}, Verbatim: true,
		}
		if _, err := admin(t, m).ApplyRules(t.Context(), rollback); err != nil {
			t.Fatal(err)
		}
		c.stop(m)
		c.start(m)
		const other = "---\ndomain: other\n"
		c.rules(plainRules + other)
		time.Sleep(5 * time.Second)
		c.awaitDocuments(plainRules + other)
	})
}

func TestMigratedRulesGetTheDefaults(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		withPlainRules := func(cfg *Config) { cfg.Restore.Rules[0].Text = plainRules }
		c := newCluster(t, 1, withDataOf(quota.OldestVersion-1), withPlainRules)
		c.awaitDocuments(plainRulesAfterUpgrade)
	})
}

func TestRulesFromADirectoryGetTheDefaults(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "api.yaml"), plainRules)
	c := newCluster(t, 1, beforeDefaults, func(cfg *Config) { cfg.Rules = rulesIn(dir) })
	c.awaitDocuments(plainRules)
	c.raiseToDefaults()
	c.awaitDocuments(plainRulesAfterUpgrade)
	write(t, filepath.Join(dir, "api.yaml"), plainRules+"- {key: token}\n")
	c.awaitDocuments(plainRulesAfterUpgrade + "- {hash_value: true, key: token}\n")
	eventually(t, "the directory is in effect", func() bool { return c.leader().node.rulesProblem() == "" })
}

func TestAKeyWithAStrandedAccountStaysInClear(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 1)
		c.rules("domain: api\n")
		topUp := budget.Change{Key: "api|api_key=acme", ID: "order", TopUp: quota.Token}
		c.commit(ledger.Post{Command: budget.Command{Amendment: &budget.Amendment{Changes: []budget.Change{topUp}}}})
		c.rules("{domain: api, descriptors: [{key: api_key}, {key: token}]}")
		c.awaitDocuments("{domain: api, descriptors: [{key: api_key}, {hash_value: true, key: token}]}")
	})
}

// Envoy Gateway gives the first header of each route's first rule the same key, and repeats it as a fixed value.
func TestANewClusterHashesTheValuesFromXDS(t *testing.T) {
	t.Parallel()
	const header = "rule-0-match-0"
	fixed := xdstest.Route(t, "fixed", header+"=5")
	fixed.Descriptors[0].Value = header
	server := xdstest.New(t, nil)
	server.Set(xds.DefaultNode, xdstest.Listener("http", fixed))
	n := newCluster(t, 1, func(cfg *Config) { cfg.Rules = rulesOf(server, xds.DefaultNode) }).leader().node
	inForce(t, n, "http")
	routes := []*configv3.RateLimitDescriptor{fixed, xdstest.Route(t, "distinct", header+"=5", "remote_address=5")}
	server.Set(xds.DefaultNode, xdstest.Listener("http", routes...))
	eventually(t, "the second route", func() bool { return strings.Contains(n.documents(), "distinct") })

	var set *rules.Set
	n.fsm.View(func(l *ledger.Ledger) { set = l.Current().Rules() })
	var hashed []string
	for _, r := range set.Rules() {
		if r.HashValue {
			hashed = append(hashed, r.ID)
		}
	}
	if have, want := strings.Join(hashed, " "), "http/distinct=distinct|"+header; have != want {
		t.Errorf("the hashed rules are %q, want %q", have, want)
	}
	if have := lint.Doubts(set); len(have) > 0 {
		t.Errorf("have the warnings %v", have)
	}
}
