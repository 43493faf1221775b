// Package company simulates a business that sells plans on top of quorate, and checks its invoices. Its billing system
// edits rules and records. Its customers reserve, settle, change plans and leave.
//
// It does not know how the cluster is simulated. It acts through the interfaces of cluster.go, and is told the rest
// through its exported methods:
//
//	         ┌── requests, settlements, edits, faults ──► Agent, Region, Cluster, Clock
//	Company ─┤◄─ each log entry ───────────────────────── Applying, Applied
//	         │◄─ what a store or an agent may have lost ─ MayLose, MayRepeat, Answered, …
//	         └── statements, costs and excuses ─────────► package invoicecheck ──► Reporter
//
// All of it runs on the simulation's event loop, so nothing is safe for concurrent use. The order of its random draws
// is part of a run: a seed replays only as long as that stays the same.
//
// What the company does:
//
//	company.go      New, the table of activities, backups, and the last checks
//	rules.go        its rule file, and the keys of its accounts
//	billing.go      the billing system: custom limits, anchors, renewals, top-ups, edits of rules
//	imports.go      its imports of plans, balances and usage
//	purchases.go    its commands when customers buy, downgrade or cancel
//	customers.go    the kinds of customers, and how they sign up; erasure.go has how they leave
//	requests.go     reservations and checks; settlements.go has their actual costs, and holds.go their estimates
//	subscribers.go  customers with several accounts, and the check of the periods that these share
//	faults.go       the faults that are timed to hit its requests
//
// What it checks:
//
//	audit.go        turns log entries into the steps of invoicecheck.Auditor
//	reconcile.go    shows invoicecheck.Reconciler the admitted requests and the export
//	allowances.go   which limit each region must know, and that its allowances fit
//	excuses.go      the amounts that a fault may have lost or repeated
package company
