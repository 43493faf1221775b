package planner

import (
	"math/rand/v2"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// byTheDay is a limit by the day, as a fixed window and as a token bucket.
func byTheDay(requests int, share string) map[quota.Key][]quota.Source {
	return map[quota.Key][]quota.Source{today: inWindows(requests, "day", share), shop: document(requests, "day", requests, share)}
}

// Five a day over five regions are five, wherever they are asked for.
func TestFewTokensAreSpentToTheLast(t *testing.T) {
	for key, rules := range byTheDay(5, "0.1") {
		t.Run(string(key), func(t *testing.T) { spendsTheLast(t, key, rules) })
	}
}

func spendsTheLast(t *testing.T, key quota.Key, rules []quota.Source) {
	names := []string{"ap", "eu", "jp", "sa", "us"}
	for seed := range uint64(8) {
		w := newWorld(seed+1, rules, names...)
		draw := rand.New(rand.NewPCG(seed, 0))
		for _, r := range w.regions {
			busy := draw.Float64() < 0.6
			rate := draw.Float64() * 3
			r.demand[key] = func(float64) float64 {
				if busy {
					return rate
				}
				return 0
			}
		}
		w.regions[seed%5].demand[key] = steady(1)
		w.run(40 * quota.Second)
		w.whole(t)
		if have := w.central[key].admitted; have != 5*quota.Token {
			t.Errorf("seed %d: have %v admitted, want 5", seed, have)
		}
	}
}

// The last tokens of a day lie in a region that has stopped asking. Two seconds after
// another region has begun to ask, it has spent them: all but the one that each region owns.
func TestTheLastTokensMoveInTwoSeconds(t *testing.T) {
	for seed := range uint64(20) {
		w := newWorld(seed+1, document(20, "day", 20, "0"), "ap", "eu", "us")
		w.delay, w.commit = wan.delay, wan.commit
		w.region("eu").demand[shop] = stepAt(seconds(w.now)+3, 5, 0)
		w.run(6 * quota.Second)
		before := w.central[shop].admitted
		w.region("us").demand[shop] = steady(20)
		w.run(2 * quota.Second)
		if c := w.central[shop]; c.admitted < 18*quota.Token {
			t.Errorf("seed %d: have %v admitted, %v of it in eu; want at least 18", seed, c.admitted, before)
		}
	}
}

// What one region took in and does not use, another one gets.
func TestTokensFollowTheDemand(t *testing.T) {
	for key, rules := range byTheDay(1000, "0.03") {
		t.Run(string(key), func(t *testing.T) { followsTheDemand(t, key, rules) })
	}
}

func followsTheDemand(t *testing.T, key quota.Key, rules []quota.Source) {
	w := newWorld(1, rules, "ap", "eu", "us")
	w.run(8 * quota.Second)
	w.region("ap").demand[key] = stepAt(14, 60, 0)
	w.region("us").demand[key] = stepAt(18, 0, 100)
	w.run(40 * quota.Second)
	w.whole(t)
	// eu and ap keep what they own of it: a share of 10 each.
	if have := w.central[key].admitted; have < 980*quota.Token {
		t.Errorf("have %v admitted of 1000", have)
	}
}

// What a region has is what it last reported, and what it was given since.
func TestWhatASeatHas(t *testing.T) {
	const tok = quota.Token
	lease := func(n quota.Tokens) quota.Capacity { return quota.Capacity{Burst: n * tok} }
	for _, tt := range []struct {
		reason        string
		region        position
		d             *demand
		with, without int64
	}{
		{"nobody has reported its share", position{share: lease(10)}, nil, 10, 10},
		{"it has spent of its share", position{share: lease(10)}, &demand{reportedAt: 1, bucket: levelGuess{level: 4 * tok, burst: 10 * tok}}, 4, 4},
		{"a debt is nothing", position{share: lease(10)}, &demand{reportedAt: 1, bucket: levelGuess{level: -4 * tok, burst: 10 * tok}}, 0, 0},
		{"its lease is full for all that is known", position{held: true, holding: ledger.Holding{Leased: true, Lease: lease(30), Epoch: 7}}, nil, 30, 30},
		{"it reported before the lease", position{held: true, holding: ledger.Holding{Leased: true, Lease: lease(30), Epoch: 7}}, &demand{reportedAt: 1, bucket: levelGuess{level: 4 * tok, burst: 10 * tok, epoch: 6, credited: 20 * tok}}, 24, 24},
		{"it has given back since what it had no room for", position{held: true, holding: ledger.Holding{Leased: true, Lease: lease(48), Epoch: 8}}, &demand{reportedAt: 1, bucket: levelGuess{level: 4 * tok, burst: 10 * tok, epoch: 6, credited: 3 * tok, exact: true}}, 3, 3},
		{"and since", position{held: true, holding: ledger.Holding{Leased: true, Lease: lease(30), Epoch: 7}}, &demand{reportedAt: 1, bucket: levelGuess{level: 9 * tok, burst: 30 * tok, epoch: 7}}, 9, 9},
		{"more is on its way", position{held: true, holding: ledger.Holding{Leased: true, Lease: lease(30), Epoch: 8, Flight: &ledger.Flight{Lease: lease(50), Credit: 20 * tok}}}, &demand{reportedAt: 1, bucket: levelGuess{level: 9 * tok, burst: 30 * tok, epoch: 7}}, 29, 9},
		{"and has arrived", position{held: true, holding: ledger.Holding{Leased: true, Lease: lease(30), Epoch: 8, Flight: &ledger.Flight{Lease: lease(50), Credit: 20 * tok}}}, &demand{reportedAt: 1, bucket: levelGuess{level: 28 * tok, burst: 50 * tok, epoch: 8}}, 28, 28},
		{"it gives back all but five", position{held: true, holding: ledger.Holding{Leased: true, Lease: lease(30), Epoch: 8, Flight: &ledger.Flight{Lease: lease(5)}}}, &demand{reportedAt: 1, bucket: levelGuess{level: 9 * tok, burst: 30 * tok, epoch: 7}}, 5, 9},
		{"or all but its share", position{share: lease(3), held: true, holding: ledger.Holding{Leased: true, Lease: lease(30), Epoch: 8, Flight: &ledger.Flight{Lease: lease(3), Release: true}}}, &demand{reportedAt: 1, bucket: levelGuess{level: 9 * tok, burst: 30 * tok, epoch: 7}}, 3, 9},
	} {
		if have := countTokens(2, &tt.region, tt.d, refillByLease); have.has != tt.with || have.reported != tt.without {
			t.Errorf("%s: have %d, and %d without what is in flight; want %d and %d", tt.reason, have.has, have.reported, tt.with, tt.without)
		}
	}
}

// A part of what is left stays in the pool as long as a region may come that has nothing.
func TestWhatRegionsAreDue(t *testing.T) {
	holds := func(has int64, a *allocation) *stock {
		return &stock{allocation: a, tokenCount: tokenCount{has: has, reported: has}}
	}
	asks := func(n, has int64) *stock {
		s := holds(has, &allocation{reachable: true, use: active})
		s.want = n
		return s
	}
	idle := func(has int64) *stock { return holds(has, &allocation{reachable: true}) }
	away := holds(500, &allocation{})
	for _, tt := range []struct {
		reason string
		pool   int64
		shares []*stock
		want   []int64
	}{
		{"one asks for more than there is: half", 1000, []*stock{asks(5000, 0), idle(0), idle(0)}, []int64{500, 0, 0}},
		{"two do: a third each", 900, []*stock{asks(5000, 0), asks(5000, 0), idle(0)}, []int64{300, 300, 0}},
		{"all do: nobody can come", 900, []*stock{asks(5000, 0), asks(5000, 0), asks(5000, 0)}, []int64{300, 300, 300}},
		{"one asks for little", 900, []*stock{asks(5000, 0), asks(100, 0)}, []int64{800, 100}},
		{"a few tokens are not kept for anybody", 5, []*stock{asks(48, 0), idle(0)}, []int64{5, 0}},
		{"what an idle region has is divided as well", 400, []*stock{asks(5000, 0), idle(600)}, []int64{500, 0}},
		{"what a region out of reach has is not", 400, []*stock{asks(5000, 0), away}, []int64{400, 0}},
	} {
		div := stocks{division: &division{level: quota.Whole(uint64(tt.pool))}}
		div.all, div.near = collect(tt.shares, func(s *stock) stock { return *s })
		for i, s := range div.all {
			s.weight, s.rank = 1, uint64(i)
		}
		div.setTargets(div.tokensLeft(), nil)
		for i, want := range tt.want {
			if have := div.all[i].target; have != want {
				t.Errorf("%s: region %d is due %d, want %d", tt.reason, i, have, want)
			}
		}
	}
}
