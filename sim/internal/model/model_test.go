package model

import (
	_ "embed"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

var wide = flag.Bool("wide", false, "explore the largest spaces too, as `make long` does (minutes)")

// The sizes of spaces.
const (
	small  = iota // always explored
	usual         // not under the race detector
	widest        // with -wide only
)

// tooLarge reports whether a space is left out of this run.
func tooLarge(size int) bool {
	return size == usual && (raced || testing.Short()) || size == widest && !*wide
}

// Shares that are not equal distinguish the regions, equal ones do not.
var (
	oneShare = [2]Capacity{{0, 1}}
	slow     = [2]Capacity{{0, 1}, {0, 1}}
	fast     = [2]Capacity{{1, 1}, {1, 1}}
	lopsided = [2]Capacity{{1, 1}}
)

// worlds are the spaces of the correct model. Each is finite and explored to its
// end. The number of states is part of the test: a model that loses some of them
// has become blind.
var worlds = []struct {
	name   string
	size   int
	states int
	cfg    Config
}{
	{"a single token", small, 377917, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 2, Resets: true}},
	{"a share of burst", usual, 942588, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 2, Resets: true}},
	{"a share of rate and burst", usual, 1053960, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 2, Resets: true}},
	{"more than the shares", usual, 958948, Config{Limit: Capacity{1, 2}, Shares: lopsided, TTL: 1, Wake: 1, Resets: true}},
	{"a session of two ticks", usual, 966351, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 2, Wake: 2}},
	{"a guard", usual, 1070155, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Guard: 1, Wake: 2, Resets: true}},
	{"silence", small, 186084, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 1, Resets: true, Silence: true}},
	{"two tokens", widest, 8397495, Config{Limit: Capacity{1, 2}, Shares: lopsided, TTL: 1, Wake: 2, Resets: true}},
	{"two tokens for two ticks", widest, 7744481, Config{Limit: Capacity{1, 2}, Shares: lopsided, TTL: 2, Wake: 2}},
	{"two shares of burst", widest, 5065073, Config{Limit: Capacity{1, 2}, Shares: slow, TTL: 1, Wake: 2, Resets: true}},
	{"two shares of rate and burst", widest, 13942062, Config{Limit: Capacity{2, 2}, Shares: fast, TTL: 1, Wake: 2}},
	{"more than two shares", widest, 12489715, Config{Limit: Capacity{2, 3}, Shares: fast, TTL: 1, Wake: 1, Resets: true}},
	{"much more than the shares", widest, 4770605, Config{Limit: Capacity{1, 3}, Shares: lopsided, TTL: 1, Wake: 1, Resets: true}},
	{"a share that sleeps long", widest, 4687770, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 3, Resets: true}},
	{"late answers", widest, 16113691, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 2, Resets: true, Late: true}},
	{"two ticks and silence", widest, 30745624, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 2, Wake: 3, Resets: true, Silence: true}},
}

// refused is what a correct kernel refuses in every state.
var refused = []kind{appliesStray, answersDeposed}

//go:embed doc.go
var doc string

func TestNoStateBreaksTheBound(t *testing.T) {
	for _, w := range worlds {
		t.Run(w.name, func(t *testing.T) {
			if tooLarge(w.size) {
				t.Skip("a larger space")
			}
			began := time.Now()
			have := Explore(w.cfg)
			t.Logf("%d states, %d transitions, depth %d, in %v", have.States, have.Transitions, have.Depth, time.Since(began).Round(time.Millisecond))
			if have.Violation != nil {
				t.Fatalf("violation:\n%v", have.Violation)
			}
			if !have.Complete {
				t.Error("the space was not explored to its end")
			}
			for _, k := range refused {
				if n := have.Taken[kindNames[k]]; n > 0 {
					t.Errorf("%q was taken %d times", kindNames[k], n)
				}
			}
			if have.States != w.states {
				t.Errorf("have %d states, want %d", have.States, w.states)
			}
			if !strings.Contains(doc, fmt.Sprintf(" %d states", w.states)) {
				t.Errorf("doc.go does not name the %d states", w.states)
			}
		})
	}
}

// A model in which something never happens proves nothing about it.
func TestEverythingHappens(t *testing.T) {
	have := Explore(Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 2, Resets: true, Silence: true, Late: true, MaxStates: 50_000})
	for k := range kinds {
		if n, never := have.Taken[kindNames[k]], slices.Contains(refused, k); (n == 0) != never {
			t.Errorf("%q was taken %d times", kindNames[k], n)
		}
	}
}

func TestExploreStopsAtItsLimit(t *testing.T) {
	have := Explore(Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 2, MaxStates: 1000})
	if have.Complete || have.Violation != nil || have.States < 1000 || have.States > 1100 {
		t.Errorf("have %d states, complete %v; want 1000 and not complete", have.States, have.Complete)
	}
}

// The exploration relies on both: it goes on from the same value after a
// refusal, and keeps of every state its key only.
func TestRefusalsChangeNothingAndKeysLoseNothing(t *testing.T) {
	for _, bug := range append(Bugs(), NoBug) {
		c := Config{Limit: Capacity{2, 3}, Shares: lopsided, TTL: 2, Guard: 1, Wake: 3, Resets: true, Silence: true, Late: true, Bug: bug, BoundOnly: true}
		seen := newKnown()
		first := c.initial()
		seen.add(c.pack(&first), 0)
		for at := 0; at < len(seen.keys) && at < 3000; at++ {
			s := seen.keys[at].unpack()
			c.successors(&s, func(st step, next *state) bool {
				if next.audit < 0 {
					return true
				}
				k := c.pack(next)
				if have := k.unpack(); have != *next {
					t.Fatalf("%v: %s: have %+v, want %+v", bug, c.describe(&s, st), have, *next)
				}
				seen.add(k, uint32(at))
				return true
			})
			for k := range kinds {
				st := step{kind: k, side: at % 2, offer: parcel{Capacity{3, 4}, 1}}
				have := s
				if !c.do(&have, st) && have != s {
					t.Fatalf("%v: %s was refused and changed something", bug, c.describe(&s, st))
				}
			}
		}
	}
}

func TestValidateNamesEveryProblem(t *testing.T) {
	for _, c := range []struct {
		name string
		cfg  Config
		want bool
	}{
		{"smallest", Config{TTL: 1, Wake: 1}, true},
		{"widest", Config{Limit: Capacity{3, 3}, Shares: fast, TTL: 3, Guard: 3, Wake: 6}, true},
		{"no lifetime", Config{}, false},
		{"more than a key has room for", Config{Limit: Capacity{1, 4}, TTL: 1, Wake: 2}, false},
		{"negative limit", Config{Limit: Capacity{-1, 1}, TTL: 1, Wake: 2}, false},
		{"shares above the limit", Config{Limit: Capacity{1, 1}, Shares: fast, TTL: 1, Wake: 2}, false},
		{"negative share", Config{Limit: Capacity{1, 1}, Shares: [2]Capacity{{-1, 0}, {1, 0}}, TTL: 1, Wake: 2}, false},
		{"timer beyond a key", Config{TTL: 3, Guard: 4, Wake: 3}, false},
		{"shares that wake during a session", Config{TTL: 2, Wake: 1}, false},
		{"unknown bug", Config{TTL: 1, Wake: 2, Bug: bugs}, false},
	} {
		if have := c.cfg.Validate(); (have == nil) != c.want {
			t.Errorf("%s: have %v, want valid %v", c.name, have, c.want)
		}
	}
}
