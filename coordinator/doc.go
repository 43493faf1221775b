// Package coordinator assembles one coordinator node: New(Config), Run(ctx).
//
//	agents, operators          other nodes             files, servers
//	       │ gRPC                  │ Raft                │ --rules
//	  grpcserver.Server       raftnode.Node           ruleSync
//	       │      Propose, Verify  │     ▲ SetRules      │
//	       ▼           ┌───────────┴─────┴───────────────┘
//	     term ─────────┤                   fsm.FSM ─┬─ ledger: rates
//	(planner.Term,     └─ entries ─────────▶ Apply  └─ budget.Books: budgets, customers, events
//	 planner.Bookkeeper)
//
// When a node becomes leader, it first applies all entries of older terms, and commits an
// entry with its address. Then it runs rounds: each asks the planner what to propose,
// commits that as one entry, and tells the planner the outcome. Session renewals need no
// entry, only a leadership check that began after the request arrived.
//
// Budgets take a path beside that one (books_keeper.go): each request of a region becomes a posting in the log, and is
// answered from the books. Package internal/billing serves the calls about customers,
// and internal/webhook sends events.
//
// If a component fails, the whole node stops. Run returns when everything has stopped, and
// a supervisor should start the process again.
//
// # First start, and a lost data directory
//
// A new cluster starts when all nodes of its initial cluster are running. Until then the
// nodes wait, and their logs, /readyz and `quoratectl cluster status` say so.
//
// A node that has lost its data directory has no vote any more. Package raftnode says why. It
// waits until somebody admits it, like any new node. docs/cluster.md has the commands.
//
// Do not restore the data directory of a single node from a copy. It lacks everything
// that came after the copy, and no other node can notice this.
package coordinator
