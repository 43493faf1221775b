package budgetmodel

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
)

const (
	// historyRounds is the length of the longest history. The two rounds after a history put the questions.
	historyRounds      = 8
	customersPerDomain = 16
	firstID            = 1001
	mostRegions        = 4
)

// sizes are the limits and amounts other than 0.
var sizes = []int64{1, 2, 50, 1000, 20_000, 90_000, 500_000, 1_000_000, 5_000_000}

// Draw returns the scenario of a seed. Each domain has the same sequential ids, and the domains' names differ only at
// their ends, as real ones do.
func Draw(seed uint64, customers int) Scenario {
	d := drawing{random: rand.New(rand.NewPCG(seed, 0))}
	d.events()
	rules := map[string]Rule{}
	for i := range customers {
		c := Customer{Domain: fmt.Sprintf("api-v%d", 1+i/customersPerDomain), ID: firstID + i%customersPerDomain}
		if c.ID == firstID {
			rules[c.Domain] = d.rule()
			d.edits(c.Domain, rules[c.Domain])
		}
		d.history(c, rules[c.Domain])
	}
	d.overruns(seed, rules)
	slices.SortStableFunc(d.steps, func(a, b Step) int { return cmp.Compare(a.Round, b.Round) })
	return Scenario{Rules: rules, Steps: d.steps}
}

type drawing struct {
	random *rand.Rand
	steps  []Step
	// editRounds are the only rounds with edits. An edit makes the leader look at all accounts, which can hide a fault.
	editRounds []int
}

func oneOf[T any](d *drawing, choices ...T) T { return choices[d.random.IntN(len(choices))] }

func (d *drawing) oneIn(n int) bool { return d.random.IntN(n) == 0 }

func (d *drawing) size() int64 { return oneOf(d, sizes...) }

func (d *drawing) limit() int64 {
	if d.oneIn(7) {
		return 0
	}
	return d.size()
}

func (d *drawing) add(c Customer, round int, steps ...Step) {
	for _, s := range steps {
		s.Customer = c
		s.Round = round
		d.steps = append(d.steps, s)
	}
}

func (d *drawing) events() {
	for _, op := range []Op{EndMonth, StepDown, AddRegion, RemoveRegion, AddAgent, Idle} {
		if d.oneIn(3) {
			d.add(Customer{}, 1+d.random.IntN(historyRounds), Step{Op: op, Region: d.random.IntN(mostRegions)})
		}
	}
	d.add(Customer{}, historyRounds, Step{Op: LoseQuorum})
	for _, i := range d.random.Perm(historyRounds)[:3] {
		d.editRounds = append(d.editRounds, 1+i)
	}
}

func (d *drawing) rule() Rule {
	gradual := oneOf(d, withoutPeriods...)
	r := Rule{
		Algorithm:       oneOf(d, FixedWindow, FixedWindow, FixedWindow, FixedWindow, Prepaid, gradual, gradual),
		Limit:           oneOf(d, 1_000_000, d.limit()),
		FreeLimit:       oneOf(d, 10_000, d.limit()),
		StandingPercent: oneOf[int64](d, 0, 0, 0, 90),
		Metered:         d.oneIn(4),
	}
	r.LocalFirst = r.HasPeriods() && d.oneIn(2)
	r.Plans = r.Algorithm != Prepaid && d.oneIn(3)
	return r
}

func (d *drawing) edits(domain string, r Rule) {
	for _, round := range d.editRounds {
		choices := []Step{
			{Op: Rename}, {Op: AddMeter}, {Op: RemoveAndRestore}, {Op: SetStanding, N: oneOf[int64](d, 10, 50, 100)},
			{Op: Resize, N: d.limit()}, {Op: Resize, N: d.limit()}, {Op: Resize, N: r.Limit},
		}
		if r.HasPeriods() {
			choices = append(choices, Step{Op: SwitchMode})
		} else {
			choices = append(choices, Step{Op: SwitchAlgorithm, N: int64(d.random.IntN(len(withoutPeriods)))})
		}
		if r.Plans {
			choices = append(choices, Step{Op: RenameCounter}, Step{Op: ResizeFree, N: d.limit()})
		}
		for range oneOf(d, 0, 1, 1, 2) {
			d.add(Customer{Domain: domain}, round, oneOf(d, choices...))
		}
	}
}
