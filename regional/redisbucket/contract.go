package redisbucket

import "github.com/quorate/quorate/regional/internal/contract"

var (
	_ contract.Store       = (*Store)(nil)
	_ contract.BudgetStore = (*budgetStore)(nil)
)
