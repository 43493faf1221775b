// Package sim runs the production packages ledger, budget, planner, agentloop, lease, demand, enforce and
// bucket over virtual time, one step at a time. The log, the network, the regional stores and the clocks
// are simulated. An auditor checks that the admitted requests keep the Bound.
//
//	workload ──► agent: enforce, clerk ──► store: bucket, lines      check: auditor
//	               │  agentloop, demand                                ▲   ▲
//	             netsim                                        admissions  every entry
//	               │                                                       │
//	             leader: planners ───────────────► replog ──► truth: ledger, books
//
// Below internal, package draw draws a world, and package world runs it. Packages ratecheck, ledgercheck,
// chargecheck, bookcheck and invoicecheck audit rates, the ledger, remote charges, budgets and invoices, and package
// tolerance lists what they let pass.
//
// A plan.Plan describes a run: regions, rules, load, faults. The same plan and seed give the same run,
// event by event. Draw draws plans from seeds; package scenario reads one from a file. Run returns
// a Report: what was admitted, what went wrong, and which promise was broken, if any. A Player gets its
// requests from outside instead, for example from an access log.
//
// The code that replaces the adapters is small. If it decides anything, a comment names the
// production code that it stands for.
package sim
