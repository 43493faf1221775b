package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

var _ = activity(draw.RemovedResets, func(w *World) { w.often(8*quota.Second, w.removeReset) })

// removeReset ends one reset, so that the old name of its key counts again.
func (w *World) removeReset() {
	isLimit := func(l ledger.KeyLimit) bool { return l.Reset == 0 }
	resets := slices.DeleteFunc(slices.Clone(w.truth.Current().Limits), isLimit)
	if len(resets) == 0 {
		return
	}
	op := ledger.SetLimits{Remove: []ledger.KeyLimit{draw.OneOf(w.rand, resets...)}}
	w.propose(op, func() { w.count("resets removed") })
}
