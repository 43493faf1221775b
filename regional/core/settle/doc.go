// Package settle applies settlements at most once. A settlement corrects an estimate: a request that reserved 1,000
// tokens and used 300 gets 700 back. Clients retry, perhaps at another agent of the region, and a retry must not refund
// again. The package is for quorate's own use: agents and the simulator share it. It is pure: time and randomness are
// passed in, and it starts no goroutine. VOCABULARY.md defines the terms.
//
// Each arrival of a settlement is an attempt. It tries to write a mark (an idempotency record) under the settlement's
// id into the region's store. The first mark stays, and only its attempt is applied. So an agent that dies between the
// two steps loses a settlement, but none is applied twice.
//
//	attempt ──mark──► its own: settle
//	   ▲        ├───► another's: ErrRepeated, or ErrDifferent
//	   │        └───► no answer: ErrDeferred
//	   └── the same attempt again, until the store answers ──┘
//
// An agent hands its deferred attempts to the coordinators when it stops, after MaxDeferral, or when its queue fills.
// Those that correct a budget are copied there after a second. Secrets are replaced by digests first. The coordinators
// offer the attempts to the region's agents, which leave a copy to its own agent for the first ten seconds.
//
// The mark of such an attempt may be in the store already, and several agents may adopt it. So each of them first
// writes that mark, and then a second one of its own. Only the agent that wins both applies the settlement.
package settle
