package fasttime

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// Each address of the crowd exceeds its share, which costs some ten operations. With a commit of 240 ms the leader
// makes 17,000 a second.
func TestACrowdDoesNotStarveTheCustomersOfAnotherRule(t *testing.T) {
	t.Parallel()
	const doc = `
domain: api
descriptors:
  - {key: address, rate_limit: {unit: minute, requests_per_unit: 10, quota: {cold_start_wait: 0s}}}
  - {key: customer, rate_limit: {unit: second, requests_per_unit: 100}}
`
	g := ledFromUS
	g.followers = [2]time.Duration{240 * ms, 240 * ms}
	runFar(t, g, doc, func(w *world) {
		c := &callers{w: w, patience: time.Second}
		for tick := range 80 {
			w.crowd("us", tick, 500)
			if tick == 40 {
				c.sendEvery(time.Second/80, 640, "us", descriptor("customer", "ann"))
				c.sendEvery(time.Second/80, 640, "eu", descriptor("customer", "bob"))
			}
			time.Sleep(100 * ms)
		}
		c.wantDeniedBelow(1, "customers at 80 % of their limit")
		if have := w.status().GetCrowdedRules(); !slices.Equal(have, []string{"api/address"}) {
			t.Errorf("the leader says that %v are crowded, want the rule of the addresses", have)
		}
	})
}

// crowd lets so many new addresses ask for four tokens each.
func (w *world) crowd(region string, wave, addresses int) {
	for i := range addresses {
		address := descriptor("address", fmt.Sprint(wave, ".", i))
		req := enforce.Request{Domain: "api", Hits: 4, Descriptors: []enforce.Descriptor{address}}
		if _, err := w.regions[region].agents[0].Decide(context.Background(), req); err != nil {
			w.t.Fatal(err)
		}
	}
}
