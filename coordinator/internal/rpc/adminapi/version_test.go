package adminapi_test

import (
	"testing"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Agents take some time to find a new leader. Until then, it may not know about an outdated agent.
func TestANewLeaderUpgradesNothing(t *testing.T) {
	n, _, conn := rpctest.ServeAt(t, quota.OldestVersion, func(cfg *grpcserver.Config) { cfg.Versions = noMembers{} })
	a, err := quoratev1.NewClusterClient(conn).Upgrade(t.Context(), &quoratev1.UpgradeRequest{})
	if o := a.GetObstacles(); len(o) != 1 || o[0].GetKind() != "leader" || n.Ledger.Version() != quota.OldestVersion {
		t.Errorf("have %v, %v and version %d", a, err, n.Ledger.Version())
	}
}

type noMembers struct{}

func (noMembers) Cluster() quota.ClusterVersion { return quota.OldestVersion }
func (noMembers) Members() map[string]uint32    { return nil }
func (noMembers) Migration() rpc.Migration      { return nil }
