package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/draw"
)

// Random worlds have the same workers, among faults.
func TestNoWaitingCallerStarves(t *testing.T) {
	for seed := range uint64(6) {
		p := nearby("unit: second, requests_per_unit: 4, quota: {burst: 40}", 3, 2)
		p.Keys = []Key{{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: draw.Partner}}}}
		p.Features = []string{draw.WaitingCallers.Name}
		p.Heal = p.Start + 5*quota.Second
		p.Duration = p.Heal + 240*quota.Second
		if r := keeps(t, p, seed); r.Counts["turns that were timed"] < 100 {
			t.Errorf("seed %d: only %d turns were timed", seed, r.Counts["turns that were timed"])
		}
	}
}
