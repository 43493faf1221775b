package world

import (
	"math"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// This file checks what an agent charges to a budget in memory. Each of n agents has 1/n of the standing allowance of a
// strict budget. Only that much is excused for each outage, so the checkers hold the sum of all agents to the limit
// plus one standing allowance, and plus 1/n for an agent that comes later.

// checkFallback reports a charge in memory to the checkers.
func (r *rounds) checkFallback(a *usage.Check, v *usage.Verdict) {
	region := r.a.region
	w := region.w
	net := v.Net(a)
	d := bookcheck.Division{Agents: r.sharers(), Standing: quota.MaxTokens}
	if d.Agents > 1 {
		d.Standing = w.mostStanding(region.name, a)
	}
	r.part.Took(r.now(), a, net, d)

	by := bookcheck.Fallback{Agent: r.a.name, Rules: r.a.presentRules()}
	by.IsAlone = len(region.agents) == 1 && r.a.lives == 1
	switch {
	case net < 0:
		w.observer.Bypassed(region.name, a.Entry(net))
	case a.Need > 0 && !a.LocalFirst && !by.IsAlone:
		part := d.Standing / quota.Tokens(d.Agents)
		spent := r.inOutage[a.Key].inWindowOf(a)
		by.Excused = max(0, min(net, part-spent))
		r.inOutage[a.Key] = spentFromMemory{tokens: spent + net, lastAt: a.Made}
		w.tolerances.Apply(tolerance.WithoutStore, a.Key)
		w.observer.MayRespend([]usage.Entry{a.Entry(by.Excused)})
	}
	region.lines.seen.TookInMemory(by, a, v)
}

// noteLeftToMemory records the amounts of an unanswered settlement that the store has run, but has not counted. The
// agent counts them in memory, as it would have after an answer. inStore has what the store has counted of each ask.
func (r *rounds) noteLeftToMemory(asks []usage.Check, inStore []quota.Tokens) {
	for i, counted := range inStore {
		ask := asks[i]
		ask.Need = 0
		if rest := ask.Cost - counted; rest != 0 {
			r.part.Took(r.now(), &ask, rest, bookcheck.Division{Agents: r.sharers()})
		}
	}
}

// spentFromMemory is what an agent has admitted of a key in one outage.
type spentFromMemory struct {
	tokens quota.Tokens
	lastAt quota.Micros
}

// inWindowOf returns the tokens, or 0 if no window can hold both an ask and any of them.
func (s spentFromMemory) inWindowOf(a *usage.Check) quota.Tokens {
	if a.Expires > 0 && a.Made-s.lastAt >= a.Expires {
		return 0
	}
	return s.tokens
}

// presentRules returns the agent's rules, or nil if they are from before a restore.
func (a *agent) presentRules() *rules.Set {
	adopted := a.enforcer.InForce()
	if adopted.Version < a.region.w.founded {
		return nil
	}
	return adopted.Set
}

// mostStanding returns an upper bound of a region's standing allowance for an ask. A key that the books have not always
// counted has none, because it keeps the allowance that it had.
func (w *World) mostStanding(region string, a *usage.Check) quota.Tokens {
	class := w.budgets.standing.classes[a.Class]
	_, counted := w.truth.Current().Rules().BudgetOf(a.Key)
	if class == nil || class.hasEnded || counted == nil {
		return quota.MaxTokens
	}
	funded := max(a.Limit, class.limit)
	if w.budgets.check.Ignores(a.Key) {
		funded = max(funded, w.company.MostFunded(a.Key))
	} else {
		funded = max(funded, w.budgets.check.HighestLimit(a.Key))
	}
	share := quota.Tokens(math.Ceil(class.fractions[region] * float64(funded)))
	return max(quota.Token, share, w.budgets.standing.randomDefaults[a.Class])
}

// standingBounds follows the configurations of a run.
type standingBounds struct {
	last    *ledger.Config
	classes map[string]*classBounds
	// randomDefaults has the highest default allowance of each class that the run has put in the planner's place. Agents
	// take a default for the standing allowance.
	randomDefaults map[string]quota.Tokens
}

// noteRandomDefaults records the defaults that the run has appended to the planner's proposals.
func (s *standingBounds) noteRandomDefaults(planned, tampered []budget.Booking) {
	if s.randomDefaults == nil {
		s.randomDefaults = map[string]quota.Tokens{}
	}
	for i := range planned {
		for _, d := range tampered[i].Wishes.Defaults[len(planned[i].Wishes.Defaults):] {
			s.randomDefaults[d.Name] = max(s.randomDefaults[d.Name], d.Tokens)
		}
	}
}

// classBounds has the highest values that a class of budgets has had.
type classBounds struct {
	limit quota.Tokens
	// fractions is the part of a limit that stands in each region.
	fractions map[string]float64
	// hasEnded is set if some later configuration has lacked the class.
	hasEnded bool
}

func (s *standingBounds) follow(c *ledger.Config) {
	if c == s.last || c.Rules() == nil {
		return
	}
	s.last = c
	if s.classes == nil {
		s.classes = map[string]*classBounds{}
	}
	isPresent := map[string]bool{}
	for _, b := range c.Rules().Budgets() {
		name := b.Limit.Class()
		isPresent[name] = true
		if s.classes[name] == nil {
			s.classes[name] = &classBounds{fractions: map[string]float64{}}
		}
		s.classes[name].raise(b.Limit, c.Shares)
	}
	for name, class := range s.classes {
		class.hasEnded = class.hasEnded || !isPresent[name]
	}
}

func (c *classBounds) raise(l *rules.Limit, shares quota.Shares) {
	c.limit = max(c.limit, l.Burst)
	for _, share := range shares {
		if weight, total := l.WeightOf(share.Region, shares); weight > 0 {
			fraction := float64(l.Standing) / quota.PPM * float64(weight) / float64(total)
			c.fractions[share.Region] = max(c.fractions[share.Region], fraction)
		}
	}
}
