// Package budgetview formats quoratectl's output for budgets: usage, customers, events and erasures.
//
// Each function ToX converts an RPC response to the type X, which is marshaled as JSON or YAML for scripts. Its Draw
// method prints the human-readable form.
package budgetview
