package main

import (
	"context"
	"errors"
	"sync/atomic"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkLeaderRelease fails if conn leads to a leader that is too old, which would silently ignore parts of a request.
// It asks no more once it has seen a newer leader. Other failures are left to the request itself.
func (t *tool) checkLeaderRelease(ctx context.Context, conn grpc.ClientConnInterface) error {
	if t.acceptsLeader.Load() {
		return nil
	}
	status, _ := quoratev1.NewAdminClient(conn).NodeStatus(ctx, &quoratev1.NodeStatusRequest{})
	node := health.Node{
		Node: status.GetNode(), Role: status.GetRole(), Ready: status.GetReady(),
		ClusterVersion: status.GetClusterVersion(), Protocol: status.GetProtocol(),
	}
	err := refuseIfOldLeader(node)
	if err == nil && node.Role == "leader" {
		t.acceptsLeader.Store(true)
	}
	return err
}

func refuseIfOldLeader(n health.Node) error {
	version := quota.ClusterVersion(n.Protocol).OrFirst()
	if n.Ready { // otherwise it may still replay its log, or migrate it
		version = quota.ClusterVersion(n.ClusterVersion).OrFirst()
	}
	if n.Role != "leader" || version >= quota.OldestVersion {
		return nil
	}
	return cli.Fail(cli.No, errors.New(quota.TooOld("the leader "+n.Node, version, quota.OldestVersion)),
		"Until then, use the quoratectl of its release. `cluster status` and `cluster backup` work with this one.")
}

// withAnyLeader returns a tool that also works with a leader that is too old.
func (t *tool) withAnyLeader() *tool {
	lenient := *t
	lenient.acceptsLeader = new(atomic.Bool)
	lenient.acceptsLeader.Store(true)
	return &lenient
}

// refuseOldLeader is checkLeaderRelease for a command that makes its own calls. It passes if there is no leader.
func (t *tool) refuseOldLeader(ctx context.Context) error {
	for _, n := range t.askAll(ctx).Nodes {
		if err := refuseIfOldLeader(n); err != nil {
			return err
		}
	}
	return nil
}
