package draw

import "github.com/quorate/quorate/coordinator/quota"

// Customer records whose limits no request or planner helps to enforce.
var (
	// SilentCustomers get a low custom limit long before their first request.
	SilentCustomers = add(Feature{Name: "silent customers with low limits", Needs: all(OwnLimits)})
	// RandomCustomerWishes is RandomWishes for the accounts of a company.
	RandomCustomerWishes = add(Feature{
		Name: "planners that wish at random for customers", OneIn: 3, Needs: all(Company), Not: all(Calm),
	})
	// BudgetRecords gives custom limits to the keys of Budgets, which have every algorithm.
	BudgetRecords = add(Feature{
		Name: "custom limits of budgets", OneIn: 2, Needs: all(Budgets), Since: quota.InvoiceVersion,
	})
)
