package sim

import (
	"math/rand/v2"
	"os"
	"regexp"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/workload"
)

// The customers of the swarm mostly ask for more than their limits, so its own check of wrong denials seldom applies. Here
// they ask for half of their limits in the same worlds: without faults from the first request on, and after the faults have
// ended. In both cases less than 0.1 % of all requests may be denied wrongly. One customer may lose 5 % of his requests, one
// more, and what the regions still owe for him.
func TestHalfOfALimitIsServedInRandomWorlds(t *testing.T) {
	seeds := uint64(40)
	if os.Getenv("QUORATE_LONG") != "" {
		seeds = 1000
	}
	for name, prepare := range map[string]func(p *Plan, load []Load, fixed bool) (from quota.Micros){
		"without faults": withoutFaults,
		"after faults":   afterFaults,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var all served
			customers, unlucky := 0, 0
			for seed := uint64(1); seed <= seeds; seed++ {
				for _, s := range serveHalf(t, seed, prepare) {
					if s.wrong > s.offered/20+quota.Token+s.owed {
						t.Errorf("seed %d: %v of %v tokens of one customer are wrongly denied", seed, s.wrong, s.offered)
					}
					if customers++; s.wrong > 0 {
						unlucky++
					}
					all.offered, all.wrong = all.offered+s.offered, all.wrong+s.wrong
				}
			}
			t.Logf("%s: %v of %v requests are wrongly denied; %d of %d customers have such a denial", name, all.wrong, all.offered, unlucky, customers)
			if all.wrong >= all.offered/1000 {
				t.Error("that is too much")
			}
		})
	}
}

func withoutFaults(p *Plan, load []Load, _ bool) (from quota.Micros) {
	p.Faults, p.Start, p.Load, p.Heal, p.Final = p.Faults.Calm(), 5*quota.Second, load, 0, nil
	return p.Start
}

// afterFaults keeps the world's faults and storms for a minute. The measurement begins a minute later, when sleeping shares have woken.
func afterFaults(p *Plan, load []Load, fixed bool) (from quota.Micros) {
	p.Heal, p.Final = 60*quota.Second, load
	if fixed && p.Faults.Edits > 0 {
		return p.Heal + 300*quota.Second // the ledger remembers the old shares: see beginsAfter there
	}
	return p.Heal + 60*quota.Second
}

// served is what one customer has asked for, and what of that was wrongly denied. owed is what the regions still had to pay
// back when the faults were over: it was admitted before, so it is missing now.
type served struct{ offered, wrong, owed quota.Tokens }

var standingShare = regexp.MustCompile(`standing_share: [0-9.]+`)

// serveHalf runs a world of the swarm, and measures each key for one minute. prepare puts the load into the plan, and says when
// that minute begins.
func serveHalf(t *testing.T, seed uint64, prepare func(p *Plan, load []Load, fixed bool) quota.Micros) []served {
	t.Helper()
	p := Swarm(seed)
	p.Deadline = 0 // callers who cannot wait for a lease are a known exception
	build := func() *World {
		w, err := newWorld(p, seed)
		if err != nil {
			t.Fatal(err)
		}
		return w
	}
	keys := build().keys
	if keys[0].limit.Window > 0 { // the default, because no other region can use the standing share of a sliding window
		p.Rules[0].Text = standingShare.ReplaceAllString(p.Rules[0].Text, "standing_share: 0.1")
	}
	r := rand.New(rand.NewPCG(seed, 0x5e7ed))
	var load []Load
	for k, key := range keys {
		limit := key.limit.Steady(key.limit.Capacity)
		if key.first.InFixedWindows() {
			limit = quota.Rate{Tokens: key.limit.Burst, Per: key.limit.Rate.Per}
		}
		some := r.Perm(len(p.Regions))[:1+r.IntN(len(p.Regions))]
		for _, i := range some {
			load = append(load, Load{Region: p.Regions[i].Name, Key: k, Cost: 1, Curve: workload.Steady(limit.PerSecond() / 2 / float64(len(some)))})
		}
	}
	from := prepare(&p, load, keys[0].first.InFixedWindows())
	p.Duration = from + 60*quota.Second

	w := build()
	before, all := make([]served, len(keys)), make([]served, len(keys))
	w.loop.Run(from)
	for k, a := range w.audit.keys {
		before[k] = served{offered: a.offered, wrong: a.wrong}
	}
	w.loop.Run(p.Duration)
	for k, a := range w.audit.keys {
		all[k] = served{offered: a.offered - before[k].offered, wrong: a.wrong - before[k].wrong}
		for _, owed := range a.owedAtStart {
			all[k].owed += owed
		}
	}
	for _, v := range w.report().Violations {
		t.Errorf("seed %d: %s is broken: %s", seed, v.Promise, v.What)
	}
	return all
}
