package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Versions is what the services need to know about the cluster version. Its methods are called concurrently.
type Versions interface {
	// Cluster returns the cluster version in this node's state. It is called for every message from an agent.
	Cluster() quota.ClusterVersion
	// Members queries the protocol version of every member, by Member.ID. Unreachable members are omitted. It is called
	// only on the leader.
	Members() map[string]uint32
	// Migration returns nil unless this node leads, and waits for the regions before it migrates old data.
	Migration() Migration
}

// ClusterVersion returns the cluster version as far as this node knows. v may be nil.
func ClusterVersion(v Versions) quota.ClusterVersion {
	if v == nil {
		return quota.OldestVersion
	}
	return v.Cluster()
}

// Migration is a leader that waits for the regions before it migrates data from before budgets. It answers with
// ErrMigrating, except that operators can list the regions, and remove one that is lost.
type Migration interface {
	// Regions returns the regions that are not removed.
	Regions() quota.Shares
	// RemoveRegion commits the operation. Its errors are those of Node.Edit.
	RemoveRegion(ctx context.Context, op ledger.RemoveRegion) (ledger.Result, error)
}
