package ledger

import (
	"github.com/quorate/quorate/coordinator/quota"
	budgetusage "github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// StoredInClear returns the descriptor keys under whose plain values an account, a record or a custom limit is stored.
// view gives access to a ledger. There can be millions of accounts, so it is called once for each shard.
func StoredInClear(view func(read func(*Ledger)) error) (rules.ClearKeys, error) {
	found := rules.ClearKeys{}
	var limits []KeyLimit
	if err := view(func(l *Ledger) { limits = l.Current().Limits }); err != nil {
		return nil, err
	}
	for _, limit := range limits {
		found.Add(limit.Key)
	}
	var keys []quota.Key
	for shard := range budgetusage.Shards {
		keys = keys[:0]
		err := view(func(l *Ledger) {
			if b := l.Books(); b != nil {
				keys = b.AppendKeys(keys, shard)
			}
		})
		if err != nil {
			return nil, err
		}
		for _, k := range keys {
			found.Add(k)
		}
	}
	return found, nil
}
