package world

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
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

func (f *failover) wantNoDenials(story string) {
	f.t.Helper()
	f.wait(1)
	if len(f.denials) > 0 {
		f.t.Errorf("%s: have the denials %v", story, f.denials)
	}
}

func TestALoginSurvivesTheLossOfItsRegion(t *testing.T) {
	for _, algorithm := range strictAlgorithms {
		for _, logins := range []int{1, 2} {
			for _, times := range [][2]float64{{5, 5}, {5, 20}, {90, 20}, {400, 70}} {
				playFailover(t, algorithm, 5, "hour", func(f *failover) {
					f.ask("eu", logins, 3)
					f.wait(times[0] - 3)
					f.loseEU()
					f.wait(times[1])
					f.ask("us", 1, 0)
					f.wantNoDenials(fmt.Sprintf("%d logins, %v s before and after the loss", logins, times))
				})
			}
		}
	}
}

// wantNoHoard checks that eu holds at most its share and half of the rest. A token that is being refilled is left out.
func (f *failover) wantNoHoard(story string) {
	f.t.Helper()
	eu := f.region("eu")
	f.truth.Accounts(func(a *ledger.Account) bool {
		left, _ := f.spendable(a.Key)
		share := a.Share("eu").Burst
		if have := eu.spendable(eu.adoption(), a.Key); have >= share+max(0, left-share)/2+quota.Token {
			f.t.Errorf("%s: eu holds %v of %v tokens, and its share is %v", story, have, left, share)
		}
		return true
	})
}

func TestNoRegionHoardsAKeyAtRest(t *testing.T) {
	for _, algorithm := range strictAlgorithms {
		for _, unit := range []string{"second", "minute", "hour"} {
			if algorithm == "fixed_window" && unit == "second" {
				continue // the rules allow none below a minute
			}
			for _, page := range []int{8, 25, 50} {
				playFailover(t, algorithm, 60, unit, func(f *failover) {
					f.ask("eu", page, 0.01)
					for i := range 8 {
						f.wait(5)
						f.wantNoHoard(fmt.Sprintf("%d s after %d requests", 5*(i+1), page))
					}
				})
			}
		}
	}
}

func TestAFifthOfASlidingWindowSurvivesTheLossOfItsRegion(t *testing.T) {
	for _, c := range []struct {
		requests int
		unit     string
		gap      float64 // seconds between two requests
	}{
		{50, "second", 0.1}, {20, "minute", 15}, {100, "minute", 3},
		{300, "minute", 1}, {3000, "minute", 0.1}, {3600, "hour", 5},
	} {
		for _, before := range []float64{20, 70, 155, 700} {
			playFailover(t, "sliding_window_counter", c.requests, c.unit, func(f *failover) {
				f.ask("eu", min(int(before/c.gap), 2000), c.gap)
				f.ask("eu", 1, 1)
				f.loseEU()
				f.wait(5)
				f.ask("us", max(c.requests/4, int(30/c.gap)), c.gap)
				f.wantNoDenials(fmt.Sprintf("lost after %v s", before))
			})
		}
	}
}

func TestADrainedRegionReturnsItsTokens(t *testing.T) {
	for _, algorithm := range strictAlgorithms {
		for _, c := range []struct{ limit, before, after int }{{5, 1, 2}, {5, 2, 2}, {100, 10, 45}, {100, 40, 40}} {
			for _, home := range []string{"eu", "ap"} {
				playFailover(t, algorithm, c.limit, "hour", func(f *failover) {
					f.askForLease(algorithm, home, c.before, 0.5)
					if keys := f.leaders[0].memory.Unspent(f.truth, home); c.limit == 5 && keys["api/user"] != 1 {
						f.t.Errorf("%s holds tokens of %v, want one key", home, keys)
					}
					f.propose(ledger.DrainRegion{Region: "eu"}, func() {})
					f.wait(10)
					if keys := f.leaders[0].memory.Unspent(f.truth, "eu"); len(keys) > 0 {
						f.t.Errorf("eu still holds tokens of %v", keys)
					}
					f.loseEU()
					f.wait(20)
					f.ask("us", c.after, 1)
					f.wantNoDenials(fmt.Sprintf("%d requests in %s", c.before, home))
				})
			}
		}
	}
}

func TestStandingSharesWakeBesideADrainedRegion(t *testing.T) {
	playFailover(t, "token_bucket", 100, "hour", func(f *failover) {
		f.ask("eu", 40, 0.5)
		f.propose(ledger.DrainRegion{Region: "eu"}, func() {})
		f.wait(10)
		f.ask("us", 30, 0.5)
		f.wait(320)
		if held := f.truth.Account("api|user=ann").Holdings(); len(held) > 0 {
			f.t.Errorf("the key is idle, and has the leases %+v", held)
		}
	})
}

func TestAFifthOfASlidingWindowSurvivesTheRemovalOfItsRegion(t *testing.T) {
	for _, before := range []int{15, 90} {
		playFailover(t, "sliding_window_counter", 300, "minute", func(f *failover) {
			f.ask("eu", before, 1)
			f.loseEU()
			f.ask("us", 20, 1)
			f.propose(ledger.RemoveRegion{Region: "eu", Force: true}, func() {})
			f.ask("us", 90, 1)
			f.wantNoDenials(fmt.Sprintf("lost after %d s", before))
		})
	}
}
