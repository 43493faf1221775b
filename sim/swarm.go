package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/fault"
	"github.com/quorate/quorate/sim/workload"
)

// Swarm draws a plan from a seed: a small limit, few regions, short storms after quiet times, and a
// random set of faults. A token too many shows only if every bucket has had time to fill and all
// regions then take what they can at once. Half of the runs heal after a minute.
func Swarm(seed uint64) Plan {
	return withWakeAfter(withRefunds(withColdStarts(withOverrides(withLoweredLimits(swarm(seed), seed), seed), seed), seed), seed)
}

// swarm is Swarm without lowered limits, overrides, deadlines, refunds and settlements.
func swarm(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0xda942042e4dd58b5))
	pick := func(values ...int) int { return values[r.IntN(len(values))] }
	p := Plan{
		Name: "swarm", Faults: fault.Draw(r),
		Duration: 60 * quota.Second,
	}
	if r.IntN(8) == 0 {
		// Some worlds break the assumption that clocks run. The promise Worst is for them.
		p.Faults.Outages, p.Faults.Frozen = 10*quota.Second, 0.5
	}
	p.Faults.Limits = temporaryLimits(seed)
	rate := pick(1, 4, 20)
	names := []string{"ap", "eu", "us", "sa"}[:2+r.IntN(3)]
	agents := 1 + r.IntN(2)
	onStoreFailure := "deny"
	if agents == 1 && p.Faults.Kills == 0 {
		// Without its store, an agent admits its part of the standing share. That is too much if
		// other agents still reach the store, or if the agent dies before it has charged the store.
		onStoreFailure = []string{"deny", "local"}[r.IntN(2)]
	}
	for _, n := range names {
		p.Regions = append(p.Regions, Region{Name: n, Weight: int64(1 + r.IntN(3)), Agents: agents})
	}
	limit := slidingLimit(seed, rate)
	p.Prefetch = prefetches(seed)
	storming, most := 50.0, []int{1, 3, 15}
	if p.Prefetch {
		limit, storming, most = busyLimit(seed), 300, []int{1, 1, 2}
	}
	p.Rules = document(limit, largeShares(seed), onStoreFailure)
	for range 3 {
		p.Edited = append(p.Edited, document(limit, float64(r.IntN(9))/10, onStoreFailure))
	}
	for _, user := range []string{"ann", "bob"} {
		p.Keys = append(p.Keys, Key{Domain: "api", Entries: []rules.Entry{{Key: "user", Value: user}}})
	}
	// The storms are the same everywhere. In a third of the worlds some regions have no requests
	// for some keys, so that their shares sleep. A random source of its own selects them, so that
	// other worlds do not change.
	idle := rand.New(rand.NewPCG(seed, 0x10a2))
	some := idle.IntN(3) == 0
	asks := func() bool { return !some || idle.IntN(2) == 0 }
	quiet := time.Duration(pick(1, 5, 15)) * time.Second
	storm := time.Duration(pick(1, 4)) * time.Second / 2
	for _, n := range names {
		for k := range p.Keys {
			load := Load{
				Region: n, Key: k, Cost: 1, MostCost: uint32(pick(most...)),
				Curve: workload.Curve{
					Points: []workload.Point{{PerSecond: 2}, {At: quiet, PerSecond: 2}, {At: quiet, PerSecond: storming}, {At: quiet + storm, PerSecond: storming}},
					Period: quiet + storm,
				},
			}
			if asks() {
				p.Load = append(p.Load, load)
			}
		}
	}
	if r.IntN(2) == 0 {
		p.Heal, p.Duration = 60*quota.Second, 120*quota.Second
		for _, n := range names {
			for k := range p.Keys {
				if final := limit.rate * r.Float64() * 2; asks() {
					p.Final = append(p.Final, Load{Region: n, Key: k, Cost: 1, Curve: workload.Steady(final)})
				}
			}
		}
	}
	return withFixedWindows(p, seed, 6, windowed("minute"))
}

// alone draws a world that begins with one region and the default standing share. Another region joins after a while.
func alone(seed uint64) Plan {
	p := Swarm(seed)
	p.Regions = p.Regions[:2]
	elsewhere := func(l Load) bool { return l.Region != p.Regions[0].Name && l.Region != p.Regions[1].Name }
	p.Load, p.Final = slices.DeleteFunc(p.Load, elsewhere), slices.DeleteFunc(p.Final, elsewhere)
	p.Rules[0].Text = standingShare.ReplaceAllString(p.Rules[0].Text, "")
	p.Events = append(p.Events, Event{At: quota.Micros(10+seed%41) * quota.Second, Kind: Join, Region: p.Regions[1].Name})
	return p
}

// largeShares draws how much of the limit is in standing shares, with a random source of its own,
// so that other worlds do not change.
func largeShares(seed uint64) float64 {
	return []float64{0.3, 0.9}[rand.New(rand.NewPCG(seed, 0x5ea5)).IntN(2)]
}

// withWakeAfter lets shares wake after less than a minute in most worlds. Partitions last only up
// to 25 s, and a share can be used twice only if it wakes.
func withWakeAfter(p Plan, seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0xa3a6))
	p.Timing = quota.DefaultTiming()
	p.Timing.WakeAfter = []time.Duration{22 * time.Second, 22 * time.Second, 35 * time.Second, time.Minute}[r.IntN(4)]
	return p
}

// swarmLimit is the limit of a random world. It never changes.
type swarmLimit struct {
	rate  float64 // a second, in the long run
	rules string  // its lines in the rule
	quota string  // its keys in the quota block
}

// slidingLimit draws a bucket, or in every fourth world a sliding window: as short as a storm or
// longer than a session. It has a random source of its own, so that other worlds do not change.
func slidingLimit(seed uint64, rate int) swarmLimit {
	r := rand.New(rand.NewPCG(seed, 0x51d1))
	if r.IntN(4) > 0 {
		return swarmLimit{float64(rate), fmt.Sprintf("requests_per_unit: %d", rate), "burst: 40"}
	}
	seconds := []int{1, 4, 15}[r.IntN(3)]
	limit := []int{40, 40, 200}[r.IntN(3)] // from 64 slots in use, the log rounds times up
	return swarmLimit{
		float64(limit) / float64(seconds), fmt.Sprintf("requests_per_unit: %d\n      unit_multiplier: %d", limit, seconds), "algorithm: sliding_window_log",
	}
}

// prefetches reports whether agents prefetch tokens in a world. This and busyLimit have random
// sources of their own, so that other worlds do not change.
func prefetches(seed uint64) bool { return rand.New(rand.NewPCG(seed, 0xa13b)).IntN(6) == 0 }

// busyLimit draws a bucket for which prefetching pays: storms ask for tokens many times in a tenth
// of a second, and find the bucket full.
func busyLimit(seed uint64) swarmLimit {
	r := rand.New(rand.NewPCG(seed, 0xb057))
	rate := []int{60, 200, 600}[r.IntN(3)]
	return swarmLimit{float64(rate), fmt.Sprintf("requests_per_unit: %d", rate), fmt.Sprintf("burst: %d", rate)}
}

// document is the rule under test. Its limit never changes; the standing share does.
func document(limit swarmLimit, standing float64, onStoreFailure string) []quota.Source {
	return []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(`domain: api
descriptors:
  - key: user
    rate_limit:
      %s
      unit: second
      quota: {%s, standing_share: %g, on_store_failure: %s}
`, limit.rules, limit.quota, standing, onStoreFailure)}}
}
