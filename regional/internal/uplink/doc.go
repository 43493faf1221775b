// Package uplink runs the sync loop of one agent, an agentloop.Loop, over gRPC and in real time. It gives the loop
// its link to the coordinators, wakes it, and turns what it does into metrics, log lines and a Status.
//
// One goroutine steps the loop; each stream has a reader goroutine that ends with it. All coordinator
// nodes are configured; a follower answers with the leader's address.
//
// For budgets, two more goroutines share the loop's connection: one runs the rounds of a allowance.Reporter,
// and one asks the leader which lines it waits for. Another one asks it for changes of the blocks.
// Large rules are downloaded beside all these, over a second connection.
package uplink
