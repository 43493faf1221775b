package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/plan"
)

// The region's share is 90 per second. Its agents are killed one after the other during a store outage.
func TestAgentsThatStartWithoutTheirStoreStayWithinTheShare(t *testing.T) {
	p := newShop(t, "unit: second, requests_per_unit: 200", "eu", "us").plan
	p.Regions[0].Agents = 2
	w, err := newWorld(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	w.pass(10 * quota.Second)
	eu := w.region("eu")
	eu.outage(600*quota.Second, false)
	w.pass(20 * quota.Second)
	fromParts := func() int64 {
		paidElsewhere := w.counts["remote charges: paid"] + w.counts["remote charges: credit"]
		return w.audit.keys[0].admitted["eu"].Floor() - int64(paidElsewhere)
	}
	flood := func(seconds int) int64 {
		before := fromParts()
		for range 200 * seconds {
			w.request(eu, 0, 1, "")
			w.pass(quota.Second / 200)
		}
		return fromParts() - before
	}
	for i, a := range eu.agents {
		a.kill()
		if have := flood(20); have > 90+20*90 {
			t.Errorf("while agent %d starts again, %d are admitted in 20 seconds", i, have)
		}
	}
	// Each divides by 2 or by 3, because a killed agent counts for some seconds.
	if have := flood(10); have < 550 || have > 90+10*90 {
		t.Errorf("two new agents admit %d in 10 seconds", have)
	}
	if len(w.audit.violations) > 0 {
		t.Errorf("have %v", w.audit.violations)
	}
}

// An agent starts in a partitioned region, so no leader counts it. The store fails some time later.
func TestAgentsCountEachOtherInTheirStore(t *testing.T) {
	const limit = "unit: second, requests_per_unit: 20, quota: {enforcement: per_region, on_store_failure: local}"
	for _, losesData := range []bool{false, true} {
		for _, later := range []quota.Micros{millisecond, 300 * millisecond, 1500 * millisecond, 15 * quota.Second} {
			w := begun(t, nearby(limit, 1, 2))
			us := w.region("us")
			w.happen(Event{Kind: plan.Cut, Region: "us"})
			w.pass(70 * quota.Second) // until its shares are awake
			newcomer := us.agents[1]
			newcomer.kill()
			w.pass(newcomer.began - w.loop.Now())
			if losesData {
				us.reset(true)
			}
			w.pass(later)
			us.outage(200*quota.Second, false)
			w.pass(70 * quota.Second)
			for range 500 {
				w.request(us, 0, 1, "")
				w.pass(20 * millisecond)
			}
			least := int64(50) // the part of the agent that has stayed
			if later > 10*quota.Second {
				least = 190
			}
			if have := w.audit.keys[0].admitted["us"].Floor(); broken(w) != "" || have < least || have > 220 {
				t.Errorf("after %v, data lost %t: %d are admitted; %v", later.Duration(), losesData, have, w.audit.violations)
			}
		}
	}
}
