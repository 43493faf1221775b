package world

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

// Edits come every two seconds, and single keys get limits of their own.
func TestEditsOfWholeLimitsKeepWhatWasSpent(t *testing.T) {
	t.Parallel()
	checked := 0
	for seed, played := uint64(0), 0; played < 6; seed++ {
		p := draw.Plan(seed, draw.Switches{
			draw.Edits: true, draw.OwnRates: true, draw.FixedWindows: false, draw.SlidingWindows: false,
			draw.OlderVersion: false, draw.Calm: false, draw.Long: false, draw.Budgets: false, draw.Company: false,
			draw.HalfLoad: false, draw.FairShares: false,
		})
		if !slices.Contains(p.Features, draw.LocalFirst.Name) && !slices.Contains(p.Features, draw.PerRegion.Name) {
			continue
		}
		played++
		p.Faults.Edits = 2 * quota.Second
		checked += keeps(t, p, seed).Counts["whole buckets used after an edit"]
	}
	if checked == 0 {
		t.Error("no limit has changed")
	}
}
