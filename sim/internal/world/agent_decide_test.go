package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// A request waits for a refill in memory. Meanwhile its bucket becomes a fixed window, and the next minute begins.
func TestARequestIsAuditedInTheWindowThatHasCountedIt(t *testing.T) {
	const window = "unit: minute, requests_per_unit: 50, quota: {algorithm: fixed_window, on_store_failure: local_full}"
	p := nearby("unit: minute, requests_per_unit: 20, quota: {cold_start_wait: 5s}", 1, 1)
	p.Start = 0
	w := begun(t, p)
	us := w.region("us")
	us.outage(60*quota.Second, false)
	w.request(us, 0, 20, "")
	waits := w.requestFor(0, 1)
	waits.Reserves = true // it makes no remote charge, and so waits for the refill
	us.agents[0].decide(waits, func(enforce.Decision, bool) {})
	w.propose(ledger.SetRules{Sources: nearby(window, 1, 1).Rules}, func() {})
	w.pass(100 * millisecond)
	w.unixZero += 60 * quota.Second
	w.pass(5 * quota.Second)

	a := us.agents[0]
	var audited quota.Tokens
	for k, tokens := range a.owedFull {
		if in := rules.WindowOf(k); !in.IsZero() && a.isIn(in) {
			audited += tokens
		}
	}
	if audited != quota.Token {
		t.Errorf("have %v at %d, want one request in the present window", a.owedFull, a.wall())
	}
}
