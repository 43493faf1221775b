package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A period is stated under the largest plan that counts. Of two that are equal, it takes the one that the customer had
// last.
//
//   - The customer's last plan counts, and so does each that they had after the period's first hour.
//   - A plan with overage also counts if the first hour's costs exceeded its size.
//   - If a plan with overage counts, one without counts only if it came after all of those, and its size covers all
//     that was used under plans with overage.
//
// All of this follows from sums and maxima, so the order of the reports does not matter.

// firstHour is how long a plan may linger into a period without becoming the period's plan.
const firstHour = 3600 * quota.Second

// Plan is what an account knows of a plan, even after its rule is gone. It is immutable. The fields are as in
// rules.Plan.
type Plan struct {
	ID            rules.PlanID
	Name          string
	Size, Limit   quota.Tokens
	ServesOverage bool
}

// PlanUse is what a customer has done under one plan in the running period.
type PlanUse struct {
	Plan *Plan
	// Used is its final costs, and Early is the part of them that was made in the first hour. Refunds lower neither.
	Used, Early quota.Tokens
	// Last is the Unix time at which the customer last had the plan.
	Last quota.Micros
}

func (p *Plan) id() rules.PlanID {
	if p == nil {
		return 0
	}
	return p.ID
}

// digest mixes the plan into h, unless it is nil. role tells apart the plans of a statement.
func (p *Plan) digest(h uint64, role int64) uint64 {
	if p == nil {
		return h
	}
	h = digest(p.Name, int64(h), role, int64(p.ID), int64(p.Size), int64(p.Limit))
	if p.ServesOverage {
		h = mix(h, 1)
	}
	return h
}

func (p *Plan) invalid() bool {
	return p != nil && (p.ID == 0 || p.ID > rules.MaxPlanID || usage.IsOutside(0, p.Size, p.Limit))
}

func (u PlanUse) invalid() bool {
	return u.Plan == nil || u.Plan.invalid() || isNoSum(0, u.Used, u.Early) || u.Last < 0
}

// findPlan returns the position of a plan in Plans, and whether it is there.
func (s *Statement) findPlan(id rules.PlanID) (int, bool) {
	return slices.BinarySearchFunc(s.Plans, id, func(u PlanUse, id rules.PlanID) int { return cmp.Compare(u.Plan.ID, id) })
}

// knownPlan returns what the statement has of a plan, or nil.
func (s *Statement) knownPlan(id rules.PlanID) *Plan {
	if id == s.Newest.id() {
		return s.Newest
	}
	if id == s.Largest.id() {
		return s.Largest
	}
	if i, has := s.findPlan(id); has {
		return s.Plans[i].Plan
	}
	if i, has := s.findOutlasting(id); has {
		return s.Outlasting[i].Plan
	}
	return nil
}

// lookUpPlan returns a plan as the rules have it now. If they lack it, it returns what the account knows of it, or else
// a plan without a name that has the limit named.
func (a *account) lookUpPlan(t *accountContext, id rules.PlanID, named quota.Tokens) *Plan {
	if id == 0 {
		return nil
	}
	known := a.statement.knownPlan(id)
	p, inRules := t.relatives.planOf(a, id)
	switch {
	case known != nil && (!inRules || p == *known):
		return known
	case !inRules:
		return &Plan{ID: id, Size: named, Limit: named}
	}
	return new(p)
}

// refreshPlans updates the plans of the statement, after a change of the account's plan or of the rules.
func (a *account) refreshPlans(t *accountContext) {
	s := &a.statement
	newest := a.lookUpPlan(t, a.planID, a.chosen)
	s.Largest = a.lookUpPlan(t, s.Largest.id(), 0)
	s.Plans = slices.Clone(s.Plans) // the planner chooses plans in shallow copies of accounts
	for i, use := range s.Plans {
		s.Plans[i].Plan = a.lookUpPlan(t, use.Plan.ID, 0)
	}
	s.Outlasting = slices.Clone(s.Outlasting)
	for i, o := range s.Outlasting {
		s.Outlasting[i].Plan = a.lookUpPlan(t, o.Plan.ID, 0)
	}
	s.Newest = newest
}

// hasStalePlans reports whether refreshPlans would change anything.
func (a *account) hasStalePlans(t *accountContext) bool {
	s := &a.statement
	isStale := func(p *Plan) bool { return p != nil && *a.lookUpPlan(t, p.ID, 0) != *p }
	if a.lookUpPlan(t, a.planID, a.chosen) != s.Newest || a.lookUpPlan(t, s.Largest.id(), 0) != s.Largest {
		return true
	}
	if slices.ContainsFunc(s.Outlasting, func(o Outlasting) bool { return isStale(o.Plan) }) {
		return true
	}
	return slices.ContainsFunc(s.Plans, func(use PlanUse) bool { return isStale(use.Plan) })
}

// dateLargestPlan moves Largest into Plans if the period is unused, because a billing date can still move its start.
// The plan gets the latest time at which it can have been named, so this must be called before chosenAt changes.
func (newestVersion) dateLargestPlan(a *account) {
	s := &a.statement
	if s.Largest == nil || !a.isUnused() {
		return
	}
	s.Plans = []PlanUse{{Plan: s.Largest, Last: max(a.chosenAt, a.period.Start+firstHour)}}
	s.Largest = nil
}

// notePlan records that the customer has had the plan of an entry, and has used an amount under it.
func (newestVersion) notePlan(t *accountContext, a *account, e usage.Entry, used quota.Tokens) {
	if !a.period.HasStatement || e.Plan == 0 {
		return
	}
	s := &a.statement
	if s.Largest != nil { // the period spans the upgrade, and does not know under which plans its costs were made
		s.Plans = []PlanUse{{Plan: s.Largest, Used: a.runningCharges(), Last: a.period.Start + firstHour}}
		s.Largest = nil
	}
	i, has := s.findPlan(e.Plan)
	if !has {
		s.Plans = slices.Insert(s.Plans, i, PlanUse{Plan: a.lookUpPlan(t, e.Plan, e.Chosen)})
	}
	use := &s.Plans[i]
	at := s.Change.lastHad(e)
	use.Last = max(use.Last, at)
	use.Used = a.sums.add(use.Used, max(0, used))
	if at < a.period.Start+firstHour {
		use.Early = a.sums.add(use.Early, max(0, used))
	}
}

// periodPlan returns the plan of the running period, or nil.
func (a *account) periodPlan() *Plan {
	s := &a.statement
	if len(s.Plans) == 0 {
		return largerPlan(s.Largest, s.Newest)
	}
	early, withOverage := a.costsOfPlans()
	var buffer [4]PlanUse
	counting := a.appendCountingPlans(buffer[:0], early)

	var lastOverage quota.Micros // 0 if no plan with overage counts
	for _, use := range counting {
		if use.Plan.ServesOverage {
			lastOverage = max(lastOverage, use.Last)
		}
	}
	counting = slices.DeleteFunc(counting, func(use PlanUse) bool {
		isOutranked := use.Last <= lastOverage || use.Plan.Size < withOverage
		return lastOverage != 0 && !use.Plan.ServesOverage && isOutranked
	})
	if len(counting) == 0 {
		return nil
	}
	return slices.MaxFunc(counting, func(x, y PlanUse) int {
		return cmp.Or(cmp.Compare(x.Plan.Size, y.Plan.Size), cmp.Compare(x.Last, y.Last))
	}).Plan
}

// costsOfPlans returns the costs of the first hour, and those under plans with overage. Refunds name no plan, so they
// lower either only down to the period's charges.
func (a *account) costsOfPlans() (early, withOverage quota.Tokens) {
	for _, use := range a.statement.Plans {
		early = a.sums.add(early, use.Early)
		if use.Plan.ServesOverage {
			withOverage = a.sums.add(withOverage, use.Used)
		}
	}
	charged := a.runningCharges()
	return min(early, charged), min(withOverage, charged)
}

// appendCountingPlans appends the plans that count by the first two rules above, given the first hour's costs.
func (a *account) appendCountingPlans(all []PlanUse, early quota.Tokens) []PlanUse {
	s := &a.statement
	for _, use := range s.Plans {
		if a.planCounts(use, early) {
			all = append(all, use)
		}
	}
	if s.Newest != nil {
		all = append(all, PlanUse{Plan: s.Newest, Last: never})
	}
	return all
}

// planCounts reports whether a plan counts even if it is not the customer's last one.
func (a *account) planCounts(use PlanUse, early quota.Tokens) bool {
	isExceeded := use.Plan.ServesOverage && early > use.Plan.Size
	return isExceeded || use.Last >= a.period.Start+firstHour
}

// hasLargerUnnamedPlan reports whether the newest request has named only its limit, and that outranks a known plan. The
// period then has that limit (periodLimit), so it must not bear the name of the smaller plan. Such a request comes from
// a region whose rules have no counter yet, or from before cluster version 15.
func (newestVersion) hasLargerUnnamedPlan(a *account, known *Plan) bool {
	return a.planID == 0 && a.chosen > known.Limit && !known.ServesOverage
}
