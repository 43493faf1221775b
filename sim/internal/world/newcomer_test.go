package world

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/workload"
)

// An override has no standing shares, so the first region gets nearly all of it. A second region is served at once, however
// small a part of the limit it needs.
func TestASmallDemandIsServedBesideALargeLease(t *testing.T) {
	for _, perSecond := range []uint32{1000, 20_000, 100_000, 100_000_000} {
		override, err := rules.ParseOverride(fmt.Sprint(perSecond, "/second"))
		if err != nil {
			t.Fatal(err)
		}
		for name, first := range map[string]Load{
			"one request":     {Region: "us", Curve: workload.Burst(1, 0, time.Millisecond)},
			"half the limit":  {Region: "us", Curve: workload.Steady(100), Cost: perSecond / 200},
			"twice the limit": {Region: "us", Curve: workload.Steady(400), Cost: perSecond / 200},
		} {
			t.Run(fmt.Sprint(perSecond, " a second, ", name), func(t *testing.T) {
				const requests = 50
				p := nearby("unit: second, requests_per_unit: 10", 2, 1)
				p.Keys[0].Override = override
				p.Load = []Load{first, {Region: "eu", Curve: workload.Burst(1, time.Second, time.Millisecond), InARow: requests, Pause: quota.Second / 10}}
				p.Duration = p.Start + 8*quota.Second
				if have := keeps(t, p, 1).Keys[0].Regions["eu"]; have != requests*quota.Token {
					t.Errorf("the second region admits %v of %d", have, requests)
				}
			})
		}
	}
}
