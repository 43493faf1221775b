package tolerance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// For the overshoot bound of rate limits.
var (
	Drift = add(Tolerance{
		// Each refill is timed by two clocks, and the bound assumes that each drifts by at most 1 %.
		Name:   "clocks drift",
		Needs:  allOf(ClockError),
		Amount: "the rate by which two clocks can be too fast",
	})
	Unheard = add(Tolerance{
		// A partitioned region keeps the old limit until it reconnects.
		Name:   "a region has not heard of a lower rate",
		Needs:  allOf(Edit),
		Within: anyTime, // the promise Liveness bounds a recall
		Amount: "the higher limit, until the region has the lower one and has returned its excess; then its bucket",
	})
	FrozenClock = add(Tolerance{
		// As in a suspended VM, the region keeps a lease that has ended.
		Name:   "a store's clock has stood still",
		Needs:  allOf(ClockFreeze),
		Within: ReconnectTakes,
		Amount: "the region's lease, while only the store's clock keeps its session alive",
	})
	Forgotten = add(Tolerance{
		// The other regions get its share while its agents still spend it.
		Name:   "the ledger has forgotten a region",
		Needs:  allOf(ForcedRemoval | Restore), // of a backup that lacks the region, or its allowances
		Amount: "the region's share or lease, until it has rules from the ledger that has forgotten it",
	})
	CountedTwice = add(Tolerance{
		// An edit after a restore divides the limit anew, while a region that has not reconnected keeps its old share.
		Name:   "a missing region's part counts twice",
		Needs:  allOf(Restore, Edit),
		Amount: "the region's standing share, from the edit until it has rules from the restored cluster",
	})
	NewerThanBackup = add(Tolerance{
		// Until it reconnects, a region keeps its leases of fixed windows, and its rules, even if they allow more than
		// the restored ones.
		Name:   "a region has more than a restored cluster counts",
		Needs:  allOf(Restore),
		Amount: "the region's larger share, or its lease of a fixed window, until it has reconnected",
	})
	Restored = add(Tolerance{
		// A backup has no usage of rate limits, so recent usage can be spent again.
		Name:   "a restore has forgotten use",
		Needs:  allOf(Restore),
		Amount: "one window, or what a bucket has outside the standing shares that Redis remembers",
	})
	Policy = add(Tolerance{
		// The rule has asked to fail open. A budget still bills what passes.
		Name:   "allow during an outage",
		Needs:  allOf(Disconnection),
		Within: ReconnectTakes,
		Amount: "all that `allow` admits",
	})
	Hold = add(Tolerance{
		// The region keeps its last lease on top of the limit, so a sliding window can admit up to twice the limit.
		Name:   "hold during an outage",
		Needs:  allOf(Disconnection),
		Within: ReconnectTakes,
		Amount: "the region's lease, while it has no session",
	})
	Debt = add(Tolerance{
		// max_debt and on_cold_start: admit let each region admit ahead of its tokens. The client repays that.
		Name:   "regions are in debt",
		Needs:  noFault,
		Amount: "what the regions owe of the key at that moment",
	})
	UnknownDebt = add(Tolerance{
		// The debt is only in the store, so the agent can admit that much too early.
		Name:   "an agent without its store does not know a debt",
		Needs:  allOf(StoreFailure),
		Amount: "what agents admit from memory, up to the refill that has repaid the store's debt meanwhile",
	})
	AbandonedTake = add(Tolerance{
		// The late call takes the tokens that agents have admitted from memory meanwhile. The bucket repays the
		// difference.
		Name:   "a store runs a call that its agent has given up",
		Needs:  allOf(StoreFailure),
		Amount: "the cost of such calls, as far as the region's agents have admitted it from memory and not yet charged",
	})
	LostDebt = add(Tolerance{
		// A debt is only in the store, so the client never repays it.
		Name:   "a store has lost a debt",
		Needs:  allOf(StoreLoss),
		Amount: "what the region owed",
	})
	Refund = add(Tolerance{
		// A refunded amount can be spent again.
		Name:   "a refund during an overflow",
		Needs:  allOf(Edit),
		Within: anyTime, // while the overflow lasts
		Amount: "what was refunded while a raise had left room that a central bucket lacks",
	})
	KeptRefund = add(Tolerance{
		// A refunded amount can be spent again.
		Name:   "a refund reaches back before an edit or a restore",
		Needs:  allOf(Edit | Restore),
		Within: anyTime, // until the window ends
		Amount: "the refund to a fixed window, up to what was spent in it",
	})
	Uncharged = add(Tolerance{
		// What an agent has admitted from memory is never charged to rate limits if it stops or is killed first.
		Name:   "an agent has ended without its store",
		Needs:  allOf(AgentKill|AgentStop, StoreFailure),
		Amount: "what the agent had admitted from memory, up to its region's bucket",
	})
	TwoEdits = add(Tolerance{
		// Edits take full effect only when the store recovers. After two, a limit that is new, renamed, or has another
		// algorithm or window has no bucket there that the agents could charge.
		Name:   "a store has missed two edits",
		Needs:  allOf(StoreFailure, Edit),
		Amount: "what agents admit from memory of a key that the store's rules do not have, up to the region's share",
	})
	LoneAgent = add(Tolerance{
		// They admit their parts on top of what the others admit through the store, until they turn unready.
		Name:   "only some agents are without their store",
		Needs:  allOf(StoreFailure),
		Within: LoneFor,
		Amount: "what an agent admits from memory while its neighbours can use the store, for LoneFor",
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
		// Regions hear of each other's usage a moment later. The client repays the excess by being denied for longer.
		Name:   "regions admit ahead of their reports",
		Needs:  noFault,
		Amount: "a burst and ReportsLate of refill for each region",
	})
	Uncounted = add(Tolerance{
		// Usage counts only in its own region if its report is lost, takes over two seconds, or goes to a former
		// leader. Of a store's outage, only the beginning and the end are such faults.
		Name:   "the leader may not count a region's use",
		Needs:  allOf(Disconnection | Edit),
		Within: ReconnectTakes,
		Amount: "the whole limit in that region, until TroubleLasts after the fault",
	})
	LostCount = add(Tolerance{
		// Local-first buckets start full.
		Name:   "a store has lost a region's own count",
		Needs:  allOf(StoreLoss),
		Amount: "one burst in that region",
	})
	LostWrites = add(Tolerance{
		// A failover to recent data keeps the counters, so a key can spend these tokens again, once for each failover.
		Name:   "a replica that takes over lacks the last writes",
		Needs:  allOf(StoreLoss),
		Amount: "what those writes have charged or lent, and the rate of a lost loan for at most 60 seconds",
	})
	Raised = add(Tolerance{
		// The client gets at least the difference at once, and any debt ends.
		Name:   "a limit that each region has whole is raised",
		Needs:  allOf(Edit),
		Within: anyTime, // a key meets earlier edits at its first use
		Amount: "one burst in each region",
	})
	ConvertedDebt = add(Tolerance{
		// The client keeps what they have left, up to the new burst, and a debt takes no longer to repay than it would
		// have.
		Name:   "an edit has ended or shrunk a debt",
		Needs:  allOf(Edit),
		Within: anyTime, // a bucket meets an edit at its next use
		Amount: "what a region's own bucket no longer owes under the new limit",
	})
	RepaidWithoutShare = add(Tolerance{
		// What agents have admitted from memory needs a bucket in the store, even if the region has no share.
		Name:   "a region without a share repays an outage",
		Needs:  allOf(StoreFailure),
		Within: anyTime, // the debt waits until the region has adopted the rules under which it was made
		Amount: "a millionth of a token, which is the burst of the bucket that takes the debt",
	})
	BoundedPart = add(Tolerance{
		// An agent cannot tell a new client from one who has just spent everything through the store.
		Name:   "an agent's part starts full",
		Needs:  allOf(StoreFailure),
		Amount: "one bucket of the agent's part, until the agent has read the store again, and one unpaid hit",
	})
	Approved = add(Tolerance{
		// The tokens of a region without its store are out of reach, so the leader approves requests from a tally of
		// them. A new leader knows nothing of the old tally's debt.
		Name:   "the leader approves what no bucket can pay",
		Needs:  allOf(StoreFailure),
		Amount: "the tally's burst for each leader, and the rate that the region has held",
	})
	FullPart = add(Tolerance{
		// Under local_full, each agent admits its part on top of the bound, as both burst and rate. While
		// their store is down, parts that add up to a local-first limit count against its bound.
		Name:   "an agent's part begins full",
		Needs:  allOf(StoreFailure),
		Amount: "one bucket of the agent's part for each process",
	})
)

// For the invariants of the ledger, and for Lease.
var (
	Woken = add(Tolerance{
		// A partitioned region takes a lent share back after a minute, without being able to ask.
		Name:   "a share has woken",
		Needs:  allOf(Disconnection | Edit),
		Within: ReconnectTakes,
		Amount: "the standing shares of the regions without a session",
	})
	Overdrawn = add(Tolerance{
		// A region enforces the old limit until it has returned the part of its lease that exceeds the new one.
		Name:   "leases are being recalled",
		Needs:  allOf(Edit),
		Within: anyTime, // the promise Liveness bounds a recall
		Amount: "what the limit was lowered by, for RecallTakes while all regions are connected",
	})
	GrownShare = add(Tolerance{
		// The ledger does not see what a key spends of its standing shares, so a share that grows gets no tokens.
		Name:   "a share has grown within a window",
		Needs:  allOf(Edit),
		Within: anyTime, // until the window ends
		Amount: "the room that edits have added to the shares of a fixed or long window, without tokens",
	})
)

// For wrong denials.
var (
	MovingDemand = add(Tolerance{
		// A limit per second denies some requests until its lease has followed the demand, also at the end of a spike.
		Name:   "leases follow demand late",
		Needs:  noFault,
		Amount: "of one key, one token in DeniedAtHalf or in DeniedBelowLimit; of a sweep, MostDeniedInSweep",
	})
	LostPayment = add(Tolerance{
		// The payment arrives late or never, or another limit denies the request meanwhile. No budget loses anything.
		Name:   "the payment of a remote charge is lost",
		Needs:  noFault, // another limit can deny the request meanwhile
		Amount: "the request's cost in a strict token bucket, where it still counts against the Bound",
	})
	CannotWait = add(Tolerance{
		// The request is denied, and its retry passes.
		Name:   "a caller cannot wait for a lease",
		Needs:  noFault,
		Amount: "a request whose deadline has ended its wait, if its tokens came within cold_start_wait",
	})
	EditedWindow = add(Tolerance{
		// After LostRecords or an upgrade, no census gives a grown share its tokens, and nothing refills a fixed window.
		Name:   "a fixed window recovers from an edit",
		Needs:  allOf(Edit),
		Within: anyTime, // windows are judged when the run is over
		Amount: "the denials of WindowsRecover and one more window",
	})
	Recovering = add(Tolerance{
		// The unspent tokens of ended leases are lost, so a customer lacks them until their bucket has filled again.
		Name:   "the cluster recovers",
		Needs:  allOf(Disconnection | ClockError | Edit),
		Within: ReconnectTakes,
		Amount: "the denials of three session lifetimes after the healing",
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

// MostDeniedInSweep bounds MovingDemand for all runs of a sweep together. It returns how many requests at half of a
// limit may be wrongly denied. Sweeps measure about 1 in 100,000, and the constant allows for chance in a short one.
func MostDeniedInSweep(offered int) int {
	const byChance, oneIn = 5, 25_000
	return byChance + offered/oneIn
}
