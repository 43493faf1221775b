package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

func (c *company) coversLateUsage() bool {
	return c.tariff.localFirst && bookcheck.CoversLateUsage(c.w.truth.Version())
}

// excuseLateCost tells the till of a cost that is booked after its period has ended, or its account was merged.
func (c *company) excuseLateCost(b *buyer, key quota.Key, charge invoicecheck.Charge) {
	if charge.Net <= 0 || b.kind == meter || b.kind == prepaid {
		return
	}
	if c.coversLateUsage() && charge.Made < b.LastStart() {
		c.w.tolerances.Apply(tolerance.LateUsage, b.key())
		b.Revoke(charge.Net)
	}
	isForwarded := b.kind == merged && c.tariff.merged && !slices.Contains(b.counts, key)
	if isForwarded && !placesRefundsAcrossMerges(c.w.truth.Version()) {
		c.w.tolerances.Apply(tolerance.OlderMerge, b.key())
		b.Misplace(charge.Net)
	}
}
