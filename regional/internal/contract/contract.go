// Package contract defines everything that an agent needs from its region's store in order to decide and bill as
// documented. The built-in stores assert Store and BudgetStore at compile time, so tests on the in-memory store run the
// same code as production does on Redis.
//
// The exported regional.Store is only the Core of this contract, because a released interface cannot grow. Adapt finds
// out what else a custom store implements. To add a capability, add it to Store and to Adapt.
//
// The contract omits what only makes sense for a remote server: cheaper polling, backpressure, diagnostics, and the
// check that no other cluster owns the server.
package contract

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/agentloop"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/blocklist"
	"github.com/quorate/quorate/regional/internal/once"
)

// Store is a complete regional store. It is safe for concurrent use, and each call returns by its context's deadline.
type Store interface {
	Core
	Budgets
	AtomicBudgets
	CarryOver
	Claims
	once.Marks
	blocklist.Store
	enforce.TallyStore
	agentloop.RosterStore
}

// BudgetStore is what the method Budgets of a complete store returns.
type BudgetStore interface {
	budget.TicketStore
	budget.SweepStore
}

// Core holds the buckets of rate limits, the leases and the rules. Every store implements it.
type Core interface {
	enforce.Store
	agentloop.Store
	agentloop.RegionStore
}

// Budgets holds the region's allowances, and the usage that it has not reported yet.
type Budgets interface {
	Budgets() budget.Store
}

// AtomicBudgets marks a store whose Take also decides enforce.Take.Budgets, in the same atomic step as the rate limits.
type AtomicBudgets interface {
	TakesBudgets()
}

// CarryOver moves customers' usage from buckets to budgets, when a cluster is upgraded to a version with budgets.
type CarryOver interface {
	// ExpectBudgets records that the buckets hold such usage, if config is still the adopted configuration.
	ExpectBudgets(ctx context.Context, config uint64) error
	// CarryOver moves the usage of the keys for which budgetOf returns an entry. Call it until it is done.
	CarryOver(
		ctx context.Context, incarnation string, budgetOf func(quota.Key) (budget.Entry, bucket.Standing),
	) (done bool, err error)
}

// Claims holds the advisory locks that order the requests waiting at different agents: see waitqueue.Caller.
type Claims interface {
	// Claim tries to lock name for holder, whose request has waited for age. If another holder has waited at least as
	// long, it returns the time until that lock expires. Otherwise it returns 0, and holder has the lock for life. A life
	// of 0 releases it.
	Claim(ctx context.Context, name, holder string, age, life time.Duration) (left time.Duration, err error)
}
