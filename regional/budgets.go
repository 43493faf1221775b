package regional

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/uplink"
)

// budgetStore is a Store that also keeps the lines of budgets. With any other, budgets stay on leases.
type budgetStore interface{ Budgets() budget.Store }

// newBudgets returns the agent's clerk with what its rounds need, nil if the coordinators do not count its budgets. The region and the
// enforcer are created later, and are needed only when the agent runs.
func (a *Agent) newBudgets() *uplink.Budgets {
	store, ok := a.store.(budgetStore)
	if !ok || a.cfg.Alone {
		return nil
	}
	crowded := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "quorate_budget_crowded_total",
		Help: "Requests that found no place for their key among the region's entries that are not booked, about a million. Booking does not keep up with new keys, or the region is cut off: alert on any increase.",
	})
	a.registry.MustRegister(crowded)
	wake := make(chan struct{}, 1)
	return &uplink.Budgets{
		Clerk: budget.NewClerk(budget.ClerkConfig{
			Store: countedLines{store.Budgets(), crowded}, Rand: rand.Uint64, Failed: a.storeFailed,
			Agents: func() int { return a.region.Agents() },
			Wake: func() {
				select {
				case wake <- struct{}{}:
				default:
				}
			},
		}),
		Wake: wake,
		Now:  func() quota.Micros { return quota.MicrosOf(time.Since(a.start)) },
		InForce: func() bool {
			rules := a.enforcer.InForce()
			return rules != nil && rules.Budgets
		},
	}
}

// clerkOf returns the clerk of budgets, which may be nil.
func clerkOf(b *uplink.Budgets) enforce.Budgets {
	if b == nil {
		return nil
	}
	return b.Clerk
}

// countedLines counts the requests that find a line crowded.
type countedLines struct {
	budget.Store
	crowded prometheus.Counter
}

func (c countedLines) Take(ctx context.Context, asks []budget.Ask) ([]budget.Verdict, error) {
	verdicts, err := c.Store.Take(ctx, asks)
	if slices.ContainsFunc(verdicts, func(v budget.Verdict) bool { return v.Crowded }) {
		c.crowded.Inc()
	}
	return verdicts, err
}
