package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/plan"
)

func TestARegionIsNotRemovedWhileItsRedisIsDown(t *testing.T) {
	const limit = "unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, on_store_failure: allow}"
	w := newShop(t, limit, "eu", "us")
	w.request(w.region("us"), 0, 1, "")
	w.propose(ledger.DrainRegion{Region: "eu"}, func() {})
	w.pass(30 * quota.Second)
	w.happen(Event{Kind: plan.Outage, Region: "eu"})
	w.request(w.region("eu"), 0, 1, "")
	removal := ledger.RemoveRegion{Region: "eu"}
	for range 10 {
		w.pass(7 * quota.Second)
		if !w.refusesRemoval(removal) {
			t.Fatalf("at %v, the region can be removed with usage in an agent's memory", w.loop.Now().Duration())
		}
	}
	w.region("eu").back()
	w.pass(20 * quota.Second)
	if used := w.truth.Books().Usage(w.keys[0].account).Used; w.refusesRemoval(removal) || used != quota.Whole(2) {
		t.Errorf("after the outage: refused %t, with %v booked; want a removal, and 2", w.refusesRemoval(removal), used)
	}
}
