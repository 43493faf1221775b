// Package world runs a plan: it runs the production code over virtual time, injects faults, and shows the checkers
// what happens. Package sim has the overview, and the guarantees.
//
//	world.go, run.go             a run from its beginning to its report
//	leader.go, region.go, agent* models of the processes; store_* and budgets_store.go model Redis
//	activity.go                  how a feature of package draw gets its part in a run
//	operator*.go                 edits, limits of single keys, removed regions, restores, the upgrade
//	explore*.go                  the requests for budgets
//	company.go, observer.go      connect package company, which feeds invoicecheck
//	rates.go                     feeds package ratecheck; budgets.go feeds bookcheck
//	audit.go                     feeds package ledgercheck, and counts what customers get
//	remote_charges*.go           feed package chargecheck
//	tokens.go, generations.go    the checks that compare the ledger with stores and keys
//	liveness.go, served.go       the checks for liveness and wrong denials
package world
