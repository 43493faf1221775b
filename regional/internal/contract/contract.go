// Package contract defines everything that an agent needs from its region's store. regional.Store is this contract. It
// has a package of its own so that the built-in stores, which package regional imports, can assert it.
//
// No part is optional, and none is found by type assertion, so a wrapper that embeds the interface loses nothing.
package contract

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/agentloop"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/blocklist"
	"github.com/quorate/quorate/regional/internal/shed"
)

// Store is a complete regional store. It is safe for concurrent use, and each call returns by its context's deadline.
type Store interface {
	enforce.DeniedCosts
	enforce.Store
	agentloop.Store
	agentloop.RegionStore
	agentloop.Rewriter
	enforce.Marks
	blocklist.Store
	CarryOver
	Claims
	Server

	// Budgets returns the region's allowances, and the usage that it has not reported yet.
	Budgets() usage.Store
	// Read returns the record of a key as it is stored.
	Read(ctx context.Context, key quota.Key) (bucket.Record, bool, error)
	// Close is called once, when the agent has stopped.
	Close() error
}

// Server is the load, the health and the upkeep of the servers behind a store.
type Server interface {
	// Room is shed.Config.Headroom, and Shards is shed.Config.Shards.
	Room(batch int) (takes int, stalled time.Duration)
	Shards() shed.Shards
	// Problem returns why the server has refused the last call that failed, nil if it has not.
	Problem() error
	// Eviction returns the policy by which a server may evict keys, "" if none is known.
	Eviction() string
	// Heard says that the leader of the agent's cluster has sent a message. When it returns, the store refuses all
	// calls unless that cluster may use it.
	Heard(context.Context, *quota.SyncResponse)
	// Report returns the store's status for a sync.
	Report() quota.StoreReport
	// DeleteLeftovers deletes the hints of former customers. It is called every few seconds.
	DeleteLeftovers(ctx context.Context) error
}

// CarryOver moves customers' usage from buckets to budgets, when a cluster is upgraded to a version with budgets.
type CarryOver interface {
	// ExpectBudgets records that the buckets hold such usage, if config is still the adopted configuration.
	ExpectBudgets(ctx context.Context, config uint64) error
	// CarryOverLacks returns advice on how to grant a permission that CarryOver needs, or "" if none is missing.
	CarryOverLacks(ctx context.Context) (advice string, err error)
	// CarryOver moves the usage of the keys for which budgetOf returns an entry. Call it until it is done.
	CarryOver(
		ctx context.Context, incarnation string, budgetOf func(quota.Key) (usage.Entry, bucket.Standing),
	) (done bool, err error)
}

// Claims holds the advisory locks that order the requests waiting at different agents: see waitqueue.Caller.
type Claims interface {
	// Claim tries to lock name for holder, whose request has waited for age. If another holder has waited at least as
	// long, it returns the time until that lock expires. Otherwise it returns 0, and holder has the lock for life. A life
	// of 0 releases it.
	Claim(ctx context.Context, name, holder string, age, life time.Duration) (left time.Duration, err error)
}
