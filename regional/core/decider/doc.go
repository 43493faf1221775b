// Package decider makes one decision: it turns a request into rules, the rules into buckets, asks the region's store
// for their tokens, and turns its verdicts into a status per descriptor with the reason for it.
//
// # One request
//
// A blocked request is denied at once (blocks.go), and one that prefetched tokens have just paid for is paid again at
// once (repeat.go). Every other one becomes a task, which the loop in decide.go takes through these stages:
//
//	          ┌──── a lease, or a payment ────┐
//	          ▼                               │
//	match ──► ask ──denied──► wait ──► [awaitCharge]
//	  ▲        │ │             │ └───► [overdraw] ──┐
//	  │        │ │             └──denied────────────┤
//	  │        │ └──admitted────────────────────────┴──► shadow ──► record ──► answer
//	  │      error                                                    ▲
//	  │        ▼                                                      │
//	  └─── diagnose ──► fall back ────────────────────────────────────┘
//	stale rules
//
// Each stage returns the next one:
//
//   - match finds the rules, adds up the costs of each key, and makes a plan: one question for each limit. The plan
//     also says what each cost is for, and what a denial does with it (purpose.go, spent.go). Verdicts are kept apart,
//     in the outcome. plan.go and outcome.go have these two types.
//   - ask checks all enforced rate limits and budgets in one atomic store call, which charges all or none
//     (store_call.go, budgets.go). The cache may answer in the place of the store. Usually that is the only call. There
//     are more for quota rules that deny, and for a longest delay (delay.go).
//   - wait suspends a denied request if a lease may be on its way. Wait.Resume puts it back into the loop, at ask.
//     Before that, it tries remote charges if only strict token buckets deny: for each, another bucket of that limit
//     pays the cost (remote_charge.go, remote_risk.go). awaitCharge waits for the results, and then ask charges the
//     other limits. If the session cannot help, the charges are made without it: routeOf in store_down_remote.go
//     chooses. All waits end by the request's deadline (deadline.go).
//   - overdraw admits a request before its first lease, if its limits allow that.
//   - shadow counts the shadow (dry-run) rules, which never deny. It may suspend the request, too, and then runs again.
//   - diagnose says what follows an error of the store in ask or overdraw: new rules, a wait for a session, or the
//     fallback. An overloaded agent may shed the request instead (overload.go).
//   - fall back decides in memory, by each limit's on_store_failure. It may first suspend the request for a moment
//     (first_moments.go). If the caller's deadline has ended the call, the cause of that timeout can overrule the
//     policy (timeoutCause). If the agent's own buckets deny, it may make remote charges too, or admit an unpaid hit
//     (store_down_remote.go).
//   - record makes the charges that need no admission: meters, usage in shadow mode, and costs that count although they
//     are denied. It takes one store call, or else keeps them in memory.
//   - answer turns the outcome into statuses (status.go, remaining.go, retry_after.go), and charges nothing.
//
// Some features concern several stages: rules in quota_mode (alternatives.go), requests that must charge nothing
// (check_only.go), and the probes and refunds that follow a denied cost (denied_probes.go, denied_refunds.go).
//
// A stage is a method of task, in the file of its name; shadow is in ask.go, and diagnose in store_down_admit.go.
// The stories in testdata show them at work: begin with first_lease.txt. budgets/redis_outage.txt follows a rate limit
// and a budget through an outage, and remote/ has remote charges. VOCABULARY.md defines the terms.
//
// What lives longer than a request and has rules of its own is in internal, and knows keys, asks and verdicts, but no
// task: cache has prefetched tokens and recent denials, coldstart the keys that are worth a wait, outage the agent's
// own buckets and their debts, uses what was admitted of local-first rates, denied the costs that were denied, and
// remotecharge the open remote charges and the reserves.
//
// Beside requests, enforcer.go takes new rules, store_down.go charges the debts when the store is back, local_first.go
// reports to the leader, remote.go pays for other regions, and look.go is a dry run.
//
// # Invariant
//
// Tokens from the store pay for every admitted request that is not enforce.CheckOnly, in one step for all its keys, or
// prefetched tokens do. For any key, a remote charge may pay instead; its payment is lost if the request is then
// denied. While the store is away, a local bucket pays. It has this agent's part of
// the region's standing share, and owes the tokens to the store. Or one hit is admitted unpaid, and a remote
// charge pays later. The only exceptions are the policies on_disconnect: allow, on_store_failure: allow and
// on_cold_start: admit, and the keys for which on_store_failure: local_full has no room. A store call
// is never sent again. If the request does not wait for its answer, its budgets are given back (allowance.Stray). Its
// rates count as spent, unless the store gives them back when the answer comes.
package decider
