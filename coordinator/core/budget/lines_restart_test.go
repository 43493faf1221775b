package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestOldDataRefillsNoBudget(t *testing.T) {
	for _, block := range []string{"algorithm: fixed_window", withAllowances} {
		w, eu, _ := newLocalWorld(t, limit(100, "month", block))
		a := w.check(5, user("ann"))
		a.Fallback.LocalFirst = a.LocalFirst
		snapshot := eu.lines.Clone()
		eu.spend(100, 5, user("ann"))
		w.pass(2 * quota.Second)

		eu.cut = true
		eu.lines = snapshot
		eu.lines.Distrust()
		admitted := fleet{eu}.drainFor(quota.Second, a)
		eu.cut = false
		admitted += fleet{eu}.drainFor(3*quota.Second, a)
		if admitted > 0 {
			t.Errorf("%s: %v more are admitted", block, admitted)
		}
	}
}

func TestALocalFirstBudgetIsServedAndBilledWhileItsStoreIsUntrusted(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
	a := w.planAsk(5, "ann")
	snapshot := eu.lines.Clone()
	eu.spend(40, 5, user("ann"))
	w.pass(2 * quota.Second)

	eu.cut = true
	eu.lines = snapshot
	eu.lines.Distrust()
	inPartition := fleet{eu}.drainFor(quota.Second, a)
	eu.cut = false
	afterwards := fleet{eu}.drainFor(5*quota.Second, a)
	if used := w.books.Usage(a.Key).Used; inPartition != tokens(60) || afterwards > 0 || used != tokens(100) {
		t.Errorf("have %v in the partition, %v afterwards, and %v booked; want 60, 0, 100", inPartition, afterwards, used)
	}
}

func TestAnUntrustedStoreThatHasLostNothingKeepsItsUsage(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
	eu.spendAtOnce(40)
	eu.lines.Distrust()
	w.pass(3 * quota.Second)
	eu.wantLeft("ann", 60)
}
