package world

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
)

// failover is a cluster of ap, eu and us with one strict rate limit for each user, and default settings.
type failover struct {
	*World
	t *testing.T
	// denials counts the denied requests by reason.
	denials map[enforce.Reason]int
}

var strictAlgorithms = []string{"token_bucket", "fixed_window", "sliding_window_counter", "sliding_window_log"}

// playFailover runs a scenario with round trips of 80 and 240 ms, and a commit latency of 80 ms.
func playFailover(t *testing.T, algorithm string, requests int, unit string, story func(*failover)) {
	const ms = quota.Second / 1000
	const document = `domain: api
descriptors: [{key: user, rate_limit: {requests_per_unit: %d, unit: %s, quota: {algorithm: %s}}}]`
	for _, roundTrip := range []quota.Micros{80 * ms, 240 * ms} {
		t.Run(fmt.Sprintf("%s %d per %s %v", algorithm, requests, unit, roundTrip.Duration()), func(t *testing.T) {
			p := Plan{Prefetch: true}
			p.Rules = []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(document, requests, unit, algorithm)}}
			for _, name := range []string{"ap", "eu", "us"} {
				p.Regions = append(p.Regions, Region{Name: name, Weight: 1, Agents: 1})
			}
			p.Faults.Network.Delay = roundTrip / 2
			p.Faults.Log.Commit = 80 * ms
			const fullHour = 490_000 * 3600 * quota.Second
			player, err := NewPlayer(p, fullHour)
			if err != nil {
				t.Fatal(err)
			}
			story(&failover{World: player.w, t: t, denials: map[enforce.Reason]int{}})
			for _, v := range player.Finish() {
				t.Errorf("%s is broken: %s", v.Promise, v.What)
			}
		})
	}
}

func (f *failover) wait(seconds float64) {
	f.loop.Run(f.loop.Now() + quota.Micros(seconds*float64(quota.Second)))
}

// ask sends n requests of one user to a region, and waits for gap seconds after each.
func (f *failover) ask(region string, n int, gap float64) {
	user := enforce.Descriptor{Entries: []rules.Entry{{Key: "user", Value: "ann"}}}
	req := enforce.Request{Domain: "api", Hits: 1, Descriptors: []enforce.Descriptor{user}}
	for range n {
		f.region(region).agents[0].decide(req, func(d enforce.Decision, ok bool) {
			if !ok {
				f.t.Error("a request has no decision")
			} else if d.Over {
				f.denials[d.Statuses[0].Reason]++
			}
		})
		f.wait(gap)
	}
}

// askForLease is ask, and leaves the region with a lease. Under a token bucket, a single request gets one at once
// only if its deadline is too short for a remote charge.
func (f *failover) askForLease(algorithm, region string, n int, gap float64) {
	if algorithm == "token_bucket" && n == 1 {
		f.plan.Deadline = 20 * millisecond
	}
	f.ask(region, n, gap)
	f.plan.Deadline = 0
}

func (f *failover) loseEU() { f.happen(Event{Kind: plan.Cut, Region: "eu"}) }

// wantDenials checks that requests were denied since the last check, and 9 of 10 for this reason.
func (f *failover) wantDenials(reason enforce.Reason) {
	f.t.Helper()
	f.wait(1)
	all := 0
	for _, n := range f.denials {
		all += n
	}
	if all == 0 || 10*f.denials[reason] < 9*all {
		f.t.Errorf("have the denials %v, want %s", f.denials, reason)
	}
	clear(f.denials)
}

func TestDenialsNameAnUnreachableRegion(t *testing.T) {
	playFailover(t, "token_bucket", 10, "second", func(f *failover) {
		f.loseEU()
		f.wait(15)
		f.ask("us", 300, 0.105)
		f.wantDenials(enforce.RegionUnreachable)
	})
	for _, algorithm := range strictAlgorithms {
		for _, pause := range []float64{8, 30} { // before and after the end of the session
			playFailover(t, algorithm, 5, "hour", func(f *failover) {
				f.ask("eu", 1, 10)
				f.loseEU()
				f.wait(pause)
				f.ask("us", 4, 1)
				f.wait(60)
				f.ask("us", 1, 1)
				f.wantDenials(enforce.RegionUnreachable)
			})
		}
	}
}

func TestASpentLimitDoesNotBlameAnUnreachableRegion(t *testing.T) {
	for _, algorithm := range strictAlgorithms {
		for _, spentIn := range []string{"eu", "us"} {
			playFailover(t, algorithm, 5, "hour", func(f *failover) {
				f.ask(spentIn, 5, 2)
				f.loseEU()
				f.wait(30)
				f.ask("us", 3, 2)
				if f.denials[enforce.RegionUnreachable] > 0 || f.denials[enforce.GlobalExhausted] == 0 {
					f.t.Errorf("have the denials %v", f.denials)
				}
			})
		}
	}
}
