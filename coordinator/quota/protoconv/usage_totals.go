package protoconv

import (
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// TotalUsed returns used_microtokens with its carry.
func TotalUsed(m *quoratev1.BudgetUsage) quota.Total {
	return quota.Total{Tokens: quota.Tokens(m.GetUsedMicrotokens()), Carry: m.GetUsedCarry()}
}

// TotalCharged returns charged_microtokens with its carry.
func TotalCharged(m *quoratev1.BudgetUsage) quota.Total {
	return quota.Total{Tokens: quota.Tokens(m.GetChargedMicrotokens()), Carry: m.GetChargedCarry()}
}

// TotalFromBalance returns from_balance_microtokens with its carry.
func TotalFromBalance(m *quoratev1.BudgetUsage) quota.Total {
	return quota.Total{Tokens: quota.Tokens(m.GetFromBalanceMicrotokens()), Carry: m.GetFromBalanceCarry()}
}

// TotalOverage returns the part of the charges that is neither included nor paid from the balance. ok is false if the
// period has no statement.
func TotalOverage(m *quoratev1.BudgetUsage) (overage quota.Total, ok bool) {
	if m == nil || m.IncludedMicrotokens == nil {
		return overage, false
	}
	return TotalCharged(m).Sub(TotalFromBalance(m)).Add(-quota.Tokens(m.GetIncludedMicrotokens())), true
}
