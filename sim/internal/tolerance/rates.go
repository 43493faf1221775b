package tolerance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// For the overshoot bound of rate limits.
var (
	Drift = add(Tolerance{
		Name:   "clocks drift",
		Needs:  allOf(ClockError),
		Amount: "the rate by which two clocks can be too fast",
		Row:    "| clocks run at different speeds |",
	})
	Unheard = add(Tolerance{
		Name:   "a region has not heard of a lower rate",
		Needs:  allOf(Edit),
		Within: anyTime, // the promise Liveness bounds a recall
		Amount: "the higher limit, until the region has the lower one and has returned its excess; then its bucket",
		Row:    "| you lower a strict limit |",
	})
	FrozenClock = add(Tolerance{
		Name:   "a store's clock has stood still",
		Needs:  allOf(ClockFreeze),
		Within: ReconnectTakes,
		Amount: "the region's lease, while only the store's clock keeps its session alive",
		Row:    "If a clock stands still, as in a suspended VM, a region keeps",
	})
	Forgotten = add(Tolerance{
		Name:   "the ledger has forgotten a region",
		Needs:  allOf(ForcedRemoval | Restore), // of a backup that lacks the region
		Amount: "the region's share or lease, until it has rules from the ledger that has forgotten it",
		Row:    "If a partitioned region is removed by force, it admits its standing shares on top of the limit",
	})
	CountedTwice = add(Tolerance{
		Name:   "a missing region's part counts twice",
		Needs:  allOf(Restore, Edit),
		Amount: "the region's standing share, from the edit until it has rules from the restored cluster",
		Row:    "After such an edit, a missing region's part of a limit counts twice",
	})
	NewerThanBackup = add(Tolerance{
		Name:   "a region has more than a restored cluster counts",
		Needs:  allOf(Restore),
		Amount: "the region's larger share, or its lease of a fixed window, until it has reconnected",
		Row:    "its rules, even if they allow more than the restored ones",
	})
	Restored = add(Tolerance{
		Name:   "a restore has forgotten use",
		Needs:  allOf(Restore),
		Amount: "one window, or what a bucket has outside the standing shares that Redis remembers",
		Row:    "recent usage of rate limits can be spent again",
	})
	Policy = add(Tolerance{
		Name:   "allow during an outage",
		Needs:  allOf(Disconnection),
		Within: ReconnectTakes,
		Amount: "all that `allow` admits",
		Row:    "What `allow` admits is unbounded",
	})
	Hold = add(Tolerance{
		Name:   "hold during an outage",
		Needs:  allOf(Disconnection),
		Within: ReconnectTakes,
		Amount: "the region's lease, while it has no session",
		Row:    "| `hold` | keeps its last lease on top of the limit",
	})
	Debt = add(Tolerance{
		Name:   "regions are in debt",
		Needs:  noFault,
		Amount: "what the regions owe of the key at that moment",
		Row:    "| the limit has `max_debt` or `on_cold_start: admit` |",
	})
	UnknownDebt = add(Tolerance{
		Name:   "an agent without its store does not know a debt",
		Needs:  allOf(StoreFailure),
		Amount: "what agents admit from memory, up to the refill that has repaid the store's debt meanwhile",
		Row:    "and can admit that much too early",
	})
	AbandonedTake = add(Tolerance{
		Name:   "a store runs a call that its agent has given up",
		Needs:  allOf(StoreFailure),
		Amount: "the cost of such calls, as far as the region's agents have admitted it from memory and not yet charged",
		Row:    "can still take the tokens that agents have admitted from memory meanwhile",
	})
	LostDebt = add(Tolerance{
		Name:   "a store has lost a debt",
		Needs:  allOf(StoreLoss),
		Amount: "what the region owed",
		Row:    "The debts of rate limits are forgotten",
	})
	Refund = add(Tolerance{
		Name:   "a refund during an overflow",
		Needs:  allOf(Edit),
		Within: anyTime, // while the overflow lasts
		Amount: "what was refunded while a raise had left room that a central bucket lacks",
		Row:    "| a cost is refunded |",
	})
	KeptRefund = add(Tolerance{
		Name:   "a refund reaches back before an edit or a restore",
		Needs:  allOf(Edit | Restore),
		Within: anyTime, // until the window ends
		Amount: "the refund to a fixed window, up to what was spent in it",
		Row:    "| a cost is refunded |",
	})
	Uncharged = add(Tolerance{
		Name:   "an agent has ended without its store",
		Needs:  allOf(AgentKill|AgentStop, StoreFailure),
		Amount: "what the agent had admitted from memory, up to its region's bucket",
		Row:    "What it admitted from memory is never charged to rate limits",
	})
	TwoEdits = add(Tolerance{
		Name:   "a store has missed two edits",
		Needs:  allOf(StoreFailure, Edit),
		Amount: "what agents admit from memory of a key that the store's rules do not have, up to the region's share",
		Row:    "After two edits, the region can exceed a limit by its share",
	})
	LoneAgent = add(Tolerance{
		Name:   "only some agents are without their store",
		Needs:  allOf(StoreFailure),
		Within: LoneFor,
		Amount: "what an agent admits from memory while its neighbours can use the store, for LoneFor",
		Row:    "They admit their parts on top of what the others admit through Redis",
	})
)

// PermittedDebt returns how far a check may overdraw a limit in one region: by max_debt or, with on_cold_start: admit,
// by the burst if that is more. It is the size of Debt for a rate limit, and of a check's LateCost for a budget.
func PermittedDebt(l *rules.Limit) quota.Tokens {
	if l.OnColdStart == rules.OnColdStartAdmit {
		return max(l.MaxDebt, l.Burst)
	}
	return l.MaxDebt
}

// For rate limits that are not strict, and for the default of on_store_failure.
var (
	LocalFirst = add(Tolerance{
		Name:   "regions admit ahead of their reports",
		Needs:  noFault,
		Amount: "a burst and ReportsLate of refill for each region",
		Row:    "| a client uses a local-first limit in several regions |",
	})
	Uncounted = add(Tolerance{
		Name:   "the leader may not count a region's use",
		Needs:  allOf(Disconnection | Edit),
		Within: ReconnectTakes,
		Amount: "the whole limit in that region, until TroubleLasts after the fault",
		Row:    "Usage counts only in its own region if its report is lost",
	})
	LostCount = add(Tolerance{
		Name:   "a store has lost a region's own count",
		Needs:  allOf(StoreLoss),
		Amount: "one burst in that region",
		Row:    "Local-first buckets start full",
	})
	LostWrites = add(Tolerance{
		Name:   "a replica that takes over lacks the last writes",
		Needs:  allOf(StoreLoss),
		Amount: "what those writes have charged or lent, and the rate of a lost loan for at most 60 seconds",
		Row:    "a key can spend again what the lost writes had charged or lent",
	})
	Raised = add(Tolerance{
		Name:   "a limit that each region has whole is raised",
		Needs:  allOf(Edit),
		Within: anyTime, // a key meets earlier edits at its first use
		Amount: "one burst in each region",
		Row:    "The client gets at least the difference at once",
	})
	ConvertedDebt = add(Tolerance{
		Name:   "an edit has ended or shrunk a debt",
		Needs:  allOf(Edit),
		Within: anyTime, // a bucket meets an edit at its next use
		Amount: "what a region's own bucket no longer owes under the new limit",
		Row:    "A debt takes no longer to repay than it would have",
	})
	RepaidWithoutShare = add(Tolerance{
		Name:   "a region without a share repays an outage",
		Needs:  allOf(StoreFailure),
		Within: anyTime, // the debt waits until the region has adopted the rules under which it was made
		Amount: "a millionth of a token, which is the burst of the bucket that takes the debt",
		Row:    "each agent can admit its part on top of the [overshoot bound]",
	})
	BoundedPart = add(Tolerance{
		Name:   "an agent's part starts full",
		Needs:  allOf(StoreFailure),
		Amount: "one bucket of the agent's part, until the agent has read the store again, and one unpaid hit",
		Row:    "by the region's part of the burst, plus one hit for each agent",
	})
	Approved = add(Tolerance{
		Name:   "the leader approves what no bucket can pay",
		Needs:  allOf(StoreFailure),
		Amount: "the tally's burst for each leader, and the rate that the region has held",
		Row:    "the leader approves the request from a *tally*",
	})
	FullPart = add(Tolerance{
		Name:   "an agent's part begins full",
		Needs:  allOf(StoreFailure),
		Amount: "one bucket of the agent's part for each process",
		Row:    "each agent can admit its part on top of the [overshoot bound]",
	})
)

// For the invariants of the ledger, and for Lease.
var (
	Woken = add(Tolerance{
		Name:   "a share has woken",
		Needs:  allOf(Disconnection | Edit),
		Within: ReconnectTakes,
		Amount: "the standing shares of the regions without a session",
		Row:    "had lent its standing share to another region, it has it back",
	})
	Overdrawn = add(Tolerance{
		Name:   "leases are being recalled",
		Needs:  allOf(Edit),
		Within: anyTime, // the promise Liveness bounds a recall
		Amount: "what the limit was lowered by, for RecallTakes while all regions are connected",
		Row:    "| you lower a strict limit |",
	})
	GrownShare = add(Tolerance{
		Name:   "a share has grown within a window",
		Needs:  allOf(Edit),
		Within: anyTime, // until the window ends
		Amount: "the room that edits have added to the shares of a fixed or long window, without tokens",
		Row:    "a standing share that grows gets no tokens",
	})
)

// For wrong denials.
var (
	MovingDemand = add(Tolerance{
		Name:   "leases follow demand late",
		Needs:  noFault,
		Amount: "one token in DeniedAtHalf, or in DeniedBelowLimit",
		Row:    "| demand moves to another region |",
	})
	LostPayment = add(Tolerance{
		Name:   "the payment of a remote charge is lost",
		Needs:  noFault, // another limit can deny the request meanwhile
		Amount: "the request's cost in a strict token bucket, where it still counts against the Bound",
		Row:    "A lost payment costs a rate limit's tokens, and never a budget's",
	})
	CannotWait = add(Tolerance{
		Name:   "a caller cannot wait for a lease",
		Needs:  noFault,
		Amount: "a request whose deadline has ended its wait, if its tokens came within cold_start_wait",
		Row:    "**The caller cannot wait for another region**",
	})
	EditedWindow = add(Tolerance{
		Name:   "a fixed window recovers from an edit",
		Needs:  allOf(Edit),
		Within: anyTime, // windows are judged when the run is over
		Amount: "the denials of WindowsRecover and one more window",
		Row:    "In a fixed window, that can take two windows and a few minutes",
	})
	Recovering = add(Tolerance{
		Name:   "the cluster recovers",
		Needs:  allOf(Disconnection | ClockError | Edit),
		Within: ReconnectTakes,
		Amount: "the denials of three session lifetimes after the healing",
		Row:    "a customer lacks them until their bucket has filled again",
	})
)

const (
	// ReportsLate bounds the delay from an admission until the leader's answer to its report reaches the regions.
	ReportsLate = 3 * quota.Second
	// TroubleLasts is how long after a fault a region's reports may go uncounted. A sync that takes longer than SlowSync
	// is such a fault.
	TroubleLasts, SlowSync = 8 * quota.Second, 9 * quota.Second / 10
	// LoneFor is how long an agent keeps its fallback shares if only it has lost the store.
	LoneFor = 40 * quota.Second
	// ReconnectTakes is how long after a fault a region may be without a session.
	ReconnectTakes = 30 * quota.Second
	// RecallTakes is how long connected regions may keep more than a lowered limit, and a sliding window longer.
	RecallTakes = 60 * quota.Second
	// RolloutTakes is how long an edit may take without faults, besides the wait for the slots of a sliding window.
	RolloutTakes = 10 * quota.Second

	// One in so many tokens may be wrongly denied: at half of a limit, and at up to three quarters of it.
	DeniedAtHalf, DeniedBelowLimit = 20, 5
	// WindowsRecover plus one window is how long fixed windows can lack tokens after an edit.
	WindowsRecover = 120 * quota.Second
	// FairShare and WindowUse are the parts of its fair share, and of a fixed window, that a region must get.
	FairShare, WindowUse = 0.95, 0.9
)
