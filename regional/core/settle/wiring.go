package settle

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/enforce"
)

// AgentConfig returns the part of a Config that connects a settler to its agent's enforcer and reporter, so that real
// and simulated agents are wired alike. now reads the enforcer's clock. reporter is nil if the agent has no budgets.
func AgentConfig(agent string, e *decider.Enforcer, reporter *allowance.Reporter, now func() time.Duration) Config {
	cfg := Config{
		Agent: agent,
		Plan: func(req enforce.Request, partitions int) (Plan, error) {
			return e.PlanSettlement(now(), req, partitions)
		},
		Incarnation: func() string {
			if adopted := e.Adoption(); adopted != nil {
				return adopted.Incarnation
			}
			return ""
		},
		StoreIsDown: e.StoreIsDown,
		RefundRates: func(req enforce.Request) bool { return e.RefundRates(now(), req) },
		MayAdopt:    func() bool { return e.Adoption() != nil },
		Conceal:     e.Conceal,
	}
	if reporter == nil {
		return cfg
	}
	// The rest concerns budgets. A settlement that Redis cannot take is handed over to the coordinators.
	cfg.Resolve = func(ctx context.Context, s allowance.Stray) (bool, error) {
		return reporter.ResolveMarked(ctx, quota.MicrosOf(now()), s)
	}
	cfg.Release = reporter.ReleaseMarked
	cfg.CreditRefund = reporter.CreditRefund
	// One handover at a time: the next waits until the coordinators have acknowledged the last.
	cfg.MayHandOver = func() bool { return e.InForce() != nil && reporter.Unacknowledged() == 0 }
	cfg.MayCopy = func() bool { return e.InForce() != nil }
	cfg.HandOver = reporter.Defer
	cfg.Finished = reporter.Finished
	return cfg
}
