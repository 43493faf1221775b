package quoratetest

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/nodetest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Bans returns the bans in effect. rules.BlockedBy reads their keys. It fails while the coordinator is stopped.
func (c *Cluster) Bans(ctx context.Context) (bans []ledger.Block, err error) {
	var blocks ledger.Blocks
	if err := c.backend().Read(ctx, func(v nodetest.View) { blocks = v.Ledger.Blocks() }); err != nil {
		return nil, fmt.Errorf("read bans: %w", err)
	}
	for b := range blocks.At(quota.Micros(time.Now().UnixMicro())) {
		if rules.IsBan(b.Key) {
			bans = append(bans, b)
		}
	}
	return bans, nil
}
