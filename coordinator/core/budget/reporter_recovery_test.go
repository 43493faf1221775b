package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// fleet is several agents of one region. Each is a site with the region's name and store.
type fleet []*site

// newFleet gives a region further agents.
func newFleet(first *site, agents int) fleet {
	w := first.w
	first.reporter.Config.Agents = func() int { return agents }
	f := fleet{first}
	for len(f) < agents {
		s := &site{w: w, name: first.name, lines: first.lines}
		cfg := first.reporter.Config
		cfg.Store = s
		s.reporter = allowance.NewReporter(cfg)
		f = append(f, s)
		w.sites = append(w.sites, s)
	}
	return f
}

func (f fleet) setStoreDown(isDown bool) {
	for _, s := range f {
		s.storeDown = isDown
	}
}

// admits decides a check as the enforcer does, without waiting.
func (s *site) admits(a usage.Check) bool {
	if !s.storeDown {
		if o := s.decide(a); !o.NeedsMemory {
			return o.Fits
		}
	}
	return s.reporter.TakeInMemory(s.w.now, []usage.Check{a}, true)[0].Fits
}

// drain repeats a check at each agent until it is denied, and returns how much is admitted.
func (f fleet) drain(a usage.Check) (admitted quota.Tokens) {
	for _, s := range f {
		for s.admits(a) {
			admitted += a.Cost
		}
	}
	return admitted
}

// drainFor keeps draining for some time.
func (f fleet) drainFor(d quota.Micros, a usage.Check) (admitted quota.Tokens) {
	w := f[0].w
	for end := w.now + d; w.now < end; w.pass(4 * step) {
		admitted += f.drain(a)
	}
	return admitted
}

func TestMemoryAndTheStoreSpendARemainderOnce(t *testing.T) {
	for name, outage := range map[string]func(f fleet, a usage.Check) (admitted quota.Tokens){
		"a long outage": func(f fleet, a usage.Check) quota.Tokens {
			f.setStoreDown(true)
			return f.drainFor(5*quota.Second, a)
		},
		"an outage that no round meets": func(f fleet, a usage.Check) quota.Tokens {
			f.setStoreDown(true)
			return f.drain(a)
		},
		"the first agent has admitted nothing": func(f fleet, a usage.Check) quota.Tokens {
			f.setStoreDown(true)
			return f[1:].drainFor(3*quota.Second, a)
		},
		"the first agent reports a second earlier": func(f fleet, a usage.Check) quota.Tokens {
			f.setStoreDown(true)
			admitted := f.drainFor(3*quota.Second, a)
			f[0].storeDown = false
			return admitted + f[:1].drainFor(quota.Second, a)
		},
		"a store that has lost writes": func(f fleet, a usage.Check) quota.Tokens {
			f[0].lines.Distrust()
			return f.drain(a)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, eu, _ := newLocalWorld(t, limit(1000, "month", withAllowances))
			f := newFleet(eu, 4)
			for _, s := range f {
				s.admits(w.planAsk(0, "ann"))
			}
			a := w.planAsk(10, "ann")
			admitted := outage(f, a)
			f.setStoreDown(false)
			admitted += f.drainFor(3*usage.RecoveryTakes, a)
			if admitted != tokens(1000) {
				t.Errorf("%v of 1000 are admitted", admitted)
			}
		})
	}
}

func TestARecoveryLeavesEachAgentItsPartAndThenEnds(t *testing.T) {
	for agents, part := range map[int]int{1: 1000, 4: 250} {
		w, eu, _ := newLocalWorld(t, limit(1000, "month", withAllowances))
		f := newFleet(eu, agents)
		f.setStoreDown(true)
		w.pass(2 * allowance.SweepEvery)
		f.setStoreDown(false)

		o := eu.decide(w.planAsk(50, "new"))
		if !o.Fits || o.Used != tokens(50) {
			t.Errorf("%d agents: have %+v for a customer whom no agent knows", agents, o)
		}
		a := w.planAsk(10, "ann")
		admitted := f[:1].drain(a)
		if admitted != tokens(part) {
			t.Errorf("one of %d agents admits %v at once, want %d", agents, admitted, part)
		}
		if admitted += f[:1].drainFor(2*usage.RecoveryTakes, a); admitted != tokens(1000) {
			t.Errorf("one of %d agents admits %v of 1000 in the end", agents, admitted)
		}
	}
}

func TestMemoryAndTheStoreSpendAStrictBudgetOnce(t *testing.T) {
	for _, agents := range []int{2, 6} {
		for _, spentInUS := range []int{0, 700} {
			for _, oneWay := range []quota.Micros{step, 120 * millisecond} {
				w, eu, us := newStrictWorld(t, agents)
				w.oneWay = oneWay
				a := w.check(10, user("ann"))
				eu.setStoreDown(true)
				admitted := tokens(us.spend(spentInUS, 10, user("ann")))
				admitted += eu.drainFor(5*quota.Second, a)

				eu[0].storeDown = false
				admitted += eu[:1].drainFor(1500*millisecond, a)
				eu.setStoreDown(false)
				admitted += eu.drainFor(4*usage.RecoveryTakes, a)
				if admitted != tokens(1000) {
					t.Errorf("%d agents, %d spent in us, one way %v: %v of 1000 are admitted", agents, spentInUS, oneWay, admitted)
				}
			}
		}
	}
}

func TestARecoveryOfAStrictBudgetDeniesOnlyWhatOthersMayHaveAdmitted(t *testing.T) {
	w, eu, _ := newStrictWorld(t, 4)
	eu.setStoreDown(true)
	w.pass(2 * allowance.SweepEvery)
	if !eu[0].insist(quota.Second, w.check(50, user("ann"))) {
		t.Fatal("50 are denied from memory")
	}
	eu.setStoreDown(false)

	if !eu[0].admits(w.check(300, user("new"))) {
		t.Error("a customer without usage in memory is denied the standing allowance")
	}
	if !eu[0].admits(w.check(100, user("ann"))) {
		t.Error("100 are denied, although 300 - 4 × 50 are left of the allowance")
	}
	if !eu[0].insist(quota.Second, w.check(400, user("ann"))) {
		t.Error("the allowance does not grow beside what is set aside")
	}
}
