// Package usage has what agents and coordinators exchange about budgets: the checks that a region's Store answers, the
// batches of usage that it reports, and the allowances that it gets back. It is pure, and may change at any time.
//
// The agent's side is regional/core/allowance, and the coordinators' side is coordinator/core/budget, whose package
// comment describes the protocol and numbers its rules. They share nothing but this package.
//
//	store.go     the port of a region's store: a check and its verdict
//	entry.go     what a region has spent of one key
//	message*.go  the request and the response of a round
//	terms.go     what a region knows of a customer's limit
package usage
