package world

import (
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/bookcheck"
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

// An agent admits its whole part of 10 from memory, a settlement without an answer refunds 6, and it admits 6 more.
func TestAnUnansweredRefundFreesAPartIfTheStoreHasLeftItToMemory(t *testing.T) {
	for reason, tt := range map[string]struct {
		inStore    []quota.Tokens
		wantBroken string
	}{
		"the store has run it without a table": {[]quota.Tokens{0}, ""},
		"the store has counted it":             {[]quota.Tokens{-quota.Whole(6)}, "Part"},
		"the store has not run it":             {nil, "Part"},
	} {
		w := begun(t, nearby("unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window}", 2, 2))
		r := w.regions[0].agents[0].rounds
		admit := func(n quota.Tokens) {
			ask := askOfFirstKey(w)
			ask.Need = n
			r.part.Took(r.now(), &ask, n, bookcheck.Division{Agents: 2, Standing: quota.Whole(20)})
		}
		refund := askOfFirstKey(w)
		refund.Cost = -quota.Whole(6)
		table := usage.Table{Defaults: []usage.Allowance{{Name: refund.Class, Tokens: quota.Whole(20)}}}
		r.part.Replaced([]usage.Answer{{Shard: usage.ShardOf(refund.Key), Table: table}})

		admit(quota.Whole(10))
		charged := func(context.Context) ([]quota.Tokens, error) { return tt.inStore, nil }
		stray := allowance.Stray{Checks: []usage.Check{refund}, Charged: charged, IsMarked: true}
		if _, err := r.settler.resolve(t.Context(), stray); err != nil || broken(w) != "" {
			t.Fatalf("%s: have error %v, and %q broken", reason, err, broken(w))
		}
		admit(quota.Whole(6))
		if have := broken(w); have != tt.wantBroken {
			t.Errorf("%s: have %q broken, want %q", reason, have, tt.wantBroken)
		}
	}
}
