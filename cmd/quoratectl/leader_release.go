package main

import (
	"context"
	"errors"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/cmd/internal/cli"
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
	if status.GetRole() != "leader" {
		return nil
	}
	version := quota.ClusterVersion(status.GetProtocol()).OrFirst()
	if status.GetReady() { // otherwise it may still replay its log, or migrate it
		version = quota.ClusterVersion(status.GetClusterVersion()).OrFirst()
	}
	if version < quota.OldestVersion {
		return cli.Fail(cli.No, errors.New(quota.TooOld("the leader "+status.GetNode(), version, quota.OldestVersion)),
			"Until then, use the quoratectl of its release.")
	}
	t.acceptsLeader.Store(true)
	return nil
}
