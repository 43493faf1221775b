// Package sim runs the production packages ledger, planner, agentloop, lease, demand, enforce and
// bucket in one goroutine over virtual time. The log, the network, the regional stores and the clocks
// are simulated. An auditor checks that the admitted requests keep the Bound.
//
//	workload ──► agent: enforce ──► store: bucket        check: auditor
//	               │  agentloop, demand                    ▲   ▲
//	             netsim                            admissions  every entry
//	               │                                           │
//	             leader: planner, ledger ──► replog ──► truth: ledger
//
// A Plan describes a run: regions, rules, load, faults. The same plan and seed give the same run,
// event by event. Swarm draws plans from seeds; package scenario reads one from a file. Run returns
// a Report: what was admitted, what went wrong, and which promise was broken, if any. A Player gets its
// requests from outside instead, for example from an access log.
//
// The code that replaces the adapters is small. If it decides anything, a comment names the
// production code that it stands for.
package sim
