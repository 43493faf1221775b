// Package budgets has no code. Its tests show on real processes that a customer's monthly budget is exact after
// fail-overs, lost data, edits, changes of regions and a restore, and that a company's invoices and events are right
// after a month with many of these. They have the build tag budgets: run make test-budgets.
package budgets
