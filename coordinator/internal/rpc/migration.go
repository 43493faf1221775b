package rpc

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// migration returns nil unless this node leads and waits for the regions.
func (s *Server) migration() Migration {
	if s.cfg.Versions == nil {
		return nil
	}
	return s.cfg.Versions.Migration()
}

// MigrationObstacles says which regions and agents could not report the usage in their Redis, if the cluster were
// migrated to a version now. v needs only Ledger, Now and Timing.
func (s *Server) MigrationObstacles(v View, to quota.ClusterVersion) (texts []string) {
	obstacles := agentObstacles(v, s.streams.protocols(), to)
	for _, o := range append(obstacles, s.streams.obstacles()...) {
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
func (a adminService) listRegionsBefore(m Migration) *quoratev1.ListRegionsResponse {
	agents := map[string][]string{}
	for _, id := range slices.SortedFunc(maps.Keys(a.streams.protocols()), agentID.compare) {
		agents[id.region] = append(agents[id.region], id.agent)
	}
	resp := &quoratev1.ListRegionsResponse{}
	resp.Refused, resp.Certificates = a.streams.list()
	for _, r := range m.Regions() {
		resp.Regions = append(resp.Regions, &quoratev1.Region{
			Name: r.Region, Weight: r.Weight, Draining: r.Weight == 0, Agents: agents[r.Region], HeardUs: -1,
		})
	}
	return resp
}

// removeRegionBefore is a forced RemoveRegion before a migration.
func (a adminService) removeRegionBefore(
	ctx context.Context, m Migration, req *quoratev1.RemoveRegionRequest,
) (*quoratev1.RegionChange, error) {
	change := oneLine(fmt.Sprintf("region %s: removed", req.GetName()))
	origin, err := a.origin(ctx, change, req.GetMessage())
	if err != nil {
		return nil, a.toStatus(err)
	}
	res, err := m.RemoveRegion(ctx, ledger.RemoveRegion{Region: req.GetName(), Force: true, Origin: origin})
	err = a.toStatus(err)
	a.logChange(ctx, change, versionOf(res.Changed, "configuration", res.Config), err)
	return &quoratev1.RegionChange{ConfigVersion: res.Config, Changed: res.Changed}, err
}
