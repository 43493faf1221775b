package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// Without its store, an agent admits its whole part of 20, and a settlement returns 12 of them.
func TestAnEarlyRefundMayBeAdmittedOnceMore(t *testing.T) {
	p := nearby("unit: hour, requests_per_unit: 20, quota: {standing_share: 1}", 1, 1)
	p.Start = 0
	p.Features = []string{draw.EarlySettlements.Name}
	w := begun(t, p)
	us := w.region("us")
	a := us.agents[0]
	us.outage(60*quota.Second, false)
	w.request(us, 0, 20, "")
	w.pass(quota.Second)

	req := enforce.Request{Domain: "shop", Descriptors: []enforce.Descriptor{{Entries: p.Keys[0].Entries}}}
	settlement, err := enforce.Settlement(req, 20, 8)
	if err != nil || !(&rounds{a: a}).settlerWiring().RefundRates(settlement) {
		t.Fatalf("nothing is refunded: %v", err)
	}
	w.request(us, 0, 12, "")
	w.request(us, 0, 1, "")
	w.pass(quota.Second)
	if owed := a.owedFull[w.keys[0].key]; owed != quota.Whole(20) || broken(w) != "" {
		t.Fatalf("the agent owes %v, want 20; violations: %v", owed, w.audit.violations)
	}

	oneMore := enforce.Decision{Degraded: true, Statuses: []enforce.Status{{Rule: w.keys[0].rule}}}
	a.auditRates(&caller{req: req, came: w.loop.Now()}, &oneMore)
	if have := broken(w); have != "Bound" {
		t.Errorf("after one more hit, have %q broken, want Bound", have)
	}
}
