package company

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// youngLog is a log in which no period has left the export yet.
type youngLog struct{ bareLog }

func (*youngLog) Wall() quota.Micros { return quota.Second }

func TestOnlyAnUnplacedRefundFromBeforeVersion16ExcusesAWholesaler(t *testing.T) {
	const full = int64(enforce.MaxCost)
	for name, tc := range map[string]struct {
		version                quota.ClusterVersion
		overbilledBy, unplaced int64
		isExcused              bool
	}{
		"it is unplaced":              {quota.DefaultsVersion, 500, 500, true},
		"the export hides it":         {quota.DefaultsVersion, 500, 0, false},
		"more than was refunded":      {quota.DefaultsVersion, 2*full + 1, 2*full + 1, false},
		"unplaced is saturated":       {quota.DefaultsVersion, 2 * full, full, true},
		"it is almost saturated":      {quota.DefaultsVersion, full, full - 1, false},
		"saturated after the upgrade": {quota.SettlementVersion, 2 * full, full, false},
		"it came after the upgrade":   {quota.SettlementVersion, 500, 500, false},
	} {
		t.Run(name, func(t *testing.T) {
			log := &youngLog{bareLog{ledger: ledger.New()}}
			log.ledger.Apply(1, ledger.Batch{Ops: []ledger.Op{ledger.Found{Cluster: "c", Version: tc.version}}})
			w := &wholesaler{rule: wholesalePlan, least: 1000, most: 1000}
			w.running = wholesaleInvoice{net: 1000 + tc.overbilledBy, unplaced: tc.unplaced}
			c := &Company{report: log, clock: log, cluster: log, wholesalers: []*wholesaler{w}}
			c.bookWholesale(w.key(), -quota.Whole(enforce.MaxCost))
			c.bookWholesale(w.key(), -quota.Whole(enforce.MaxCost))
			c.checkWholesale()
			if isExcused := len(log.broken) == 0; isExcused != tc.isExcused {
				t.Errorf("have the violations %q", log.broken)
			}
		})
	}
}
