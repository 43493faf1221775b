package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestALowerLimitIsNotInForceIfItsRuleIsRemovedBefore(t *testing.T) {
	const window = ", unit: minute, quota: {algorithm: sliding_window_log}"
	w := newShop(t, "requests_per_unit: 40"+window, "eu", "us")
	eu := w.region("eu")
	k := w.current(w.life(w.keys[0]))
	w.request(eu, 0, 30, "")
	w.pass(quota.Second)
	lowered := w.truth.Current().Version + 1
	l := w.leaders[len(w.leaders)-1]
	l.propose([]ledger.Op{
		ledger.SetRules{Sources: shopRules("requests_per_unit: 20" + window)},
		ledger.SetRules{Sources: []quota.Source{{Text: "domain: shop\ndescriptors: [{key: other}]\n"}}},
	}, func([]error) { l.soon() })
	w.pass(5 * quota.Second)
	if eu.decidesBefore(lowered) {
		t.Fatal("eu does not have the new rules")
	}
	lower := quota.Capacity{Rate: quota.Rate{Per: 60 * quota.Second}, Burst: quota.Whole(20)}
	if (rateWorld{w}).Heard(eu.number, k, lower, lowered) {
		t.Error("eu is held to 20, although nobody has recalled its lease of 30")
	}
}

// With more than 64 slots in use, they come free in steps of 1/64 of the window, and the leader asks once a minute.
func TestARecallMayWaitForSlotsThatComeFreeLate(t *testing.T) {
	const window = ", unit: hour, quota: {algorithm: sliding_window_log}"
	w := newShop(t, "requests_per_unit: 1000"+window, "eu", "us")
	eu := w.region("eu")
	w.request(eu, 0, 64, "")
	for range 81 { // ends just after such a step has begun
		w.pass(10 * quota.Second)
		w.request(eu, 0, 1, "")
	}
	w.request(eu, 0, 100, "")
	w.pass(quota.Second)
	l := w.leaders[len(w.leaders)-1]
	lower := ledger.SetRules{Sources: shopRules("requests_per_unit: 20" + window)}
	l.propose([]ledger.Op{lower}, func([]error) { l.soon() })

	w.pass(3665 * quota.Second)
	if w.audit.keys[0].recalled == 0 {
		t.Fatal("the recall has ended within the window and a minute")
	}
	w.pass(120 * quota.Second)
	if w.audit.keys[0].recalled != 0 || len(w.audit.violations) > 0 {
		t.Errorf("the recall has taken %d s so far, with the violations %v", w.audit.keys[0].recalled, w.audit.violations)
	}
}
