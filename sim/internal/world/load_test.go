package world

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/workload"
)

// nearby returns a plan with one rate-limited user, negligible latency, and no load or faults.
func nearby(limit string, regions, agents int) Plan {
	p := Plan{
		Rules: []quota.Source{
			{Name: "shop.yaml", Text: "domain: shop\ndescriptors: [{key: user, rate_limit: {" + limit + "}}]\n"},
		},
		Keys:     []Key{{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: "ann"}}}},
		Prefetch: true, Start: 6 * quota.Second, Duration: 8 * quota.Second,
	}
	for _, name := range []string{"us", "eu", "ap"}[:regions] {
		p.Regions = append(p.Regions, Region{Name: name, Weight: 1, Agents: agents})
	}
	p.Faults.Network.Delay = 50
	p.Faults.Log.Commit = 50
	return p
}

func TestACallerWaitsForEachAnswer(t *testing.T) {
	// Without standing shares the first request waits for a lease, which is 2 x 100 ms away.
	p := nearby("unit: minute, requests_per_unit: 100, quota: {standing_share: 0}", 2, 1)
	p.Faults.Network.Delay = quota.Second / 10
	p.Duration = p.Start + 4*quota.Second
	p.Load = []Load{{Region: "us", Curve: workload.Burst(1, 0, time.Millisecond), InARow: 3, Pause: quota.Second * 9 / 10}}
	var have []int64
	for _, second := range keeps(t, p, 1).Cells["us"][p.Start/quota.Second:][:4] {
		have = append(have, second.Offered.Floor())
	}
	if want := "[1 1 1 0]"; fmt.Sprint(have) != want {
		t.Errorf("requests by second: want %s, have %v", want, have)
	}
}

// The pause determines which requests a report covers, and its order relative to the lease confirmation.
func TestANewUserSpendsASmallLimitInARow(t *testing.T) {
	for _, limit := range []int{3, 5, 10, 20} {
		for _, c := range []struct{ regions, agents int }{{2, 1}, {2, 2}, {3, 1}} {
			for _, pause := range []quota.Micros{100, 500, 2000, 5000} {
				p := nearby(fmt.Sprint("unit: second, requests_per_unit: ", limit), c.regions, c.agents)
				p.Load = []Load{{Region: "us", Curve: workload.Burst(1, 0, 200*time.Millisecond), InARow: limit, Pause: pause}}
				for seed := range uint64(3) {
					if k := keeps(t, p, seed).Keys[0]; k.Admitted != quota.Whole(uint64(limit)) {
						t.Errorf("%d a second, %+v, %v apart, seed %d: %v are admitted", limit, c, pause.Duration(), seed, k.Admitted)
					}
				}
			}
		}
	}
}

// With negligible latency, tokens arrive within a few rounds, and no request waits for a timer.
func TestRequestsInARowWaitOnlyForRoundTrips(t *testing.T) {
	for _, limit := range []int{5, 10, 20} {
		for _, pause := range []quota.Micros{100, 500, 2000} {
			p := nearby(fmt.Sprint("unit: second, requests_per_unit: ", limit), 2, 1)
			p.Load = []Load{{Region: "us", Curve: workload.Burst(1, 0, time.Millisecond), InARow: limit, Pause: pause}}
			p.Duration = p.Start + quota.Micros(limit)*pause + 50*quota.Second/1000
			if have := keeps(t, p, 1).Keys[0].Admitted; have != quota.Whole(uint64(limit)) {
				t.Errorf("%d a second, %v apart: %v are admitted after waits of 50 ms in all", limit, pause.Duration(), have)
			}
		}
	}
}
