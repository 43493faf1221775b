package budget

import "github.com/quorate/quorate/coordinator/rules"

// Frozen: logs of cluster version 11 and older must keep their meaning. This file has the ways in which version11 lets
// a customer exceed a limit.

// requireFit leaves the cap to the planner.
func (version11) requireFit(*Books, *account) {}

func (v version11) requireFitAfterEdit(b *Books, a *account) {
	v.requireFitAfterHandover(b, int(a.shard), a)
}

func (version11) requireFitAfterHandover(b *Books, shard int, a *account) {
	if b.headroom(nil, a.key, a) >= 0 {
		return
	}
	for _, r := range b.regions {
		r.lines[shard].markStale()
	}
}

func (version11) limitPostponing(_ *Books, _ *region, all []Booking) []Booking { return all }

// indexPlans finds none, so an account keeps the limit that its last request named, whatever becomes of that plan.
func (version11) indexPlans(*rules.Set) planIndex { return planIndex{} }

// clipsHint is for agents of 0.8.0 and older, which can count usage above the plan against the balance.
func (version11) clipsHint(*account) bool { return true }
