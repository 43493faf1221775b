package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Where plans share a counter, an account has the plan that its last request named. When an edit or a temporary limit
// changes that plan, this file gives the account the new limit. If the plan is removed, the account keeps its limit,
// and gets allowances by the smallest plan until its next request.
//
// Requests from before cluster version 15 name only the limit. Their accounts follow as far as that tells the plan:
//
//	before            after             an account of 1,000 gets
//	pro 1,000         pro 50            50
//	pro, team 1,000   pro 50            allowances by 50, and all else by 1,000, until its next request
//
// plans_former.go does the same for such entries, if they name an old limit.

// planIndex has the results of rules.Set.Plans.
type planIndex struct {
	byClass map[string][]rules.Plan
	byKey   map[quota.Key][]rules.Plan
}

// indexPlans returns the plans that the books follow through edits.
func (newestVersion) indexPlans(set *rules.Set) (x planIndex) {
	x.byClass, x.byKey = set.Plans()
	return x
}

// of returns the plans of a key of a class, or nil if that has no counter.
func (x planIndex) of(k quota.Key, class string) []rules.Plan {
	if own := x.byKey[k]; own != nil {
		return own
	}
	return x.byClass[class]
}

// keepsPlansOf reports whether all counters of an older index have the same plans in x, apart from temporary limits.
func (x planIndex) keepsPlansOf(was planIndex) bool {
	for class, plans := range was.byClass {
		if !slices.EqualFunc(plans, x.byClass[class], isSamePlan) {
			return false
		}
	}
	return true
}

func isSamePlan(x, y rules.Plan) bool {
	return x.Rule == y.Rule && x.Limit.Burst == y.Limit.Burst && x.ServesOverage == y.ServesOverage
}

// planWithID returns one of some plans, or nil.
func planWithID(plans []rules.Plan, id rules.PlanID) *rules.Plan {
	for i := range plans {
		if plans[i].Limit.PlanID() == id {
			return &plans[i]
		}
	}
	return nil
}

// planOf implements relatives.
func (b *Books) planOf(a *account, id rules.PlanID) (Plan, bool) {
	p := planWithID(b.plans.of(a.key, a.limit.Class()), id)
	if p == nil {
		return Plan{}, false
	}
	return Plan{ID: id, Name: p.Name, Size: p.Size, Limit: p.Limit.Burst, ServesOverage: p.ServesOverage}, true
}

// limitOfPlan returns the limit that the plan with an id has among some. named is the limit that it last had.
func limitOfPlan(plans []rules.Plan, id rules.PlanID, named quota.Tokens) usage.PlanLimit {
	if p := planWithID(plans, id); p != nil {
		return usage.PlanLimit{ID: id, Highest: p.Limit.Burst}
	}
	removed := spanOf([]quota.Tokens{noPlan}, named, plans)
	removed.ID = id
	return removed
}

func hasPlanOfLimit(plans []rules.Plan, limit quota.Tokens) bool {
	return slices.ContainsFunc(plans, func(p rules.Plan) bool { return p.Limit.Burst == limit })
}

// hasSeveralPlans implements relatives. A plan of 0 does not count, because it has no thresholds.
func (b *Books) hasSeveralPlans(a *account) bool {
	isOther := func(p rules.Plan) bool { return p.Limit.Burst != 0 && p.Limit.Burst != a.limit.Burst }
	return slices.ContainsFunc(b.plans.of(a.key, a.limit.Class()), isOther)
}

// smallestPlan returns the smallest limit above 0, or nil. A plan of 0 would leave the others no default allowance.
func smallestPlan(plans []rules.Plan) (smallest *rules.Limit) {
	for _, p := range plans {
		if p.Limit.Burst > 0 && (smallest == nil || p.Limit.Burst < smallest.Burst) {
			smallest = p.Limit
		}
	}
	return smallest
}

// planEdit has the plans of a key before and after a change of the configuration.
type planEdit struct{ was, now []rules.Plan }

// leadsTo reports whether customers of the plan old can be on the plan next after the edit.
func (e planEdit) leadsTo(old, next rules.Plan) bool {
	existed := func(p rules.Plan) bool { return p.Rule == next.Rule }
	return old.Rule == next.Rule || old.Wildcard && !slices.ContainsFunc(e.was, existed)
}

// apply returns what an account's plan limit becomes.
func (e planEdit) apply(had usage.PlanLimit) usage.PlanLimit {
	if had.ID != 0 {
		return e.applyByName(had)
	}
	isKnown := hasPlanOfLimit(e.was, had.Highest)
	if (isKnown || had.Lowest != 0) && slices.EqualFunc(e.was, e.now, isSamePlan) {
		return had
	}
	var limits []quota.Tokens
	for _, old := range e.was {
		if !had.MayBe(old.Limit.Burst) {
			continue
		}
		isKnown = isKnown || old.Limit.Burst == 0
		found := len(limits)
		for _, next := range e.now {
			if e.leadsTo(old, next) {
				limits = append(limits, next.Limit.Burst)
			}
		}
		if len(limits) == found {
			limits = append(limits, noPlan)
		}
	}
	if !isKnown {
		limits = append(limits, noPlan)
	}
	return spanOf(limits, had.Highest, e.now)
}

// applyByName is apply for an account that knows its plan. If that is a wildcard, a new rule may take the customer, so
// their allowances go by the smallest such rule until their next request.
func (e planEdit) applyByName(had usage.PlanLimit) usage.PlanLimit {
	next := limitOfPlan(e.now, had.ID, had.Highest)
	old := planWithID(e.was, had.ID)
	if old == nil || !old.Wildcard {
		return next
	}
	lowest := min(cmp.Or(next.Lowest, next.Highest), cmp.Or(had.Lowest, next.Highest))
	for _, p := range e.now {
		if e.leadsTo(*old, p) && p.Limit.Burst > 0 {
			lowest = min(lowest, p.Limit.Burst)
		}
	}
	if lowest < next.Highest {
		next.Lowest = lowest
	}
	return next
}

// noPlan is the limit of a plan that is unknown, removed or disabled.
const noPlan = quota.Tokens(0)

// spanOf returns the planLimit of a customer who has one of some limits, of which there is at least one. With noPlan
// among them, the customer keeps the number that was last named, and their next request can be under any of the plans.
func spanOf(limits []quota.Tokens, named quota.Tokens, plans []rules.Plan) usage.PlanLimit {
	p := usage.PlanLimit{Highest: slices.Max(limits), Lowest: slices.Min(limits)}
	if p.Lowest == noPlan {
		p.Highest = max(p.Highest, named)
		p.Lowest = p.Highest
		if smallest := smallestPlan(plans); smallest != nil {
			p.Lowest = min(p.Lowest, smallest.Burst)
		}
		return p
	}
	if p.Lowest == p.Highest {
		p.Lowest = 0
	}
	return p
}

// followPlans maps the plan of an account that has its current limit. was are the plans that it had.
func (b *Books) followPlans(a *account, was []rules.Plan) {
	now := b.plans.of(a.key, a.limit.Class())
	if !a.hasPlan() || now == nil {
		return
	}
	next := planEdit{was, now}.apply(a.plan())
	if next != a.plan() || a.hasStalePlans(&b.accountContext) {
		b.change(a.key, a, func() { a.followPlan(&b.accountContext, next) })
		b.behaviour.requireFit(b, a)
	}
}

// followSinglePlans is followPlans for the keys that have or had a temporary limit, unless they have yet to catch up.
func (b *Books) followSinglePlans(single map[quota.Key]bool, was planIndex) {
	for k := range single {
		if a := b.account(k); a != nil && !b.isBehind(a) {
			b.followPlans(a, was.of(k, a.limit.Class()))
		}
	}
}

// previousPlansOf returns the plans of an account that is behind. A budget that is getting a counter was its only plan.
func (b *Books) previousPlansOf(a *account) []rules.Plan {
	if a.limit != nil && !a.limit.Chosen() && b.plans.byClass[b.moves.To(a.limit.Class())] != nil {
		if rule, l := b.previousRules.Counting(a.key); l != nil {
			return []rules.Plan{{Rule: rule.ID, Limit: l}}
		}
	}
	return b.previousPlans.of(a.key, a.limit.Class())
}

// currentPlansOf returns the plans of the account into which a key is booked.
func (b *Books) currentPlansOf(k quota.Key) []rules.Plan {
	if a := b.account(k); a != nil && a.limit != nil && !b.isBehind(a) {
		return b.plans.of(k, a.limit.Class())
	}
	k = cmp.Or(b.successorByRules(k), k)
	return b.plans.of(k, b.limitOf(k).Class())
}
