package bookkeeper

import "slices"

// Rule is the rule that counts an account.
type Rule struct {
	Limit int64
	// HasCounter is set if plans share the account, and IsOverride if its requests bring their own limit.
	HasCounter, IsOverride bool
}

// Request is a booked request that names a plan.
type Request struct {
	// Limit is the limit that its plan had in the region's rules.
	Limit int64
	// At is its time, or 0 if that is unknown. IsUndated is set if its whole entry has no time.
	At        int64
	IsUndated bool
}

// Limit bounds the limit of one account. A booked request names its plan only by the limit that the plan had in the
// region's rules. Limit knows every limit that each plan has had, and so which plans the customer can be on. It holds
// the account to their present limits. Call Edit first.
type Limit struct {
	Terms
	// rule is nil while none counts the account.
	rule *Rule
	// offers has the limits of all plans after each edit that has changed one. 0 is a disabled plan.
	offers [][]int64
	plan
	// chosenAt is the time of the request that has chosen the plan.
	chosenAt int64
	// isDeleted is set if the idle account was deleted after a plan was chosen, so any request may choose the next.
	isDeleted bool
}

// plan is what the booked requests say about the plan of an account.
type plan struct {
	// candidates has the indexes of the plans that it can be. It is immutable.
	candidates []int
	// inDoubt is set if the books need not know that much, and may keep the limit that was named.
	inDoubt bool
	// lowest and highest bound its present limit. They are 0 until a request has named one.
	lowest, highest int64
}

// Least returns the limit under the smallest plan that the account can have.
func (l *Limit) Least() int64 { return l.underPlan(l.lowest) }

// Most returns the limit under the largest plan that the account can have.
func (l *Limit) Most() int64 { return l.underPlan(l.highest) }

func (l *Limit) underPlan(limit int64) int64 {
	if !l.isChosen() {
		return l.LimitOf(0)
	}
	return l.LimitOf(limit)
}

// MostToGrant returns the limit that the allowances must fit. Even in doubt, it is that of a present plan.
func (l *Limit) MostToGrant() int64 {
	enabled := withoutDisabled(l.offer())
	if !l.isChosen() || len(enabled) == 0 {
		return l.Most()
	}
	return l.CustomOr(min(l.Most(), slices.Max(enabled)))
}

// isChosen reports whether requests choose the limit.
func (l *Limit) isChosen() bool { return l.rule != nil && (l.rule.HasCounter || l.rule.IsOverride) }

// HasPlan reports whether a request has ever named a plan.
func (l *Limit) HasPlan() bool { return l.highest > 0 }

// AwaitsPlan reports whether the limit is left to the next request.
func (l *Limit) AwaitsPlan() bool {
	return l.isChosen() && l.Custom == nil && (!l.HasPlan() || l.isDeleted)
}

// Delete records that the idle account was deleted, along with its plan.
func (l *Limit) Delete() { l.isDeleted = true }

// RollBack returns to an earlier copy, as a restore of a backup does. Regions can still name the limits of later edits.
func (l *Limit) RollBack(earlier Limit) {
	earlier.offers = l.offers
	*l = earlier
}

// Edit follows an edit of the rules. rule is nil if none counts the account. offer has the limit of each plan,
// including its temporary one, always in the same order.
func (l *Limit) Edit(rule *Rule, offer []int64) {
	l.rule = rule
	if len(l.offers) == 0 || !slices.Equal(l.offer(), offer) {
		l.offers = append(l.offers, offer)
	}
	if rule == nil {
		return
	}
	l.Rule = rule.Limit
	if enabled := withoutDisabled(offer); rule.HasCounter && len(enabled) > 0 {
		l.Rule = max(rule.Limit, slices.Min(enabled))
	}
	l.followPlans()
}

// Choose adopts the plan of a request that is booked at now, unless a newer one has chosen a plan. It reports whether
// the highest limit of that plan has changed.
func (l *Limit) Choose(r Request, now int64) (hasChanged bool) {
	isNewest := r.IsUndated || !l.HasPlan() || r.At != 0 && r.At >= l.chosenAt
	if r.Limit <= 0 || !isNewest && !l.isDeleted {
		return false
	}
	was := l.highest
	l.isDeleted = false
	l.chosenAt = min(r.At, now)
	isOffered := slices.Contains(l.offer(), r.Limit)
	l.plan = plan{lowest: r.Limit, highest: r.Limit, inDoubt: !isOffered, candidates: l.plansWith(r.Limit)}
	l.followPlans()
	return l.highest != was
}

// offer returns the present limits of the plans.
func (l *Limit) offer() []int64 { return l.offers[len(l.offers)-1] }

// plansWith returns the indexes of the plans that have ever had a limit.
func (l *Limit) plansWith(limit int64) (plans []int) {
	for _, offer := range l.offers {
		for i, had := range offer {
			if had == limit && !slices.Contains(plans, i) {
				plans = append(plans, i)
			}
		}
	}
	return plans
}

// followPlans gives the account the present limits of its candidates.
func (l *Limit) followPlans() {
	if !l.HasPlan() || l.rule == nil || l.rule.IsOverride {
		return
	}
	offer := l.offer()
	var limits []int64
	for _, i := range l.candidates {
		limits = append(limits, offer[i])
	}
	if l.inDoubt || slices.Contains(limits, 0) { // the customer of a disabled plan can return under any other
		l.inDoubt = true
		limits = append(withoutDisabled(offer), l.lowest, l.highest)
	}
	l.lowest = slices.Min(limits)
	l.highest = slices.Max(limits)
	l.candidates = nil
	for i, limit := range offer { // the books cannot tell plans with the same limit apart
		if l.lowest <= limit && limit <= l.highest {
			l.candidates = append(l.candidates, i)
		}
	}
}

// withoutDisabled returns a copy without the limits of 0.
func withoutDisabled(limits []int64) []int64 {
	return slices.DeleteFunc(slices.Clone(limits), func(n int64) bool { return n == 0 })
}
