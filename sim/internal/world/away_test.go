package world

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/plan"
)

// newShop returns a world in which regions share a limit of each customer, after its start.
func newShop(t *testing.T, limit string, regions ...string) *World {
	t.Helper()
	p := Plan{Name: "shop", Duration: 1, Timing: quota.DefaultTiming(), Rules: shopRules(limit)}
	for _, n := range regions {
		p.Regions = append(p.Regions, Region{Name: n, Weight: 1, Agents: 1})
	}
	p.Faults.Network.Delay, p.Faults.Log.Commit = quota.Second/50, quota.Second/100
	p.Keys = []Key{{Domain: "shop", Entries: []rules.Entry{{Key: "customer", Value: "bob"}}}}
	w, err := newWorld(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	w.pass(10 * quota.Second)
	return w
}

func shopRules(limit string) []quota.Source {
	return []quota.Source{{Text: fmt.Sprintf("domain: shop\ndescriptors:\n  - key: customer\n    rate_limit: {%s}\n", limit)}}
}

func (w *World) pass(d quota.Micros) { w.loop.Run(w.loop.Now() + d) }

// A region that is away goes on with its part of the old limit, which can be more than the whole new one. The others
// share the new limit all the same.
func TestALimitIsLoweredWhileARegionIsAway(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 600", "ap", "eu", "us")
	w.happen(Event{Kind: plan.Cut, Region: "eu"})
	w.pass(20 * quota.Second)
	l := w.leaders[len(w.leaders)-1]
	l.propose([]ledger.Op{ledger.SetRules{Sources: shopRules("unit: minute, requests_per_unit: 150")}}, func([]error) { l.soon() })
	w.pass(120 * quota.Second)
	for minute := range 5 {
		before := w.audit.keys[0].admitted["us"]
		for i := range 40 { // a page with 30 requests, and then one every few seconds
			w.request(w.region("us"), 0, 1, "")
			if i >= 30 {
				w.pass(6 * quota.Second)
			}
		}
		if n := (w.audit.keys[0].admitted["us"] - before).Floor(); n != 40 {
			t.Errorf("minute %d: %d of 40 requests are admitted, and 150 are allowed", minute, n)
		}
	}
}

// A request may cost the whole limit of a fixed window: other regions give up their shares of it.
func TestARequestThatCostsAWholeWindow(t *testing.T) {
	for _, limit := range []string{"algorithm: fixed_window", "algorithm: fixed_window, standing_share: 0.4"} {
		w := newShop(t, "unit: minute, requests_per_unit: 100, quota: {"+limit+"}", "ap", "eu", "us")
		for range 5 {
			w.request(w.region("us"), 0, 100, "")
			w.pass(120 * quota.Second)
		}
		if n := w.audit.keys[0].admitted["us"].Floor(); n != 500 {
			t.Errorf("%s: %d of 500 tokens are admitted", limit, n)
		}
	}
}
