package coordinator

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func atOldestVersion(cfg *Config) { cfg.ClusterVersion = quota.OldestVersion }

// upgrade asks the leader for an upgrade, once.
func (c *cluster) upgrade(version quota.ClusterVersion) (*quoratev1.UpgradeResponse, error) {
	conn, err := newClient(c.leader().cfg.GRPCAddr, nil)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return quoratev1.NewClusterClient(conn).Upgrade(c.t.Context(), &quoratev1.UpgradeRequest{Version: uint32(version)})
}

// blocked waits until an upgrade has just these obstacles, while the agents stay connected.
func (c *cluster) blocked(agents []*agent, want ...string) {
	c.t.Helper()
	eventually(c.t, "the obstacles "+strings.Join(want, ", "), func() bool {
		for _, a := range agents {
			a.must()
		}
		resp, _ := c.upgrade(0)
		if resp.GetChanged() {
			c.t.Fatalf("upgraded, want the obstacles %q", want)
		}
		var have []string
		for _, o := range resp.GetObstacles() {
			have = append(have, o.GetKind()+" "+o.GetName())
		}
		return slices.Equal(have, want)
	})
}

func TestAnUpgradeWaitsForAllAndThenRefusesOldAgents(t *testing.T) {
	bubbletest.Run(t, testAnUpgradeWaitsForAllAndThenRefusesOldAgents)
}

func testAnUpgradeWaitsForAllAndThenRefusesOldAgents(t *testing.T) {
	c := newCluster(t, 3, atOldestVersion, func(cfg *Config) { cfg.Regions["drained"] = 0 })
	c.rules(document)
	eu, old, us := newAgent(t, c, "eu", "e1"), newAgent(t, c, "eu", "e2"), newAgent(t, c, "us", "u1")
	old.protocol = quota.OldestVersion
	c.blocked([]*agent{eu, old}, "agent e2", "region us")

	away := c.followers(c.leader())[0]
	c.kill(away)
	old.close()
	c.blocked([]*agent{eu, us}, "coordinator "+away.cfg.Node)
	if _, err := c.upgrade(quota.NewestVersion + 1); status.Code(err) != codes.FailedPrecondition {
		t.Errorf("a version of the future: have %v", err)
	}

	c.start(away)
	eventually(t, "the upgrade, and one more that changes nothing", func() bool {
		eu.must()
		us.must()
		resp, _ := c.upgrade(0)
		return resp.GetFrom() == uint32(quota.NewestVersion) && !resp.GetChanged()
	})
	for _, m := range c.members {
		eventually(t, m.cfg.Node+" has the new version", func() bool { return versions{m.node}.Cluster() == quota.NewestVersion })
	}
	c.agree()
	away.node.fsm.View(func(l *ledger.Ledger) {
		if h := l.History(); len(h) != 2 || !strings.HasPrefix(h[1].Origin.Change, "cluster version 16 → ") {
			t.Errorf("have the history %+v, want the rules and one upgrade", h)
		}
	})

	eventually(t, "the old agent is refused", func() bool { return old.sync() == nil && old.refused != nil })
	if r := old.refused; r.Code != quota.RefusedTooOld || !strings.Contains(r.Message, "it works at cluster version 16") {
		t.Errorf("have the refusal %+v", r)
	}
	eu.must()
}

func TestTheVersionOfANewCluster(t *testing.T) {
	old, newer := &backup.Backup{Cluster: "c"}, &backup.Backup{Cluster: "c", Version: quota.NewestVersion}
	for _, tt := range []struct {
		reason  string
		setting quota.ClusterVersion
		restore *backup.Backup
		want    quota.ClusterVersion // 0 for an error
	}{
		{"the newest by default", 0, nil, quota.NewestVersion},
		{"that of the previous release", quota.OldestVersion, nil, quota.OldestVersion},
		{"an older one is ignored", quota.OldestVersion - 1, nil, quota.NewestVersion},
		{"a backup that names none", 0, old, quota.FirstVersion},
		{"a backup is restored at its own, whatever the setting", quota.OldestVersion, old, quota.FirstVersion},
		{"and never lowered", quota.OldestVersion, newer, quota.NewestVersion},
		{"unknown", quota.NewestVersion + 1, nil, 0},
	} {
		cfg := Config{
			Node: "n1", DataDir: "d", RaftAddr: ":1", GRPCAddr: ":2", InitialCluster: "n1=h:1", ClusterVersion: tt.setting, Restore: tt.restore,
		}
		if err := cfg.Validate(); err != nil || tt.want == 0 {
			if tt.want != 0 || !errors.Is(err, ErrConfig) || !strings.Contains(err.Error(), "cluster-version: ") {
				t.Errorf("%s: have %v", tt.reason, err)
			}
			continue
		}
		l := ledger.New()
		if l.Apply(1, ledger.Batch{Ops: cfg.founding()}); l.Version() != tt.want {
			t.Errorf("%s: have %d, want %d", tt.reason, l.Version(), tt.want)
		}
	}
}

func TestABackupThatANewClusterWouldRefuseIsAMistakeOfTheConfiguration(t *testing.T) {
	cfg := Config{
		Node: "n1", DataDir: "d", RaftAddr: ":1", GRPCAddr: ":2", InitialCluster: "n1=h:1",
		Restore: &backup.Backup{Cluster: "c", Rules: []backup.Document{{Name: "a.yaml", Text: "domain: [a"}}},
	}
	if err := cfg.Validate(); !errors.Is(err, ErrConfig) || !errors.Is(err, ledger.ErrRules) {
		t.Errorf("have %v, want %v", err, ledger.ErrRules)
	}
}
