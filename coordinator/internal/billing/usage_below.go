package billing

import (
	"context"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// selectorOf returns the selector for the entries of a request.
func selectorOf(domain string, entries []rules.Entry) (budget.Selector, error) {
	if len(entries) == 0 || len(entries) > rules.MaxDepth {
		return budget.Selector{}, invalidf("specify 1 to %d keys, like org=acme; this request has %d",
			rules.MaxDepth, len(entries))
	}
	return budget.Select(domain, entries), nil
}

// usageBelow fills resp with a page of the accounts whose keys include q.entries.
func (s *Service) usageBelow(
	ctx context.Context, set *rules.Set, q usageQuery, filter *periodFilter, resp *quoratev1.ListUsageResponse,
) error {
	selector, err := selectorOf(q.domain, set.Folded(q.domain, q.entries))
	if err != nil {
		return err
	}
	q.snapshot = func(b *budget.Books) [][]budget.Usage { return copyBelow(b, q.from.shard, selector) }
	if err := s.usageOfDomain(ctx, set, q, filter, resp); err != nil {
		return err
	}
	resp.Below = true
	if !q.firstPage {
		return nil
	}
	resp.KeyNames = keyNames(set, q.domain)
	for _, m := range resp.GetBudgets() { // accounts can outlive their rules
		for _, name := range slices.Sorted(maps.Keys(m.GetKeys())) {
			if !slices.Contains(resp.GetKeyNames(), name) {
				resp.KeyNames = append(resp.KeyNames, name)
			}
		}
	}
	if len(resp.GetBudgets())+len(resp.GetNextPage()) == 0 {
		return checkDomain(set, q.domain)
	}
	return nil
}

// copyBelow is like copyAccounts, but copies the accounts that match s.
func copyBelow(b *budget.Books, shard int, s budget.Selector) (shards [][]budget.Usage) {
	for seen := 0; shard < usage.Shards && seen < maxScannedAccounts; shard++ {
		keys, visited := b.Below(shard, s)
		seen += visited
		all := make([]budget.Usage, len(keys))
		for i, k := range keys {
			all[i] = b.Usage(k)
		}
		shards = append(shards, all)
	}
	return shards
}
