// Package uplink is the sync loop of one agent. It sends the requests of package lease to the
// coordinator, and stores in the region what the answers allow.
//
//	             due, urgent, changed, pushed
//	                       │
//	store.State ──► Keeper.Request ──► stream ──► answer within Timing.Answer
//	     ▲                                             │
//	     └── Renew, Adopt, Apply ◄── Keeper.Response ◄─┘
//
// One goroutine runs the loop and owns the keeper; each stream has a reader
// goroutine that ends with it. All coordinator nodes are configured; a follower
// answers with the leader's address.
//
// While the store does not answer, the loop asks the coordinator which standing shares sleep, and
// passes the answer to Region.
//
// For budgets, two more goroutines share the loop's connection: one runs the rounds of a budget.Clerk,
// and one asks the leader which lines it waits for. Another one asks it for changes of the blocks.
//
// Invariant: the store's time is read before a request is sent, and every answer goes through the
// keeper. A lost message or a crash of this process costs only time: assignments are repeated until
// they are confirmed, and usage that was not delivered is reported again.
package uplink
