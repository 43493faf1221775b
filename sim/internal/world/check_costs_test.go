package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
)

// gatewayPlan draws a run without faults, whose gateway has only some features.
func gatewayPlan(seed uint64, features ...*draw.Feature) Plan {
	switches := draw.Switches{
		draw.Calm: true, draw.Budgets: true, draw.Gateways: true,
		draw.Long: false, draw.Company: false, draw.ManyRegions: false, draw.QuietTimes: false,
		draw.QuotaModes: false, draw.ProbesFirst: false, draw.Dialect: false, draw.QuotaGroups: false,
	}
	for _, f := range features {
		switches[f] = true
	}
	p := draw.Plan(seed, switches)
	p.Load = nil
	return p
}

func TestTheRequestsOfEachGatewayReachTheDecider(t *testing.T) {
	for name, tt := range map[string]struct {
		features []*draw.Feature
		want     []string
	}{
		"quota modes":  {[]*draw.Feature{draw.QuotaModes}, []string{"CHECK, denied", "CONSUME, admitted"}},
		"probes":       {[]*draw.Feature{draw.ProbesFirst}, []string{"probe, denied", "cost under `costs: after`, denied"}},
		"the dialect":  {[]*draw.Feature{draw.Dialect}, []string{"a budget is used up without a bill"}},
		"quota groups": {[]*draw.Feature{draw.QuotaGroups}, []string{"one quota group serves, and another is used up"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := keeps(t, gatewayPlan(1, tt.features...), 1)
			for _, what := range append(tt.want, "stopped at the limit") {
				if r.Counts["gateways: "+what] == 0 {
					t.Errorf("the run has not counted %q", what)
				}
			}
		})
	}
}

// Each request costs 5.
func TestDeclaredJudgesWhatEachLimitWasCharged(t *testing.T) {
	const check, consume, plain = enforce.CheckOnly, enforce.ConsumeOnly, enforce.CheckAndConsume
	const admitted, denied = false, true
	unset, before, after := draw.PlainRoutes[0], draw.PlainRoutes[1], draw.PlainRoutes[2]
	for _, tt := range []struct {
		reason    string
		route     draw.Route
		mode      enforce.Mode
		isDenied  bool
		inDialect bool
		// held is what each limit has taken, and forfeited the part of the first that is not billed.
		held      []uint64
		forfeited uint64
		isKept    bool
	}{
		{"an admission pays", unset, plain, admitted, false, []uint64{5, 5, 5}, 0, true},
		{"it spares a meter", unset, plain, admitted, false, []uint64{5, 0, 5}, 0, false},
		{"it pays a rate limit twice", unset, plain, admitted, false, []uint64{5, 5, 10}, 0, false},
		{"it is not billed", unset, plain, admitted, false, []uint64{5, 5, 5}, 5, false},
		{"a denial is free", unset, plain, denied, false, []uint64{0, 0, 0}, 0, true},
		{"it uses up a budget", unset, plain, denied, false, []uint64{3, 0, 0}, 3, false},
		{"it does in the dialect", unset, plain, denied, true, []uint64{3, 0, 5}, 3, true},
		{"the dialect bills it", unset, plain, denied, true, []uint64{3, 0, 5}, 0, false},
		{"the dialect meters it", unset, plain, denied, true, []uint64{3, 5, 5}, 3, false},
		{"the dialect spares a rate limit", unset, plain, denied, true, []uint64{3, 0, 0}, 3, false},
		{"the dialect overrules `costs: before`", before, plain, denied, true, []uint64{0, 0, 5}, 0, false},
		{"a denied late cost is billed", after, plain, denied, false, []uint64{5, 5, 5}, 0, true},
		{"a part of it is billed", after, plain, denied, false, []uint64{3, 5, 5}, 0, false},
		{"CHECK is free", after, check, admitted, false, []uint64{0, 0, 0}, 0, true},
		{"CHECK pays", after, check, admitted, false, []uint64{5, 5, 5}, 0, false},
		{"CONSUME overrules `costs: before`", before, consume, denied, false, []uint64{5, 5, 5}, 0, true},
		{"CONSUME is free", before, consume, denied, false, []uint64{0, 0, 0}, 0, false},
		{"one group pays", draw.GroupRoute, plain, admitted, false, []uint64{0, 0, 0, 5, 5}, 0, true},
		{"a part of a group pays", draw.GroupRoute, plain, admitted, false, []uint64{5, 0, 0, 5, 5}, 0, false},
		{"no group pays", draw.GroupRoute, plain, admitted, false, []uint64{0, 0, 0, 0, 0}, 0, false},
	} {
		w := newShop(t, "unit: day, requests_per_unit: 10", "eu")
		if tt.inDialect {
			w.plan.Features = []string{draw.Dialect.Name}
		}
		call := gatewayCall{route: tt.route, customer: "ann", model: "large"}
		tr := (&budgetWorkload{w: w}).track(w.regions[0].agents[0], call.request(tt.mode, 5))
		tr.route = tt.route
		for i, tokens := range tt.held {
			tr.held[tr.keyOf(i)] = quota.Whole(tokens)
		}
		tr.forfeited[tr.keyOf(0)] = quota.Whole(tt.forfeited)
		tr.end(enforce.Decision{Over: tt.isDenied}, true)
		tr.checkPaid()
		if have := broken(w); (have == "") != tt.isKept {
			t.Errorf("%s: have %q broken", tt.reason, have)
		}
	}
}
