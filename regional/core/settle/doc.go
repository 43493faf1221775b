// Package settle applies each settlement once. A settlement corrects an estimate: a request that reserved 1,000 tokens
// and used 300 gets 700 back. Clients retry, perhaps at another agent of the region, and a retry must not count again.
// The package is for quorate's own use: agents and the simulator share it. It is pure: time and randomness are passed
// in, and it starts no goroutine. VOCABULARY.md defines the terms.
//
// Each arrival of a settlement is an attempt. It sends the amounts to the region's store together with a mark (an
// idempotency record) under the settlement's id. The store writes both in one step, or neither if it has the mark. So
// an attempt can be repeated at any moment, by any agent.
//
//	attempt ──amounts and mark──► written: settled
//	   ▲              ├─────────► it has the mark: ErrRepeated, or ErrDifferent
//	   │              └─────────► no answer: ErrDeferred
//	   └── the same attempt again, until the store answers ──┘
//
// One step reaches only one partition of a Redis Cluster. There each partition has a mark of its own, and every attempt
// visits them all, so that it completes what an agent that died has begun (apply.go).
//
// If the store loses data, the amounts survive in the books or in their agent's copies. So that agent writes their mark
// again (restore.go).
//
// An agent hands its deferred attempts to the coordinators when it stops, after MaxDeferral, or when its queue fills.
// Those that correct a budget are copied there after a second. Secrets are replaced by digests first. The coordinators
// offer the attempts to the region's agents, which leave a copy to its own agent for the first ten seconds.
package settle
