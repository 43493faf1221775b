package agentbench

import (
	"context"
	"strings"

	"github.com/quorate/quorate/sim/live"
)

// startCoordinator starts the cluster of the system onBudgets: one node, whose rules are Rules by the month.
func startCoordinator(ctx context.Context, binaries string) (*live.World, error) {
	return live.Start(ctx, live.Options{
		Coordinators: 1, Regions: []live.RegionSpec{{Name: "here", Store: live.StoreNone}},
		Binaries: binaries,
		Rules:    strings.ReplaceAll(Rules, "unit: second", "unit: month"),
	})
}
