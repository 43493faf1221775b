package rpc

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestRulesOfALaterVersionWaitForTheUpgrade(t *testing.T) {
	n, _, conn := serveAt(t, quota.FirstVersion)
	c := quoratev1.NewAdminClient(conn)
	sources := []*quoratev1.Source{{Name: "api.yaml", Text: rulesOf("api") + "dialect: envoyproxy\n"}}
	before := n.ledger.Index()
	_, previewErr := c.PreviewRules(t.Context(), &quoratev1.PreviewRulesRequest{Sources: sources})
	_, applyErr := c.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Sources: sources})
	for _, err := range []error{previewErr, applyErr} {
		if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "quoratectl cluster upgrade") {
			t.Errorf("have %v, want it to name the upgrade", err)
		}
	}
	if n.ledger.Index() != before {
		t.Error("the rules were proposed")
	}
	n.apply(ledger.Upgrade{Version: quota.DialectVersion})
	if a, err := c.ApplyRules(t.Context(), &quoratev1.ApplyRulesRequest{Sources: sources}); !a.GetChanged() {
		t.Errorf("after the upgrade: have %v, %v", a, err)
	}
}

func TestADryRunOf271c4cdChangesNothing(t *testing.T) {
	n, _, conn := serveAt(t, quota.FirstVersion)
	req := &quoratev1.ApplyRulesRequest{Sources: []*quoratev1.Source{{Name: "api.yaml", Text: rulesOf("api")}}}
	req.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 3, protowire.VarintType), 1))
	a, err := quoratev1.NewAdminClient(conn).ApplyRules(t.Context(), req)
	if err != nil || !a.GetChanged() || n.ledger.Current().RulesVersion != 0 {
		t.Errorf("have %v, %v and rules version %d", a, err, n.ledger.Current().RulesVersion)
	}
}

// Agents take some time to find a new leader. Until then, it may not know about an outdated agent.
func TestANewLeaderUpgradesNothing(t *testing.T) {
	n, _, conn := serveAt(t, quota.FirstVersion, func(cfg *Config) { cfg.Versions = noMembers{} })
	a, err := quoratev1.NewClusterClient(conn).Upgrade(t.Context(), &quoratev1.UpgradeRequest{})
	if o := a.GetObstacles(); len(o) != 1 || o[0].GetKind() != "leader" || n.ledger.Version() != quota.FirstVersion {
		t.Errorf("have %v, %v and version %d", a, err, n.ledger.Version())
	}
}

func TestAnUpgradeNamesTheCoordinatorsThatAreOldOrAway(t *testing.T) {
	members := []Member{{ID: "n1/a", Node: "n1"}, {ID: "n2/b", Node: "n2"}, {ID: "n3/c", Node: "n3"}}
	o := memberObstacles(members, map[string]uint32{"n1/a": 2, "n2/b": 1}, quota.DialectVersion)
	if len(o) != 2 || o[0].GetName() != "n2" || !strings.Contains(o[0].GetReason(), "only version 1") ||
		o[1].GetName() != "n3" || !strings.Contains(o[1].GetReason(), "is not responding") {
		t.Errorf("have %v", o)
	}
}

type noMembers struct{}

func (noMembers) Cluster() quota.ClusterVersion { return quota.FirstVersion }
func (noMembers) Members() map[string]uint32    { return nil }
