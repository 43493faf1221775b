package world

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/plan"
)

// The rule allows 100 an hour. A temporary limit lasts for 15 seconds, and the customer's region is partitioned from
// the fifth. The customer sends 300 requests ten seconds after the end.
func TestATemporaryLimitEndsInAPartition(t *testing.T) {
	const localFirst, perRegion = "enforcement: local_first", "enforcement: per_region"
	const window, log = "algorithm: fixed_window", "algorithm: sliding_window_log"
	for _, c := range []struct {
		reason, quota string
		// custom is 0 for none. before is what the customer spends under the temporary limit.
		custom, temporary, before, want int64
	}{
		{"a pause ends", localFirst, 0, 0, 0, 100},
		{"a raise ends", localFirst, 0, 1000, 0, 100},
		{"a custom rate returns after a pause", localFirst, 200, 0, 0, 200},
		{"a custom rate returns after a raise", localFirst, 50, 1000, 0, 50},
		{"a lowered window", perRegion + ", " + window, 0, 10, 10, 90},
		{"a raised window", perRegion + ", " + window, 0, 1000, 30, 70},
		{"a paused sliding window", perRegion + ", " + log, 0, 0, 0, 100},
		{"a strict pause needs the leader", "", 0, 0, 0, 0},
		{"a strict raise falls to the share", "", 0, 10_000, 200, 45},
		{"a held lease ends", "on_disconnect: hold", 0, 10_000, 200, 45},
		{"the lease of a window ends", window, 0, 10_000, 200, 0},
	} {
		t.Run(c.reason, func(t *testing.T) {
			w := newShop(t, "unit: hour, requests_per_unit: 100, quota: {"+c.quota+"}", "eu", "us")
			send := func(n int64) (admitted int64) {
				was := w.audit.keys[0].admitted["eu"]
				for range n {
					w.request(w.region("eu"), 0, 1, "")
					w.pass(quota.Second / 100)
				}
				w.pass(quota.Second)
				return (w.audit.keys[0].admitted["eu"] - was).Floor()
			}
			if c.custom > 0 {
				w.setLimit(w.keys[0], ledger.NoEnd, c.custom, false)
			}
			end := w.wall()/quota.Second + 15
			w.setLimit(w.keys[0], int64(end), c.temporary, false)
			w.pass(2 * quota.Second)
			send(c.before)
			w.happen(Event{Kind: plan.Cut, Region: "eu"})
			w.pass((end+10)*quota.Second - w.wall())
			if have := send(300); have > c.want || have < c.want && c.temporary < 10_000 {
				t.Errorf("have %d requests admitted, want %d", have, c.want)
			}
			if len(w.audit.violations) > 0 {
				t.Error(w.audit.violations[0])
			}
		})
	}
}

// The region's store is down when a pause ends. The custom rate that follows was set during the pause, so that no
// configuration has had it in effect.
func TestAFallbackBucketFollowsTheEndOfATemporaryLimit(t *testing.T) {
	w := newShop(t, "unit: hour, requests_per_unit: 100, quota: {enforcement: per_region}", "eu", "us")
	end := w.wall()/quota.Second + 10
	w.setLimit(w.keys[0], int64(end), 0, false)
	w.pass(quota.Second)
	w.setLimit(w.keys[0], ledger.NoEnd, 200, false)
	w.pass(2 * quota.Second)
	w.happen(Event{Kind: plan.Outage, Region: "eu"})
	w.pass((end+1)*quota.Second - w.wall())
	for range 300 {
		w.request(w.region("eu"), 0, 1, "")
		w.pass(quota.Second / 100)
	}
	w.pass(quota.Second)
	if have := w.audit.keys[0].admitted["eu"].Floor(); have != 200 {
		t.Errorf("have %d requests admitted, want 200", have)
	}
	if len(w.audit.violations) > 0 {
		t.Error(w.audit.violations[0])
	}
}

// A raise keeps the standing share of 1,620 when its rule is halved, and falls to 810 at its end. The customer spends
// 800 before that and 1 after it, so the smaller share is soon full. Then the raise is extended.
func TestAnExtendedRaiseReturnsNoSpentTokens(t *testing.T) {
	for _, algorithm := range []string{"token_bucket", "fixed_window", "sliding_window_log"} {
		t.Run(algorithm, func(t *testing.T) {
			const raised = 4000
			const limit = "unit: hour, requests_per_unit: %d, quota: {standing_share: 0.9, algorithm: %s}"
			w := newShop(t, fmt.Sprintf(limit, 3600, algorithm), "eu", "us")
			began := w.wall()
			end := began/quota.Second + 30
			w.setLimit(w.keys[0], int64(end), raised, false)
			w.pass(2 * quota.Second)
			w.propose(ledger.SetRules{Sources: shopRules(fmt.Sprintf(limit, 1800, algorithm))}, func() {})
			w.pass(2 * quota.Second)

			w.happen(Event{Kind: plan.Cut, Region: "eu"})
			w.request(w.region("eu"), 0, 800, "")
			w.pass((end+1)*quota.Second - w.wall())
			w.request(w.region("eu"), 0, 1, "")
			w.pass(10 * quota.Second)
			w.setLimit(w.keys[0], int64(end+3600), raised, false)
			w.happen(Event{Kind: plan.Mend, Region: "eu"})
			w.pass(20 * quota.Second)

			for range 50 {
				w.request(w.region("eu"), 0, 50, "")
				w.request(w.region("us"), 0, 50, "")
				w.pass(quota.Second / 10)
			}
			w.pass(quota.Second)
			admitted := w.audit.keys[0].admitted
			refilled := int64(raised * (w.wall() - began) / (3600 * quota.Second))
			if have := (admitted["eu"] + admitted["us"]).Floor(); have > raised+refilled {
				t.Errorf("have %d admitted, want at most %d", have, raised+refilled)
			}
			if len(w.audit.violations) > 0 {
				t.Error(w.audit.violations[0])
			}
		})
	}
}

// A raise keeps the standing share of 1,800 when its rule falls to a tenth, and has 180 after its end. The customer
// uses the larger share. After the end, the region's store loses its data, and is charged what the agent has admitted
// meanwhile. Then the raise is extended.
func TestAnExtendedRaiseFreesNoSlotsOfALostStore(t *testing.T) {
	const raised, duringOutage = 4000, 5
	const limit = "unit: hour, requests_per_unit: %d, " +
		"quota: {standing_share: 1, algorithm: sliding_window_log, on_store_failure: local_full}"
	w := newShop(t, fmt.Sprintf(limit, 3600), "eu", "us")
	end := w.wall()/quota.Second + 30
	w.setLimit(w.keys[0], int64(end), raised, false)
	w.pass(2 * quota.Second)
	w.propose(ledger.SetRules{Sources: shopRules(fmt.Sprintf(limit, 360))}, func() {})
	w.pass(2 * quota.Second)

	w.happen(Event{Kind: plan.Cut, Region: "eu"})
	w.request(w.region("eu"), 0, 1700, "")
	w.pass((end+1)*quota.Second - w.wall())
	w.happen(Event{Kind: plan.Outage, Region: "eu"})
	w.request(w.region("eu"), 0, duringOutage, "")
	w.pass(5 * quota.Second)
	w.happen(Event{Kind: plan.Reset, Region: "eu"})
	w.happen(Event{Kind: plan.Back, Region: "eu"})
	w.pass(10 * quota.Second)
	w.setLimit(w.keys[0], int64(end+3600), raised, false)
	w.happen(Event{Kind: plan.Mend, Region: "eu"})
	w.pass(20 * quota.Second)

	for range 50 {
		w.request(w.region("eu"), 0, 50, "")
		w.request(w.region("us"), 0, 50, "")
		w.pass(quota.Second / 10)
	}
	w.pass(quota.Second)
	admitted := w.audit.keys[0].admitted
	if have := (admitted["eu"] + admitted["us"]).Floor(); have > raised+duringOutage {
		t.Errorf("have %d admitted, want at most %d", have, raised+duringOutage)
	}
	if len(w.audit.violations) > 0 {
		t.Error(w.audit.violations[0])
	}
}
