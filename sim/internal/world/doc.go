// Package world runs a plan: it runs the production code over virtual time, injects faults, and shows the checkers
// what happens. Package sim has the overview, and the guarantees.
//
//	load, company ─► agent ─► store        operator, company
//	                   └─────► network ─► leader ◄─┘
//	                                        └─► log ─► reference ledger (World.truth)
//
// The checks see each step of this, with the true time. A file's prefix names its part.
//
// A run:
//
//	run.go, world.go    from the plan to the report, with the faults of the network and the clocks
//	activity.go         how a feature of package draw gets its part in a run
//	process.go          goroutines that the event loop runs one at a time
//	report*.go          the results; trace.go tells a run event by event
//	player.go           a run without checkers, whose requests come from outside
//
// The models, which drive the production code as its adapters do:
//
//	agent*.go           an agent's process: decisions, syncs, rounds, settlements, and its end
//	region.go           a region, and the failures of its Redis
//	store*.go           the calls of that Redis; store_loss.go and store_write_ids.go follow what it may have lost
//	leader*.go          a coordinator in one term
//
// Who uses the cluster:
//
//	load*.go            callers: steady requests, refunds, the budget workload, gateways, workers that wait
//	operator*.go        edits, limits of single keys, removed regions, restores, the upgrade
//	company.go          connects package company, a seller of plans that checks its invoices
//	observer.go         what the stores and agents report to it
//
// The checks:
//
//	check_admissions.go       counts what customers get, and feeds package ledgercheck
//	check_rates.go            feeds package ratecheck
//	check_rates_memory.go     the same, for what agents admit from memory
//	check_budgets.go          feeds package bookcheck
//	check_remote_charges.go   feeds package chargecheck
//	check_outage.go           the bound while stores fail, from the callers' answers alone
//	check_tokens.go           the ledger and the stores together hold no more than a limit
//	check_fixed_window.go     fixed windows
//	check_edits.go            what an edit or a reset must keep
//	check_paid.go             each request of the budget workload pays its cost, and harms no other
//	check_costs.go            each request of a gateway is charged what its mode and its rules declare
//	check_gateways.go         after the faults, a gateway is stopped at the limit
//	check_exact.go            after the faults, a customer can spend what is left of a budget
//	check_liveness.go         after the faults, each region gets its fair share
//	check_denials.go          wrong denials
//	check_local_first.go      rate limits that are not strict
//	tolerances.go             which faults are in effect, and so what package tolerance may excuse
package world
