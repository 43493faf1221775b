package quoratev1

import "github.com/quorate/quorate/coordinator/quota"

// TotalUsed returns used_microtokens with its carry.
func (m *BudgetUsage) TotalUsed() quota.Total {
	return quota.Total{Tokens: quota.Tokens(m.GetUsedMicrotokens()), Carry: m.GetUsedCarry()}
}

// TotalCharged returns charged_microtokens with its carry.
func (m *BudgetUsage) TotalCharged() quota.Total {
	return quota.Total{Tokens: quota.Tokens(m.GetChargedMicrotokens()), Carry: m.GetChargedCarry()}
}

// TotalFromBalance returns from_balance_microtokens with its carry.
func (m *BudgetUsage) TotalFromBalance() quota.Total {
	return quota.Total{Tokens: quota.Tokens(m.GetFromBalanceMicrotokens()), Carry: m.GetFromBalanceCarry()}
}

// TotalOverage returns the part of the charges that is neither included nor paid from the balance. ok is false if the
// period has no statement.
func (m *BudgetUsage) TotalOverage() (overage quota.Total, ok bool) {
	if m == nil || m.IncludedMicrotokens == nil {
		return overage, false
	}
	return m.TotalCharged().Sub(m.TotalFromBalance()).Add(-quota.Tokens(m.GetIncludedMicrotokens())), true
}
