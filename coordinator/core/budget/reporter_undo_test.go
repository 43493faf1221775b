package budget

import (
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

func TestAStoppingAgentWaivesAFinalCostThatMayYetRun(t *testing.T) {
	w, eu := writeIDWorld(t)
	waived := 0
	eu.reporter.Config.Waived = func(entries int) { waived += entries }
	cost := w.check(100, user("ann"))
	cost.Purpose = usage.FinalCost
	checks := []usage.Check{cost}
	eu.reporter.Prepare(w.now, checks)
	pending := func(context.Context) ([]quota.Tokens, error) { return nil, allowance.ErrPending }
	eu.reporter.Undo(w.now, allowance.Stray{Checks: checks, Charged: pending})
	eu.reporter.GiveUp(checks)
	eu.storeDown = true
	eu.restartAgent()
	eu.storeDown = false
	w.wantBilled(500)
	if waived != 1 {
		t.Errorf("%d costs are counted as waived, want 1", waived)
	}

	eu.lines.Take(w.now, checks)
	eu.reporter.Nudge(usage.All)
	w.wantBilled(600)
}
