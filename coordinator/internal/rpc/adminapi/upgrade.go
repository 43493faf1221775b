package adminapi

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/text/shell"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// leaderDiscoveryTicks is how long agents take to find a new leader, in units of Timing.Tick.
const leaderDiscoveryTicks = 5

type clusterService struct {
	quoratev1.UnimplementedClusterServer
	*Service
}

// PreviewUpgrade implements quoratev1.ClusterServer.
func (c clusterService) PreviewUpgrade(ctx context.Context, req *quoratev1.PreviewUpgradeRequest) (*quoratev1.UpgradeResponse, error) {
	return c.preview(ctx, req.GetVersion())
}

// Upgrade implements quoratev1.ClusterServer.
func (c clusterService) Upgrade(ctx context.Context, req *quoratev1.UpgradeRequest) (*quoratev1.UpgradeResponse, error) {
	resp, err := c.preview(ctx, req.GetVersion())
	if err != nil || resp.GetFrom() == resp.GetTo() || len(resp.GetObstacles()) > 0 {
		return resp, err
	}
	from, to := quota.ClusterVersion(resp.GetFrom()), quota.ClusterVersion(resp.GetTo())
	change := ledger.Versions{From: from, To: to}.String()
	origin, err := c.origin(ctx, change, req.GetMessage())
	if err == nil {
		op := ledger.Upgrade{Version: to, Origin: origin}
		err = c.node.Edit(ctx, op, func(rpc.View, ledger.Result) { resp.Changed = true })
	}
	err = rpc.ToStatus(c.node, err)
	c.LogCall(ctx, change, "done", err)
	return resp, err
}

// preview returns what an upgrade would change, and what blocks it. If wanted is 0, it is to the newest version.
func (s *Service) preview(ctx context.Context, wanted uint32) (*quoratev1.UpgradeResponse, error) {
	if s.cfg.Versions == nil {
		return nil, status.Error(codes.Unimplemented, "this coordinator cannot raise the cluster version")
	}
	to := cmp.Or(quota.ClusterVersion(wanted), quota.NewestVersion)
	if to > quota.NewestVersion {
		return nil, status.Errorf(codes.FailedPrecondition,
			"the leader supports cluster version %d, not %d: upgrade all coordinators to a newer release of quorate",
			quota.NewestVersion, to)
	}
	var from quota.ClusterVersion
	var agents []*quoratev1.UpgradeObstacle
	if err := s.node.Read(ctx, func(v rpc.View) {
		from = v.Ledger.Version()
		agents = agentObstacles(v, s.streams.Protocols(), to)
	}); err != nil {
		return nil, rpc.ToStatus(s.node, err)
	}
	resp := &quoratev1.UpgradeResponse{From: uint32(from), To: uint32(max(from, to))}
	if from >= to {
		return resp, nil
	}
	for v := from + 1; v <= to; v++ {
		for _, text := range v.Changes() {
			resp.Changes = append(resp.Changes, &quoratev1.VersionChange{Version: uint32(v), Text: text})
		}
	}
	resp.Obstacles = append(memberObstacles(s.node.Status().Members, s.cfg.Versions.Members(), to), agents...)
	return resp, nil
}

// Support says whether the coordinators and agents support a cluster version.
type Support int

const (
	// SupportUnknown means that some of them are unavailable, and the others support it.
	SupportUnknown Support = iota
	// Unsupported means that one of them is too old.
	Unsupported
	// Supported means that nothing blocks an upgrade.
	Supported
)

// SupportFor asks the coordinators, and looks at the connected agents. Only the leader knows the answer.
func (s *Service) SupportFor(ctx context.Context, to quota.ClusterVersion) Support {
	resp, err := s.preview(ctx, uint32(to))
	isOld := func(o *quoratev1.UpgradeObstacle) bool { return o.GetProtocol() != 0 }
	switch {
	case slices.ContainsFunc(resp.GetObstacles(), isOld):
		return Unsupported
	case err != nil || len(resp.GetObstacles()) > 0:
		return SupportUnknown
	}
	return Supported
}

func tooOldReason(protocol quota.ClusterVersion) string {
	return fmt.Sprintf("supports only version %d: upgrade it to a newer release", protocol)
}

// memberObstacles returns the coordinators that are unreachable, or do not support the target version.
func memberObstacles(
	members []rpc.Member, protocols map[string]uint32, to quota.ClusterVersion,
) (all []*quoratev1.UpgradeObstacle) {
	for _, m := range members {
		o := &quoratev1.UpgradeObstacle{Kind: "coordinator", Name: m.Node, Protocol: protocols[m.ID]}
		switch protocol := quota.ClusterVersion(o.GetProtocol()); {
		case protocol >= to:
			continue
		case protocol == 0:
			o.Reason = "is not responding: start it, or remove it with quoratectl cluster remove " + shell.Quote(m.Node)
		default:
			o.Reason = tooOldReason(protocol)
		}
		all = append(all, o)
	}
	return all
}

// agentObstacles returns the agents that do not support the target version, and the regions with no connected agent.
func agentObstacles(
	v rpc.View, agents map[agentapi.AgentID]quota.ClusterVersion, to quota.ClusterVersion,
) (all []*quoratev1.UpgradeObstacle) {
	if v.Now < quota.MicrosOf(leaderDiscoveryTicks*v.Timing.Tick) {
		return []*quoratev1.UpgradeObstacle{{
			Kind: "leader", Name: v.Ledger.Leader().Node,
			Reason: "is new, and may not have heard from all agents yet: try again in a few seconds",
		}}
	}
	connected := map[string]bool{}
	for _, id := range slices.SortedFunc(maps.Keys(agents), agentapi.AgentID.Compare) {
		connected[id.Region] = true
		if protocol := agents[id]; protocol < to {
			all = append(all, &quoratev1.UpgradeObstacle{
				Kind: "agent", Name: id.Agent, Region: id.Region, Protocol: uint32(protocol), Reason: tooOldReason(protocol),
			})
		}
	}
	for _, r := range v.Ledger.Regions() {
		// A drained region has nothing to lose, and its agents may have stopped permanently.
		if !connected[r.Name] && !v.Ledger.Leaves(r) && v.Ledger.Drained(r) != nil {
			all = append(all, &quoratev1.UpgradeObstacle{
				Kind: "region", Name: r.Name,
				Reason: "has no connected agent: start one, or remove the region with quoratectl regions rm --force " +
					shell.Quote(r.Name),
			})
		}
	}
	return all
}
