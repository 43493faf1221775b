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
	cost := w.ask(100, user("ann"))
	cost.Settles = true
	cost.Reserved = true
	cost.Final = true
	asks := []usage.Ask{cost}
	eu.reporter.Prepare(w.now, asks)
	pending := func(context.Context) ([]quota.Tokens, error) { return nil, allowance.ErrPending }
	eu.reporter.Undo(w.now, allowance.Stray{Asks: asks, Charged: pending})
	eu.reporter.GiveUp(asks)
	eu.storeDown = true
	eu.restartAgent()
	eu.storeDown = false
	w.wantBilled(500)
	if waived != 1 {
		t.Errorf("%d costs are counted as waived, want 1", waived)
	}

	eu.lines.Take(w.now, asks)
	eu.reporter.Nudge(usage.All)
	w.wantBilled(600)
}
