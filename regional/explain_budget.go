package regional

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// BudgetExplained is a limit that the coordinators count, as this region knows it.
type BudgetExplained struct {
	// Used and Left are about all regions together. Left is what X-RateLimit-Remaining says while the region is connected.
	Used string `json:"used"`
	Left string `json:"left"`
	// Allowance is what the region may spend beyond what is booked, and Room what it has not spent of that.
	Allowance string `json:"allowance"`
	Room      string `json:"room"`
	// WindowEndUS is the Unix time at which a fixed window ends.
	WindowEndUS int64 `json:"window_end_us,omitempty"`
}

// isBudget reports whether the coordinators count a limit for this agent.
func (a *Agent) isBudget(ad *lease.Adoption, l *rules.Limit) bool {
	return a.clerk != nil && ad.Budgets && l.IsBudget()
}

// explainBudget is explainLimit for a budget. Its allowance takes the place of a lease.
func (a *Agent) explainBudget(ctx context.Context, ad *lease.Adoption, l *rules.Limit, key quota.Key) LimitExplanation {
	x := describeLimit(l, key, l.StandingShare(a.cfg.Region, ad.Shares))
	v, ok := a.enforcer.LookAtBudget(ctx, time.Since(a.start), l, key)
	if !ok {
		return x
	}
	left := max(0, v.Terms.Total(l.Burst)-v.Used)
	x.Budget = &BudgetExplained{
		Used: max(0, v.Used).String(), Left: left.String(), Allowance: v.Allowance.String(), Room: v.Room.String(),
	}
	if l.InFixedWindows() {
		x.Budget.WindowEndUS = int64(l.WindowAt(wall()).End)
	}
	level := v.Spendable(l.Burst)
	x.Now = &BalanceExplained{
		Holding: bucket.OnLease.String(), Level: level.String(), Force: "allowance " + v.Allowance.String(),
		AdmitsOne: level >= max(quota.Token-l.MaxDebt, 1),
	}
	if v.LocalFirst {
		x.Now.Force += ", or all that is left"
	}
	return x
}
