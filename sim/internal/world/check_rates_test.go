package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/sim/internal/plan"
)

func TestAChargeTakesOnlyTheFreeSlotsOfAWindowFromTheLimit(t *testing.T) {
	c := bucket.Charge{Tokens: quota.Whole(3), Standing: bucket.Standing{Sliding: true}}
	if have := tokensConsumed(c, quota.Token, -2*quota.Token); have != quota.Token {
		t.Errorf("have %v, want the one slot that was free", have)
	}
}

// The newer rules count only in memory, so the first take that the store answers is one of the adopted rules.
func TestATakeAfterAnOutageIsJudgedByTheAdoptedRules(t *testing.T) {
	const window = "unit: hour, requests_per_unit: 2, quota: {algorithm: fixed_window, on_disconnect: allow}"
	w := newShop(t, window, "eu", "us")
	us := w.region("us")
	w.drain("eu", 1)
	w.happen(Event{Kind: plan.Outage, Region: "us"})
	w.pass(15 * quota.Second)
	w.propose(ledger.SetRules{Sources: shopRules("unit: hour, requests_per_unit: 2")}, func() {})
	w.pass(5 * quota.Second)
	enforcer := us.agents[0].enforcer
	if enforcer.InForce() == enforcer.Adoption() {
		t.Fatal("the agent has no newer rules")
	}
	w.happen(Event{Kind: plan.Back, Region: "us"})
	if d := us.answer(w.requestFor(0, 1)); d.Over || d.Degraded || broken(w) != "" {
		t.Errorf("have %+v and %v, want the store to fail open", d, w.audit.violations)
	}
}
