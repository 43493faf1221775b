package enforce

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// LookAtBudget returns what the region knows of a budget, and charges nothing. It needs Config.Budgets. ok is false if the store
// is away.
func (e *Enforcer) LookAtBudget(ctx context.Context, now time.Duration, l *rules.Limit, k quota.Key) (v budget.Verdict, ok bool) {
	ask := (&account{limit: l}).ask(&bucket.Ask{Key: k}, 0)
	all, ok := e.cfg.Budgets.Take(ctx, quota.MicrosOf(now), []budget.Ask{ask})
	if !ok {
		return v, false
	}
	return all[0].Verdict, true
}

// noteDenied reports an item that has denied its request, if it is a budget. A denied look counts as one hit.
func (e *Enforcer) noteDenied(it *item) {
	if it.account != nil && e.cfg.Denied != nil {
		e.cfg.Denied(it.ask.Key, max(it.ask.Cost, it.limit.Cost(quota.Token)))
	}
}
