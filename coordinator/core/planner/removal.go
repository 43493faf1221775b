package planner

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// CheckRemoval returns a ledger.ErrNotDrained if a region's Redis is down in a cluster with budgets. A drained region
// holds no allowances, but it still takes settlements, and those wait for its Redis. Removing it would lose them.
func (t *Term) CheckRemoval(now quota.Micros, l *ledger.Ledger, region string) error {
	books := l.Books()
	if books == nil || books.Len() == 0 {
		return nil
	}
	lacksRedis := func(c Contact) bool { return c.Region == region && c.StoreAway }
	if slices.ContainsFunc(t.Contacts(now), lacksRedis) || books.HasDeferred(region) {
		return fmt.Errorf("%w: region %s may have refunds waiting for its Redis; restore that Redis and one agent",
			ledger.ErrNotDrained, region)
	}
	return nil
}
