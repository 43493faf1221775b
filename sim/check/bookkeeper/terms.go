package bookkeeper

import "cmp"

// Terms is what a seller has granted a customer.
type Terms struct {
	// Rule is the limit of the rule, or of its smallest plan.
	Rule int64
	// Custom is the limit of their record, or nil. What it points to never changes.
	Custom *int64
}

// CustomOr returns the custom limit, which takes precedence over that of any plan or rule.
func (t Terms) CustomOr(limit int64) int64 {
	if t.Custom != nil {
		return *t.Custom
	}
	return limit
}

// LimitOf returns the limit of a request. plan is the limit of the plan that it names, or 0 if it names none.
func (t Terms) LimitOf(plan int64) int64 { return t.CustomOr(cmp.Or(plan, t.Rule)) }

// TemporaryLimits has the temporary limits of plans, by their names.
type TemporaryLimits map[string]int64

// LimitOf returns the temporary limit of a plan, or else its own.
func (t TemporaryLimits) LimitOf(plan Plan) int64 {
	if limit, isSet := t[plan.Name]; isSet {
		return limit
	}
	return plan.Limit
}
