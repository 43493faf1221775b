package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/ledger"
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
