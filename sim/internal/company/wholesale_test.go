package company

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// youngLog is a log in which no period has left the export yet.
type youngLog struct{ bareLog }

func (*youngLog) Wall() quota.Micros { return quota.Second }

func TestAnUnplacedRefundDoesNotExcuseAWholesaler(t *testing.T) {
	log := &youngLog{bareLog{ledger: ledger.New()}}
	w := &wholesaler{rule: wholesalePlan, least: 1000, most: 1000}
	w.running = wholesaleInvoice{net: 1500, unplaced: 500}
	c := &Company{report: log, clock: log, cluster: log, wholesalers: []*wholesaler{w}}
	c.checkWholesale()
	if len(log.broken) != 1 {
		t.Errorf("have the violations %q, want Overbilled", log.broken)
	}
}
