package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

// Edits come every two seconds, and a third of them misspell the rate's key.
func TestARuleThatComesBack(t *testing.T) {
	t.Parallel()
	uncounted := 0
	for seed := range uint64(12) {
		p := draw.Plan(seed, draw.Switches{
			draw.Edits: true, draw.RemovedRates: true,
			draw.OlderVersion: false, draw.Calm: false, draw.Long: false, draw.Budgets: false, draw.Company: false,
			draw.HalfLoad: false, draw.FairShares: false,
		})
		p.Faults.Edits = 2 * quota.Second
		r := keeps(t, p, seed)
		if len(r.Known) > 0 {
			t.Errorf("seed %d: the newest version has %+v", seed, r.Known)
		}
		uncounted += r.Counts["requests that no rule counts"]
	}
	if uncounted == 0 {
		t.Error("no rule has gone")
	}
}
