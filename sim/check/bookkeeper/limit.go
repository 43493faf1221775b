package bookkeeper

// PlanID names a plan. 0 stands for none.
type PlanID uint64

// Rule is the rule that counts an account.
type Rule struct {
	Limit int64
	// Plans has the limit of each plan that shares the account, including its temporary one. A plan of 0 is disabled.
	// It is immutable.
	Plans map[PlanID]int64
	// IsChosen is set if requests choose the limit, by their plan or by an override.
	IsChosen bool
}

// enabledPlans returns the lowest and the highest limit above 0 among the plans, or 0 twice.
func (r *Rule) enabledPlans() (lowest, highest int64) {
	for _, limit := range r.Plans {
		if limit > 0 && (lowest == 0 || limit < lowest) {
			lowest = limit
		}
		highest = max(highest, limit)
	}
	return lowest, highest
}

// Request is a request that is booked.
type Request struct {
	Plan PlanID
	// Limit is that of its override, or the one that its plan had in the region's rules. It is 0 if it has neither.
	Limit int64
	// At is its time, or 0 if that is unknown.
	At int64
}

// Limit follows the limit of one account through edits and booked requests. A customer has the plan of their newest
// request, with the limit that the rules give it now. That is a range only while the plan is removed or disabled,
// because they can then return under any other. Copies of a Limit are independent.
type Limit struct {
	Terms
	// rule is the zero Rule while none counts the account.
	rule Rule
	// newest is the request that has chosen the plan.
	newest Request
	// lowest and highest bound the limit of that plan.
	lowest, highest int64
	// isDeleted is set if the idle account was deleted after a plan was chosen, so any request may choose the next.
	isDeleted bool
}

// Edit follows an edit of the rules. It takes the zero Rule if none counts the account.
func (l *Limit) Edit(rule Rule) {
	l.rule = rule
	smallest, _ := rule.enabledPlans()
	l.Rule = max(rule.Limit, smallest)
	l.followPlan()
}

// Choose adopts the plan of a request that is booked at now, unless a newer one has chosen a plan. It reports whether
// the highest limit has changed.
func (l *Limit) Choose(r Request, now int64) (hasChanged bool) {
	isNewest := !l.HasPlan() || l.isDeleted || r.At != 0 && r.At >= l.newest.At
	if !isNewest || !r.choosesLimit() {
		return false
	}
	was := l.highest
	l.isDeleted = false
	l.newest = r
	l.newest.At = min(r.At, now)
	l.lowest = r.Limit
	l.highest = r.Limit
	l.followPlan()
	return l.highest != was
}

func (r Request) choosesLimit() bool { return r.Plan != 0 || r.Limit > 0 }

// followPlan gives the account the present limit of its plan.
func (l *Limit) followPlan() {
	if !l.HasPlan() || len(l.rule.Plans) == 0 {
		return
	}
	limit, exists := l.rule.Plans[l.newest.Plan]
	smallest, largest := l.rule.enabledPlans()
	switch {
	case limit > 0:
		l.lowest = limit
		l.highest = limit
	case exists:
		l.lowest = 0
		l.highest = max(l.highest, largest)
	default:
		l.lowest = min(l.lowest, smallest)
		l.highest = max(l.highest, largest)
	}
}

// Delete records that the idle account was deleted, along with its plan.
func (l *Limit) Delete() { l.isDeleted = true }

// HasPlan reports whether a request has ever chosen the limit.
func (l *Limit) HasPlan() bool { return l.newest.choosesLimit() }

// AwaitsPlan reports whether the limit is left to the next request.
func (l *Limit) AwaitsPlan() bool {
	return l.rule.IsChosen && l.Custom == nil && (!l.HasPlan() || l.isDeleted)
}

// Least returns the lowest limit that the account can have.
func (l *Limit) Least() int64 { return l.underPlan(l.lowest) }

// Most returns the highest limit that the account can have.
func (l *Limit) Most() int64 { return l.underPlan(l.highest) }

func (l *Limit) underPlan(limit int64) int64 {
	if !l.rule.IsChosen || !l.HasPlan() {
		return l.LimitOf(0)
	}
	return l.CustomOr(limit)
}

// MostToGrant returns the limit that the allowances must fit. Even within a range, it is that of a present plan.
func (l *Limit) MostToGrant() int64 {
	_, largest := l.rule.enabledPlans()
	if largest == 0 {
		return l.Most()
	}
	return l.CustomOr(min(l.Most(), largest))
}
