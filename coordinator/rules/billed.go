package rules

// IsBilled reports whether a budget is of a kind that somebody invoices: a meter, a shadow budget, or one with
// `counter`, `overage` or `notify_at`. Its accounts keep their closed periods longer, and announce their ends. It is
// false for the zero Budget.
func (b Budget) IsBilled() bool {
	l := b.Limit
	if l == nil {
		return false
	}
	isShadow := b.Rule != nil && b.Rule.Shadow
	return l.NeverDenies() || isShadow || l.Counter != "" || len(l.notifyAt) > 0
}
