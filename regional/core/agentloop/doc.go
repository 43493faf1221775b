// Package agentloop is an agent's background work: it syncs with the coordinator, writes sessions and leases to the
// store, and keeps the enforcer's rules and view up to date. It is for quorate's own use. Agents drive it from
// goroutines (packages uplink and regional), and the simulator from its event loop. VOCABULARY.md
// defines the terms.
//
//	coordinator ◄── Link ──► Loop ── session, leases ──► store ◄── other agents
//	                          │                            ▲
//	                          ▼ rules, what it has read    │ rules, state, debts
//	            enforcer ◄── Region ◄──────────────────────┘
//
// Nothing here sleeps, starts a goroutine or has a clock of its own. Loop.Step and Region.Watch do what is due through
// interfaces that may block, and return when to call them again. They are separate, so that a hung coordinator cannot
// keep an agent from noticing that its store has recovered, or has new rules.
//
// A Loop is in one of five states. Its keeper (lease.Keeper) decides when a sync is due, and what an answer permits. A
// push is a message that the coordinator sends unasked.
//
//	             ┌─► expiring ─┐  ┌─► dropping ─┐
//	resting ─────┴─────────────┴──┴─────────────┴─► asking ── the answer ──► applying ──► resting
//	  ▲  │ due     a new store     a clock jumped    ▲  │
//	  │  ▼ a push                                    │  ▼ a push
//	applying                                       applying
//
// A sync that fails leads back to resting. While the store is unavailable, a sync only asks which standing shares are
// lent out, and for newer rules.
//
// Budgets have a loop of their own, Rounds. It seals what the reporter says is due, sends it to the leader, and applies
// the answer. When the agent stops, it books or hands over what is left.
//
//	coordinator ◄── batches, answers ──► Rounds ◄──► allowance.Reporter ◄──► store
//
// Invariant: the store's time is read before a request is sent, and every answer goes through the keeper. A lost
// message or a crash of this process costs only time: assignments are repeated until they are confirmed, and
// unacknowledged usage is reported again.
package agentloop
