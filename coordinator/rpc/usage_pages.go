package rpc

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// pageAccounts is the number of accounts, of any domain, from which a page reads no further shard. It holds the leader's lock meanwhile.
	pageAccounts = 4096
	// pageBytes is about the size of the largest page, and usageBytes that of an account in it without its texts.
	pageBytes, usageBytes = 2 << 20, 80
)

// bookmark is where a page begins: in a shard, after a key. Accounts are sorted by both.
type bookmark struct {
	shard int
	after quota.Key
}

func parseBookmark(page []byte) (bookmark, error) {
	switch {
	case len(page) == 0:
		return bookmark{}, nil
	case page[0] >= budget.Shards:
		return bookmark{}, malformed("page", "not the next_page of an answer")
	}
	return bookmark{int(page[0]), quota.Key(page[1:])}, nil
}

// bytes is empty after the last shard.
func (b bookmark) bytes() []byte {
	if b.shard == budget.Shards {
		return nil
	}
	return append([]byte{byte(b.shard)}, b.after...)
}

// ofDomain returns a page of the accounts of a domain.
func (u usageService) ofDomain(ctx context.Context, domain string, page []byte) (*quoratev1.ListUsageResponse, error) {
	from, err := parseBookmark(page)
	var fresh freshness
	if err == nil && len(page) == 0 {
		fresh, err = u.freshen(ctx, budget.All)
	}
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.ListUsageResponse{AsOfUs: int64(fresh.asOf)}
	var set *rules.Set
	var shards [][]budget.Usage
	err = u.node.Read(ctx, func(v View) {
		set, shards = v.Ledger.Current().Rules(), copyAccounts(v.Ledger.Books(), from.shard, inDomain(domain))
		if len(page) == 0 {
			resp.Away = fresh.away(v)
		}
	})
	if err != nil {
		return nil, err
	}
	var next bookmark
	resp.Budgets, next = fillPage(set, from, shards)
	resp.NextPage = next.bytes()
	return resp, nil
}

// inDomain returns a test for the accounts of a domain.
func inDomain(domain string) func(budget.Usage) bool {
	prefix := string(rules.Identity{Domain: domain}.Key())
	return func(u budget.Usage) bool {
		rest, ok := strings.CutPrefix(string(u.Key), prefix)
		return ok && rest != "" && (rest[0] == '|' || rest[0] == '#')
	}
}

// copyAccounts returns some of the counted accounts of a shard, and of the next shards while these are small.
func copyAccounts(b *budget.Books, shard int, wanted func(budget.Usage) bool) (shards [][]budget.Usage) {
	for seen := 0; shard < budget.Shards && seen < pageAccounts; shard++ {
		var all []budget.Usage
		for u := range b.Usages(shard) {
			if seen++; u.Counted != nil && wanted(u) {
				all = append(all, u)
			}
		}
		shards = append(shards, all)
	}
	return shards
}

// fillPage returns as many of the copied accounts as fit a page, and where the next one begins.
func fillPage(set *rules.Set, from bookmark, shards [][]budget.Usage) (page []*quoratev1.BudgetUsage, next bookmark) {
	room := pageBytes
	shards[0] = slices.DeleteFunc(shards[0], func(u budget.Usage) bool { return u.Key <= from.after })
	for i, all := range shards {
		slices.SortFunc(all, func(a, b budget.Usage) int { return cmp.Compare(a.Key, b.Key) })
		for _, u := range all {
			m := budgetUsage(ruleOf(set, u.Key), u)
			page = append(page, m)
			if room -= usageBytes + len(m.GetKey()) + len(m.GetDescriptor_()) + len(m.GetRule()) + len(m.GetLimitName()) + len(m.GetCounter()); room < 0 {
				return page, bookmark{from.shard + i, u.Key}
			}
		}
	}
	return page, bookmark{shard: from.shard + len(shards)}
}
