package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/workload"
)

// Random runs use the same workers, with faults.
func TestNoWaitingCallerStarves(t *testing.T) {
	for name, limit := range map[string]string{
		"a slow bucket":         "unit: second, requests_per_unit: 4, quota: {burst: 40}",
		"a fast bucket":         "unit: second, requests_per_unit: 60, quota: {standing_share: 0}",
		"long waits for leases": "unit: second, requests_per_unit: 4, quota: {burst: 40, cold_start_wait: 2s}",
		"a sliding window":      "unit: second, requests_per_unit: 200, quota: {algorithm: sliding_window_log}",
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(3) {
				p := nearby(limit, 3, 1+int(seed%2))
				p.Keys = []Key{{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: draw.Partner}}}}
				p.Features = []string{draw.WaitingCallers.Name}
				p.Heal = p.Start + 5*quota.Second
				p.Duration = p.Heal + 180*quota.Second
				if r := keeps(t, p, seed); r.Counts["turns that were timed"] < 50 {
					t.Errorf("seed %d: only %d turns were timed", seed, r.Counts["turns that were timed"])
				}
			}
		})
	}
}

// Two of three regions can hold a costly call at once. They must not pass the turn back and forth.
func TestASmallSlidingWindowStarvesNoRegion(t *testing.T) {
	p := nearby("unit: minute, requests_per_unit: 5, quota: {algorithm: sliding_window_log, standing_share: 0.3}", 3, 2)
	p.Keys = []Key{{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: draw.Partner}}}}
	p.Heal = p.Start
	p.Duration = p.Heal + 1500*quota.Second
	w, err := newWorld(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	crew := workerGroup{w: w, key: w.keys[0], cheap: 1, costly: []uint32{2, 2, 2}}
	for _, r := range w.regions {
		hall := newWaitingRoom(r)
		for i, cost := range []uint32{1, 1, 2} {
			one := &worker{agent: r.agents[i/2], key: crew.key, hall: hall, cost: cost, pause: millisecond}
			one.patience = crew.patienceIn(r)
			w.loop.At(p.Start+w.between(0, 60*quota.Second), one.begin)
			w.atEnd(one.finish)
		}
	}
	if r := w.run(); len(r.Violations) > 0 {
		t.Errorf("have %v", r.Violations)
	}
}

// The first region fills the window, and would use each slot again as soon as it is free. The second has a queue,
// which shows only the cost of its first call.
func TestAQueueGetsItsShareOfASlowSlidingWindow(t *testing.T) {
	p := nearby("unit: minute, requests_per_unit: 30, quota: {algorithm: sliding_window_log, standing_share: 0}", 2, 1)
	p.Load = []Load{{Region: "us", Curve: workload.Steady(200)}}
	p.Duration = p.Start + 200*quota.Second
	w, err := newWorld(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	eu := w.regions[1]
	one := &worker{agent: eu.agents[0], key: w.keys[0], hall: newWaitingRoom(eu), cost: 2, patience: p.Duration}
	w.loop.At(p.Start+10*quota.Second, one.begin)
	r := w.run()
	if have := r.Counts["turns of waiting callers"]; have < 18 || len(r.Violations) > 0 {
		t.Errorf("have %d calls of 2, want nearly half of three windows; violations: %v", have, r.Violations)
	}
}

func TestStarvingInFixedWindowsIsAKnownFinding(t *testing.T) {
	p := nearby("unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window}", 3, 2)
	p.Faults.Network.Delay = 75 * millisecond
	p.Keys = []Key{{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: draw.Partner}}}}
	p.Features = []string{draw.WaitingCallers.Name}
	p.Heal = p.Start
	p.Duration = p.Heal + 1800*quota.Second
	if r := keeps(t, p, 1); len(r.Known) != 1 || r.Known[0].Promise != tolerance.NoOrder.Name {
		t.Errorf("have the findings %v in %d turns", r.Known, r.Counts["turns that were timed"])
	}
}
