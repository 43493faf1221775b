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
