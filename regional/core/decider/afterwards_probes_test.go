package decider

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// tallies is a region with several agents, which counts their calls for probe counts.
type tallies struct {
	*world
	agents []*Enforcer
	calls  int
	broken error
}

func newTallies(t *testing.T, agents int) *tallies {
	r := &tallies{world: newWorld(t, afterwardsRules)}
	for range agents {
		e := New(Config{Store: r, Wall: r.wall, Copies: true})
		e.Adopt(r.e.Adoption())
		e.SetView(View{Region: r.store.State(r.time()).Region, Now: r.time(), At: r.now, Agents: agents})
		r.agents = append(r.agents, e)
	}
	return r
}

func (r *tallies) AddTally(
	_ context.Context, rule string, more enforce.ProbeCounts,
) (enforce.ProbeCounts, time.Duration, error) {
	if r.calls++; r.broken != nil {
		return enforce.ProbeCounts{}, 0, r.broken
	}
	return r.probes.add(r.now, rule, more)
}

// ask asks an agent as Envoy does, 50 µs after the last request.
func (r *tallies) ask(agent int, ds ...enforce.Descriptor) (admitted bool) {
	r.now += 50 * time.Microsecond
	r.e = r.agents[agent]
	return !r.gateway(0, ds...).Over
}

// answers returns how many of some requests pass if each is probed, and then charged.
func (r *tallies) answers(n int, entries string, cost uint64, probes, charges func() int) (admitted int) {
	for range n {
		if r.ask(probes(), d(entries, 0)) {
			admitted++
			r.ask(charges(), d(entries, cost))
		}
	}
	return admitted
}

func agent(i int) func() int { return func() int { return i } }

// The limits are 1000 an hour.
func TestProbesAtOneAgentAndChargesAtAnother(t *testing.T) {
	for cost, want := range map[uint64]int{300: 4, 5000: 1} {
		for _, key := range []string{"team", "window", "log"} {
			r := newTallies(t, 2)
			if have := r.answers(200, key+"=a", cost, agent(0), agent(1)); have != want {
				t.Errorf("%s, answers of %d: have %d admitted, want %d", key, cost, have, want)
			}
		}
	}
}

// Whoever gets which call, and however fast they come, no charge is lost.
func TestProbesHoldForTheRegion(t *testing.T) {
	for seed := range uint64(6) {
		random, agents := rand.New(rand.NewPCG(seed, 0)), 2+int(seed)
		r := newTallies(t, agents)
		probers := 1 + random.IntN(agents-1)
		probes := func() int { return random.IntN(probers) }
		charges := func() int { return probers + random.IntN(agents-probers) }
		const teams = 1000
		for team := range teams {
			if have := r.answers(5, "team="+time.Duration(team).String(), 300, probes, charges); have != 4 {
				t.Fatalf("seed %d: team %d has got %d answers, want 4", seed, team, have)
			}
		}
		if r.calls > teams/2 {
			t.Errorf("seed %d: %d calls for %d probes", seed, r.calls, 5*teams)
		}
	}
}

func TestOrdinaryRequestsNeedNoTally(t *testing.T) {
	r := newTallies(t, 2)
	for range 2000 {
		r.ask(0, d("team=without a cost"))
		r.ask(1, d("asks=a", 0))
		r.ask(1, d("asks=a", 600))
	}
	for range 100 {
		r.ask(1, d("team=admitted", 10))
	}
	if r.calls != 0 {
		t.Errorf("have %d calls, want none", r.calls)
	}
	for range time.Second / (50 * time.Microsecond) {
		r.ask(1, d("team=admitted", 10))
	}
	if level := r.tokens("team=admitted"); r.calls != 10 || level < 0 {
		t.Errorf("a second of denials has cost %d calls and left %d tokens, want 10 calls and no debt", r.calls, level)
	}
}

func TestFewProbesInTheRegionAreNone(t *testing.T) {
	r := newTallies(t, 2)
	for i := range 1000 {
		size := uint64(min(i%50, 1)) // one upload in 50 is empty, and they all come to the first agent
		r.ask(i%2, d("team=small", size))
	}
	if r.ask(1, d("team=large", 1001)) || !r.ask(1, d("team=large", 1000)) {
		t.Error("a denied upload has taken tokens")
	}
}

func TestProbesAtAnotherAgentGetOld(t *testing.T) {
	r := newTallies(t, 2)
	r.answers(50, "team=a", 300, agent(0), agent(1))
	r.now += enforce.ProbeCountsLife
	r.connect(1)
	if r.ask(1, d("team=b", 1001)) || !r.ask(1, d("team=b", 1000)) {
		t.Error("a denied request has taken tokens")
	}
}

func TestAnAgentKnowsItsOwnProbesWithoutTallies(t *testing.T) {
	r := newTallies(t, 2)
	r.broken = enforce.ErrStoreDown
	if have := r.answers(200, "team=a", 300, agent(0), agent(0)); have != 4 || r.calls != 1 {
		t.Errorf("have %d admitted and %d calls, want 4 and 1", have, r.calls)
	}
	r.broken, r.now = nil, r.now+publishEvery
	if have := r.answers(200, "team=b", 300, agent(0), agent(1)); have != 4 {
		t.Errorf("afterwards: have %d admitted, want 4", have)
	}
}
