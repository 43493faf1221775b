package billing

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

// ChangedBudgets counts the accounts that other rules would not count, or count otherwise. There can be millions, so it reads them a few shards at a time, and looks
// them up without the lock.
func (s *Service) ChangedBudgets(ctx context.Context, next *rules.Set) (lost, changed int64, err error) {
	inUse := func(u budget.Usage) bool { return u.Counted != nil && (u.Used > 0 || u.Customer.Record != nil) }
	for shard := 0; shard < budget.Shards; {
		var shards [][]budget.Usage
		if err := s.leader.Read(ctx, func(v View) { shards = copyAccounts(v.Ledger.Books(), shard, inUse) }); err != nil {
			return 0, 0, err
		}
		for _, all := range shards {
			for _, u := range all {
				_, is := next.BudgetOf(u.Key)
				if is == nil || is.Capacity != u.Counted.Capacity || is.Algorithm != u.Counted.Algorithm {
					changed++
				}
				if is == nil && !next.StillLimits(u.Key) {
					lost++
				}
			}
		}
		shard += len(shards)
	}
	return lost, changed, nil
}
