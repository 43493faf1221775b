// Package tolerance lists everything that a checker of the simulator lets pass although one central counter would not
// have done it. Each tolerance names the row of the manual that tells users of it. A checker applies one only to the
// key, region and time of its cause, and says so, so that a sweep can report how much it has excused.
package tolerance

import "github.com/quorate/quorate/coordinator/quota"

// Tolerance is one reason not to report a violation.
type Tolerance struct {
	Name string
	// Row is text that docs/guarantees.md has, or the table "Two failures at once" in docs/design.md. For an older
	// cluster version, it is of "What an older version lacks" in docs/upgrade.md.
	Row string
}

var all []*Tolerance

func add(name, row string) *Tolerance {
	all = append(all, &Tolerance{Name: name, Row: row})
	return all[len(all)-1]
}

// All returns all tolerances. Read only.
func All() []*Tolerance { return all }

// For the Bound of rates.
var (
	// Drift raises the rate by as much as two clocks can be too fast.
	Drift = add("clocks drift", "clocks run at the same speed to within 1 %")
	// Unheard holds a region to the higher limit until its agents have the lower one, and it has given back its excess.
	Unheard = add("a region has not heard of a lower rate", "| you lower a limit |")
	// FrozenClock lets a region use a session that only its own clock keeps alive. It also suspends Lease and I5.
	FrozenClock = add("a store's clock has stood still", "| a clock stands still")
	// Forgotten lets a region admit its shares on top, until it has rules from the ledger that has forgotten it.
	Forgotten = add("the ledger has forgotten a region", "| a partitioned region is removed by force")
	// CountedTwice is the standing share of such a region, if the ledger takes it for empty because the rules have
	// changed meanwhile. It lasts as long as the limit needs to fill.
	CountedTwice = add("a returning region's part counts twice", "| the rules change after a restore, before a region has")
	// Restored fills the central bucket once.
	Restored = add("a restore has forgotten use", "| you restore a backup | Some recent usage")
	// Policy leaves out what `allow` admits, and what a region admits while it holds its last lease.
	Policy = add("allow or hold during an outage", "| `allow` or `hold` during an outage |")
	// Debt is what the regions owe of the key at that moment.
	Debt = add("regions are in debt", "| `max_debt`, `on_cold_start: admit` |")
	// LostDebt gives back what a region owed when its store lost it.
	LostDebt = add("a store has lost a debt", "Redis keeps what it has acknowledged")
	// Refund is what was refunded while a raise had left room that a central bucket lacks.
	Refund = add("a refund during an overflow", "| refunds |")
	// Uncharged gives back what an agent had admitted from memory when it ended, up to its region's bucket.
	Uncharged = add("an agent has ended without its store", "| an agent exits while Redis is down |")
	// LoneAgent is what an agent admits from memory while its neighbours can use the store.
	LoneAgent = add("only some agents are without their store", "| only some agents of a region lose Redis |")
)

// For rates that are not strict, and for the default of on_store_failure.
var (
	// LocalFirst is a burst and ReportsLate of refill for each region.
	LocalFirst = add("regions admit ahead of their reports", "**A client in several regions repays the excess.**")
	// Uncounted leaves out of that bound what a region admits while its reports may not reach the leader in time.
	Uncounted = add("the leader may not count a region's use", "shows how much is not counted")
	// LostCount fills a region's own bucket once.
	LostCount = add("a store has lost a region's own count", "Redis keeps what it has acknowledged")
	// Raised fills each region's own bucket once, when an edit raises its limit.
	Raised = add("a limit that each region has whole is raised", "| you raise the limit |")
	// ConvertedDebt counts as refunded what a region's own bucket no longer owes under another limit.
	ConvertedDebt = add("an edit has ended or shrunk a debt", "| you lower the limit, or a temporary one ends |")
	// FullPart is one bucket for each process of an agent, on top of the Bound.
	FullPart = add("an agent's part begins full", "| Redis is down, with `local_full` |")
)

// For the invariants of the ledger, and for Lease.
var (
	// Woken lets a region use shares that have woken before the ledger knows it, and a pool lack the shares of the
	// regions without a session.
	Woken = add("a share has woken", "If it had lent its standing share to another region, it has it back")
	// Overdrawn lets a pool lack as much as its limit was lowered by, for RecallTakes while all regions are connected.
	Overdrawn = add("leases are being recalled", "| you lower a limit |")
	// GrownShare lets the pool of a fixed or long window lack what edits have added to shares, which brings no tokens.
	GrownShare = add("a share has grown within a window", "| an edit, a change of regions, lost Redis data |")
)

// For wrong denials.
var (
	// MovingDemand is the part of requests in the constants below.
	MovingDemand = add("leases follow demand late", "| demand moves to another region |")
	// CannotWait counts a request as served if its region had no part for it, the caller's deadline has ended its wait,
	// and the tokens were there within cold_start_wait.
	CannotWait = add("a caller cannot wait for a lease", "so such a request is denied, and its retry passes")
	// Recovering is the time after the healing in which denials are not counted yet.
	Recovering = add("the cluster recovers", "| an edit, a change of regions, lost Redis data |")
)

const (
	// ReportsLate is how late the leader may hear of what a region has admitted, and the region of the answer.
	ReportsLate = 3 * quota.Second
	// TroubleLasts is how long after a fault a region's reports may go uncounted. A sync that takes longer than SlowSync
	// is such a fault.
	TroubleLasts, SlowSync = 8 * quota.Second, 9 * quota.Second / 10
	// RecallTakes is how long connected regions may keep more than a lowered limit, and a sliding window longer.
	RecallTakes = 60 * quota.Second

	// One in so many tokens may be wrongly denied: at half of a limit, and at up to three quarters of it.
	DeniedAtHalf, DeniedBelowLimit = 20, 5
	// WindowsRecover plus one window is how long fixed windows can lack tokens after a change of regions.
	WindowsRecover = 120 * quota.Second
	// FairShare and WindowUse are the parts of its fair share, and of a fixed window, that a region must get.
	FairShare, WindowUse = 0.95, 0.9
)
