// Package ledger is the replicated state of the coordinator: which region has how much of every
// limit. It refuses every change that would break the Bound. So the planner may be wrong, and messages
// may be lost, late or repeated. It must trust the regions to return only tokens that they had, and
// the leader to measure time and to end sessions late enough.
//
// A ledger is a pure state machine: Apply takes one log entry and changes the state, the same way on
// every node. It reads no clock of the machine (time comes with the entries, see below), uses no floats
// and no randomness, and no result depends on the order of a map.
//
//	           Assign: rate, burst, credit
//	pool ───────────────────────────▶ in flight ──────────────▶ region
//	 ▲                                                             │
//	 └──────── Confirm: freed rate and burst, returned tokens ◀────┘
//
// Spend takes the cost of one request straight from the pool. Unlike the operations above, it takes effect again if it
// is repeated, which loses tokens. So the leader proposes it only once.
//
// The stories in testdata show how regions share a limit: begin with first_lease.txt.
//
// # Invariants
//
// Tests, checkers and alerts use the same numbers. docs/internals/design.md has the argument why they are enough.
//
//	I1 Capacity    pool + what each region may be using = the limit, in rate and in burst. While
//	               the pool is negative, no lease grows.
//	I2 Credit      An assignment brings at most as many tokens as its burst grows, and at most
//	               what the pool has.
//	I3 Pool        The pool's tokens never exceed its burst. It gains only tokens that nobody can
//	               have spent: by its rate, from regions that return them, and from capacity
//	               that is new. Capacity that goes takes its tokens with it: then the pool can owe
//	               some, until regions return them. New tokens that do not fit are Overflow.
//	I4 One change  At most one assignment is in flight for each account and region. While a region
//	               may be using one of several configurations, its largest share counts.
//	I5 Sessions    A region has at most one session, all its leases belong to it except those of
//	               fixed windows, and its end returns no tokens.
//	I6 Clock       The clock never goes back.
//	I7 Fresh start An account is deleted only when a new one would be the same, or when its
//	               fixed window is over.
//	I8 Identity    The same entries give the same state on every node.
//
// What a region may be using (Account.Reserved) is its lease, or its standing share if it has none. While
// an assignment is in flight, the larger of old and new counts. A lease may be smaller than the share, which
// then sleeps.
//
// A pool can be negative in two cases: a limit was lowered, or a session has ended and its shares wake. Then
// no lease grows. And no session opens while another region may be using such a share (Account.Overdrawn).
//
// The clock stands still while leaders change, and while a region may be using a share that the ledger still
// counts as asleep. An entry of an older term is refused.
//
// # The census
//
// Standing shares that grow get no tokens, because the ledger does not see what a key has spent of those that have
// shrunk. A census ends that caution. Each region names the keys that have a record under a share that has shrunk
// (Scanned), and the ledger adds all keys with an account. Every other key has spent nothing of the capacity that has
// moved, so one central counter would still have those tokens. Its new account replays only later edits, and the
// regions fill its buckets that have no record. That keeps the Bound as long as:
//
//   - a region scans only after all its agents have adopted the last edit that has moved shares;
//   - it keeps a record until the largest share under which the key has spent would have refilled;
//   - every store that has counted such usage is scanned. After one is lost, no census is taken for one refill time;
//   - the replay knows every census that an agent may know. Otherwise both would give out the tokens of a raise.
//
// # Where things are
//
// op.go lists the operations, but for those of blocks.go, budgets.go, census.go and spend.go. Each has its method
// apply in the file of its subject:
// assign.go, account_table.go, session.go, region.go, config.go, rollout.go or cluster.go. An edit then goes from the roster (who may be
// using which configuration) through split.go (the limit and shares of a key) to each account's pool.adopt, and leaves an aftermath.
// For a key without an account, journal.go does the same later, when account_open.go needs it.
//
// An account has one of three pools: pool_bucket.go, pool_fixed.go or pool_sliding.go. A new algorithm is one more such
// file, and a case in algorithmOf.
package ledger
