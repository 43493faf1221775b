package world

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

var rollouts = flag.Uint64("rollouts", 70, "how many changes TestAChangeThatNeedsRoomFinishes draws")

// Keys are busy while one change needs room in their pools. No later edit or pause in the traffic helps it along.
func TestAChangeThatNeedsRoomFinishes(t *testing.T) {
	for seed := range *rollouts {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, change := drawChange(seed)
			w, err := newWorld(p, seed)
			if err != nil {
				t.Fatal(err)
			}
			if change != nil {
				w.loop.At(changeAt, func() { w.propose(change, func() {}) })
			}
			w.loop.At(changeAt-1, func() { w.watchRollouts(w.truth.Current().Version) })
			if r := w.run(); len(r.Violations) > 0 || r.Counts["rollouts that finished in time"] != 1 {
				t.Errorf("%s: %v", p.Name, r.Violations)
			}
		})
	}
}

func TestARolloutWaitsOnlyForTheRegionsOfItsConfiguration(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 100", "eu", "us")
	earlier := w.truth.Current()
	w.propose(ledger.AddRegion{Region: "sa", Weight: 1}, func() {})
	w.pass(5 * quota.Second)
	if have := w.obstacleTo(earlier); have != "" {
		t.Errorf("the configuration from before sa joined waits for %s", have)
	}
	if have := w.obstacleTo(w.truth.Current()); have != "sa" {
		t.Errorf("the configuration that adds sa, which has no agents, waits for %q", have)
	}
}

const changeAt = 12 * quota.Second

// drawChange draws a plan and its change, which is nil if a region joins.
func drawChange(seed uint64) (p Plan, change ledger.Op) {
	r := draw.Source(seed, "change")
	rate := draw.Rate{
		Key: "partner", Algorithm: draw.OneOf(r, "token_bucket", "token_bucket", "token_bucket", "sliding_window_log"),
		Unit: "second", Requests: draw.OneOf(r, 30, 100, 100, 300), Standing: draw.OneOf(r, 0.3, 0.9, 0.9, 1),
	}
	rate.Burst = rate.Requests
	cost := draw.OneOf(r, 1, 1, 1, 5, rate.Requests/2)
	perSecond := float64(rate.Requests) * draw.OneOf(r, 0.4, 0.4, 0.9, 2) / float64(cost)
	if rate.Algorithm == "token_bucket" && r.IntN(3) == 0 {
		rate.Unit = draw.OneOf(r, "minute", "hour")
		perSecond /= 10
	}
	p = Plan{
		Rules: draw.Document{Rate: rate}.Sources(), Start: 3 * quota.Second, Duration: changeAt + 13*quota.Second,
		Deadline: draw.OneOf(r, 0, quota.Second/50),
	}
	p.Faults.Network.Delay = quota.MicrosOf(draw.OneOf[time.Duration](r, 40, 120) * time.Millisecond)
	for i := range draw.OneOf(r, 3, 6, 13, 16) {
		p.Regions = append(p.Regions, Region{Name: fmt.Sprint("r", i), Weight: 1, Agents: 1})
	}
	busy := p.Regions[:draw.OneOf(r, 1, 1, 2, len(p.Regions)-1)]
	keys := 1
	if perSecond < 10 { // a change needs room in all pools at the same moment
		keys = draw.OneOf(r, 1, 20)
	}
	for i := range keys {
		p.Keys = append(p.Keys, Key{Domain: draw.Domain, Entries: []rules.Entry{{Key: rate.Key, Value: fmt.Sprint(i)}}})
		for _, region := range busy {
			curve := workload.Steady(perSecond / float64(len(busy)))
			p.Load = append(p.Load, Load{Region: region.Name, Key: i, Cost: uint32(cost), Curve: curve})
		}
	}
	p.Name = fmt.Sprintf("%d keys, %s of %d a %s, share %v, %.1f x %d a second in %d of %d regions, ",
		keys, rate.Algorithm, rate.Requests, rate.Unit, rate.Standing, perSecond, cost, len(busy), len(p.Regions))
	switch r.IntN(4) {
	case 0, 1:
		p.Name += "a new region"
		p.Events = []Event{{At: changeAt, Kind: plan.Join, Region: p.Regions[len(p.Regions)-1].Name}}
	case 2:
		p.Name += "a new weight"
		change = ledger.AddRegion{Region: draw.OneOf(r, p.Regions...).Name, Weight: draw.OneOf[int64](r, 0, 2, 10)}
	default:
		rate.Requests = draw.OneOf(r, 5, rate.Requests/2, rate.Requests-1)
		rate.Burst = draw.OneOf(r, rate.Requests, rate.Burst, 2*rate.Burst)
		rate.Standing = draw.OneOf(r, rate.Standing, 1)
		p.Name += fmt.Sprintf("lowered to %d, burst %d, share %v", rate.Requests, rate.Burst, rate.Standing)
		change = ledger.SetRules{Sources: draw.Document{Rate: rate}.Sources()}
	}
	return p, change
}
