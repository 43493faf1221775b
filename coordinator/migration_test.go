package coordinator

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// withDataOf gives a new cluster the data of an old version, with the regions eu, us and ap.
func withDataOf(version quota.ClusterVersion) func(*Config) {
	return func(cfg *Config) {
		cfg.Regions = nil
		cfg.Restore = &backup.Backup{
			Format: backup.Format, Cluster: "old", Config: 1, Version: version,
			Regions: map[string]int64{"eu": 1, "us": 1, "ap": 1},
			Rules:   []backup.Document{{Name: "api.yaml", Text: document}},
		}
	}
}

// awaitMigrationProblem lets agents sync until a leader waits for just these things, and returns that leader.
func (c *cluster) awaitMigrationProblem(agents []*agent, want ...string) (leader *member) {
	c.t.Helper()
	eventually(c.t, "the migration waits for "+strings.Join(want, ", "), func() bool {
		for _, a := range agents {
			if a.answered() {
				c.t.Fatalf("%s is served before the migration", a.req.Agent)
			}
		}
		for _, m := range c.members {
			if m.node == nil {
				continue
			}
			problem := m.node.Status().MigrationProblem
			lacks := func(text string) bool { return !strings.Contains(problem, text) }
			if strings.Count(problem, "; ") == len(want)-1 && !slices.ContainsFunc(want, lacks) {
				leader = m
			}
		}
		return leader != nil
	})
	return leader
}

func TestOlderDataIsMigratedBeforeItIsServed(t *testing.T) {
	for _, tt := range []struct {
		reason              string
		data, setting, want quota.ClusterVersion
	}{
		{"the first data with budgets", quota.BudgetVersion, 0, quota.NewestVersion},
		{"the last data that is too old", quota.OldestVersion - 1, 0, quota.NewestVersion},
		{"an old setting is ignored", quota.FleetVersion, quota.FleetVersion, quota.NewestVersion},
		{"the setting holds the version", quota.FleetVersion, quota.OldestVersion, quota.OldestVersion},
		{"data of the previous release keeps its way back", quota.OldestVersion, 0, quota.OldestVersion},
	} {
		bubbletest.Subtest(t, tt.reason, func(t *testing.T) {
			c := newCluster(t, 3, withDataOf(tt.data), func(cfg *Config) { cfg.ClusterVersion = tt.setting })
			if have := (versions{c.leader().node}).Cluster(); have != tt.want {
				t.Errorf("the leader serves at version %d, want %d", have, tt.want)
			}
			newAgent(t, c, "eu", "e1").must()
			c.agree()
		})
	}
}

func TestAMigrationLogsTheYearsThatItMoves(t *testing.T) {
	const limits = `{domain: api, descriptors: [{key: org, rate_limits: [
  {name: monthly, unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window}},
  {name: yearly, unit: year, requests_per_unit: 100, quota: {algorithm: fixed_window}}]}]}`
	log := &logBuffer{}
	c := newCluster(t, 1, withDataOf(quota.DefaultsVersion), func(cfg *Config) {
		cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
		cfg.Restore.Rules[0].Text = limits
		record := &budget.Record{Version: 1, Limit: usage.None, Anchor: 20260115}
		cfg.Restore.Accounts = []backup.Account{
			{Key: "api|org=acme#monthly", Customer: &budget.Customer{Record: record}},
			{Key: "api|org=acme#yearly", Used: quota.Token},
			{Key: "api|org=globex#yearly", Used: quota.Token},
		}
	})
	c.leader()
	eventually(t, "the log names Acme's year", func() bool { return log.count("account=\"api|org=acme#yearly\"") == 1 })
	if n := log.count("billing_date=2026-01-15"); n != 1 {
		t.Errorf("the log has %d such years, want 1", n)
	}
}

func TestAMigrationToBudgetsWaitsForEveryRegion(t *testing.T) {
	bubbletest.Run(t, testAMigrationToBudgetsWaitsForEveryRegion)
}

func testAMigrationToBudgetsWaitsForEveryRegion(t *testing.T) {
	c := newCluster(t, 3, withDataOf(quota.FirstVersion))
	eu, us, old := newAgent(t, c, "eu", "e1"), newAgent(t, c, "us", "u1"), newAgent(t, c, "eu", "e2")
	leader := c.awaitMigrationProblem([]*agent{eu}, "region us has no connected agent", "region ap")
	if r := eu.refused; r == nil || !strings.Contains(r.Message, "waits for the regions") {
		t.Errorf("the agent is told %+v", r)
	}
	_, err := admin(t, leader).GetRules(t.Context(), &quoratev1.GetRulesRequest{})
	if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "regions rm --force ap") {
		t.Errorf("an operator is told %v", err)
	}
	if why := leader.node.ready(); why == nil || !strings.Contains(why.Error(), "region us") {
		t.Errorf("the readiness check says %v", why)
	}

	c.kill(leader)
	us.req.Obstacle = "lacks +scan"
	leader = c.awaitMigrationProblem([]*agent{eu, us}, "agent u1 of region us lacks +scan", "region ap")

	removal := &quoratev1.RemoveRegionRequest{Name: "ap"}
	if _, err := admin(t, leader).RemoveRegion(t.Context(), removal); status.Code(err) != codes.FailedPrecondition {
		t.Errorf("a removal without force: have %v", err)
	}
	removal.Force = true
	if change, err := admin(t, leader).RemoveRegion(t.Context(), removal); !change.GetChanged() {
		t.Fatalf("a forced removal: have %v, %v", change, err)
	}
	list, err := admin(t, leader).ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
	if all := list.GetRegions(); len(all) != 2 || len(all[0].GetAgents()) != 1 {
		t.Errorf("have the regions %v, %v", all, err)
	}

	us.req.Obstacle = ""
	us.req.StoreAway = true
	old.protocol = quota.FirstVersion
	eventually(t, "the old agent is refused", func() bool { return old.sync() == nil && old.refused != nil })
	if r := old.refused; r.Code != quota.RefusedTooOld ||
		!strings.Contains(r.Message, "stop all coordinators and agents") {
		t.Errorf("the old agent is told %+v", r)
	}
	old.close()
	c.awaitMigrationProblem([]*agent{eu, us}, "agent u1 of region us cannot reach its Redis")
	time.Sleep(10 * time.Second)
	if have := (versions{leader.node}).Cluster(); have != quota.FirstVersion {
		t.Fatalf("the cluster has version %d", have)
	}

	us.req.StoreAway = false
	us.must()
	eu.must()
	c.leader().node.fsm.View(func(l *ledger.Ledger) {
		if l.Version() != quota.NewestVersion || l.Books() == nil {
			t.Errorf("the cluster has version %d", l.Version())
		}
	})
}
