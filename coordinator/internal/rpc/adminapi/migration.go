package adminapi

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// migration returns nil unless this node leads and waits for the regions.
func (s *Service) migration() rpc.Migration {
	if s.cfg.Versions == nil {
		return nil
	}
	return s.cfg.Versions.Migration()
}

// MigrationObstacles says which regions and agents cannot report the usage in their Redis at a cluster version, are
// still moving it, or have yet to adopt the configuration config. v needs only Ledger, Now and Timing.
func (s *Service) MigrationObstacles(v rpc.View, to quota.ClusterVersion, config uint64) (texts []string) {
	agents := s.streams.Protocols()
	obstacles := agentObstacles(v, agents, to)
	for _, id := range slices.SortedFunc(maps.Keys(agents), agentapi.AgentID.Compare) {
		if r := v.Ledger.Region(id.Region); r != nil && r.Confirmed < config {
			obstacles = append(obstacles, &quoratev1.UpgradeObstacle{
				Kind: "agent", Name: id.Agent, Region: id.Region, Reason: "has not confirmed the migration yet",
			})
		}
	}
	for _, o := range append(obstacles, s.streams.Obstacles()...) {
		if r := v.Ledger.Region(o.GetRegion()); o.GetKind() == "agent" && (r == nil || v.Ledger.Leaves(r)) {
			continue
		}
		who := o.GetKind() + " " + o.GetName()
		if o.GetRegion() != "" {
			who += " of region " + o.GetRegion()
		}
		texts = append(texts, who+" "+o.GetReason())
	}
	return texts
}

// listRegionsBefore is ListRegions before a migration, when no region has a live session.
func (a adminService) listRegionsBefore(m rpc.Migration) *quoratev1.ListRegionsResponse {
	agents := map[string][]string{}
	for _, id := range slices.SortedFunc(maps.Keys(a.streams.Protocols()), agentapi.AgentID.Compare) {
		agents[id.Region] = append(agents[id.Region], id.Agent)
	}
	resp := &quoratev1.ListRegionsResponse{}
	resp.Refused, resp.Certificates = a.streams.List()
	for _, r := range m.Regions() {
		resp.Regions = append(resp.Regions, &quoratev1.Region{
			Name: r.Region, Weight: r.Weight, Draining: r.Weight == 0, Agents: agents[r.Region], HeardUs: -1,
		})
	}
	return resp
}

// removeRegionBefore is a forced RemoveRegion before a migration.
func (a adminService) removeRegionBefore(
	ctx context.Context, m rpc.Migration, req *quoratev1.RemoveRegionRequest,
) (*quoratev1.RegionChange, error) {
	change := billing.OneLine(fmt.Sprintf("region %s: removed", req.GetName()))
	origin, err := a.origin(ctx, change, req.GetMessage())
	if err != nil {
		return nil, rpc.ToStatus(a.node, err)
	}
	res, err := m.RemoveRegion(ctx, ledger.RemoveRegion{Region: req.GetName(), Force: true, Origin: origin})
	err = rpc.ToStatus(a.node, err)
	a.LogCall(ctx, change, versionOf(res.Changed, "configuration", res.Config), err)
	return &quoratev1.RegionChange{ConfigVersion: res.Config, Changed: res.Changed}, err
}
