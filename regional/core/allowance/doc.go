// Package allowance is the agent's side of budgets: it spends a region's allowances, and reports the usage to the
// coordinators. It is pure, and may change at any time. The package comment of coordinator/core/budget describes the
// protocol and numbers its rules. Tests that need both sides are in that package, too.
//
//	reporter*.go  rounds, the in-memory fallback and abandoned calls; begin with reporter.go
//	lines*.go     the store in memory, which is the reference for Redis
package allowance
