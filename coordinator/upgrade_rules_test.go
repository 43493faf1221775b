package coordinator

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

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

// withPlainRules gives a new cluster the data of an old version, with plainRules.
func withPlainRules(version quota.ClusterVersion) func(*Config) {
	return func(cfg *Config) {
		withDataOf(version)(cfg)
		cfg.Restore.Rules[0].Text = plainRules
	}
}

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

// deployments/internal/e2e/upgrade checks that the budgets of each release keep their usage through this edit.
func TestMigratedRulesGetTheDefaultsOnce(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 1, withPlainRules(quota.ServingVersion))
		c.awaitDocuments(plainRulesAfterUpgrade)
		m := c.leader()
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

func TestRulesGetTheDefaultsAtAHeldVersion(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 1, withPlainRules(quota.ServingVersion), atOldestVersion)
		c.awaitDocuments(plainRulesAfterUpgrade)
	})
}

// syncFor lets agents sync for a while.
func syncFor(d time.Duration, agents ...*agent) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for _, a := range agents {
			a.answered()
		}
	}
}

func TestEditsWaitUntilTheRegionsHaveMovedTheirUsage(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		firstRules, _, _ := strings.Cut(plainRules, "- {key: api_key") // 0.1.0 has no meters
		withFirstRules := func(cfg *Config) { cfg.Restore.Rules[0].Text = firstRules }
		c := newCluster(t, 3, withDataOf(quota.FirstVersion), withFirstRules)
		eu, us, ap := newAgent(t, c, "eu", "e1"), newAgent(t, c, "us", "u1"), newAgent(t, c, "ap", "a1")
		syncFor(5*time.Second, eu, us) // without ap there is no migration, which eu could confirm
		eventually(t, "the data is migrated", func() bool { return ap.answered() })
		wantWait := func(obstacle string, agents ...*agent) {
			t.Helper()
			syncFor(20*time.Second, agents...)
			edit := &quoratev1.ApplyRulesRequest{Sources: []*quoratev1.Source{{Name: "api.yaml", Text: plainRules}}}
			_, err := admin(t, c.leader()).ApplyRules(t.Context(), edit)
			if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), obstacle) {
				t.Fatalf("an edit gets %v, want %q", err, obstacle)
			}
			if have := c.leader().node.documents(); have != firstRules {
				t.Fatalf("the rules are\n%s", have)
			}
		}
		wantWait("region eu", us, ap) // it has fallen silent just before the migration

		eu.req.Obstacle = "is still moving usage"
		c.kill(c.leader())
		wantWait("agent e1 of region eu is still moving usage", eu, us, ap)

		eu.req.Obstacle = ""
		syncFor(10*time.Second, eu, us, ap)
		want, _, _ := strings.Cut(plainRulesAfterUpgrade, "- {key: api_key")
		c.awaitDocuments(want)
	})
}

func TestRulesFromADirectoryGetTheDefaults(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "api.yaml"), plainRules)
	c := newCluster(t, 1, withPlainRules(quota.ServingVersion), func(cfg *Config) { cfg.Rules = rulesIn(dir) })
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
