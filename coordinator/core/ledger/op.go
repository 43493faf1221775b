package ledger

import "github.com/quorate/quorate/coordinator/quota"

// Batch is one log entry: what a leader proposes in one round.
type Batch struct {
	// Term is the Raft term the proposing leader leads.
	Term uint64
	// At is how long pools have refilled in this term, and Stood how long they have not, although there
	// was a leader. See planner.Term.Clock.
	At, Stood quota.Micros
	Ops       []Op
}

// Op is one operation of a batch. Operations are applied in order and
// independently: one that is refused changes nothing and does not stop the rest.
type Op interface{ apply(l *Ledger) error }

// Found names the cluster and sets the first share table. It is refused once
// the cluster has an id. After are the last numbers of a cluster that this one replaces.
type Found struct {
	Cluster string
	Shares  quota.Shares
	After   Numbers
	Version quota.ClusterVersion // zero means quota.FirstVersion
}

// Upgrade raises the cluster version. It changes nothing in a cluster that has this version, or a later one.
type Upgrade struct {
	Version quota.ClusterVersion
	Origin  Origin
}

// Lead publishes where the leader of the batch's term serves gRPC.
type Lead struct{ Node, Address string }

// OpenSession gives a region without a session a new one.
type OpenSession struct {
	Region, Incarnation string
	// Lineage is as in quota.Incarnation. It needs quota.ServingVersion.
	Lineage string
}

// EndSession ends a region's session, and all its leases with it.
type EndSession struct {
	Region  string
	Session quota.SessionID
}

// MarkSilent marks the session of a region from which the leader has heard nothing, or clears the mark.
type MarkSilent struct {
	Region  string
	Session quota.SessionID
	Silent  bool
}

// Assign changes a region's lease. It opens the account when there is none.
type Assign struct {
	Region  string
	Session quota.SessionID
	Key     quota.Key
	// Prev is the epoch of the region's last assignment for Key that the
	// proposer knows of, 0 for none: a repeated proposal does not match any more.
	Prev quota.Epoch
	// Lease is the new lease, not the difference. It is ignored with Release, which gives the region its
	// standing share again.
	Lease   quota.Capacity
	Credit  quota.Tokens
	Release bool
}

// Confirm ends an assignment in flight with the region's answer. Surrendered are the tokens that the region
// returns. Of a sliding window, InUse are the slots that are still in use, and the region returns all others.
type Confirm struct {
	Region      string
	Session     quota.SessionID
	Key         quota.Key
	Epoch       quota.Epoch
	Surrendered quota.Tokens
	InUse       quota.Tokens
}

// Drop deletes an account that is not needed any more: no region has a lease, and the pool is full or the
// fixed window is over.
type Drop struct{ Key quota.Key }

// Origin says when an edit was made, by whom and why. It is for people, and no result depends on it.
type Origin struct {
	Time    string // the leader's wall clock. It is text, so that nobody calculates with it
	Who     string
	Proven  bool // Who comes from a certificate
	Message string
	Change  string // what the edit changes, in the words of the leader
}

// SetRules replaces the rule documents. With IfVersion it is refused unless they have that version.
// A leader stores an Origin only with documents that it has read, so a node that cannot read those must stop.
type SetRules struct {
	Sources   []quota.Source
	IfVersion *uint64
	Origin    Origin
	// Restored are the generations of rules from a backup. Those of other rules follow from the rules before them.
	Restored quota.Generations
}

// SetLimits gives single keys limits of their own, and removes those of others. With Config it is refused unless
// the configuration has that version.
type SetLimits struct {
	Config uint64
	Set    []KeyLimit
	Remove []KeyLimit
}

// AddRegion registers a region, or changes the weight of one.
type AddRegion struct {
	Region string
	Weight int64
	Origin Origin
}

// DrainRegion sets a region's weight to 0. Its standing shares end when it has adopted that.
type DrainRegion struct {
	Region string
	Origin Origin
}

// RemoveRegion removes a drained region. If it has a session, it stays until the session ends: its agents learn
// before that they have no part of any limit any more. Force also removes a region that is not drained. It asserts that
// no agent runs that the coordinators do not reach. Without Force, the region also stays until its charges are booked:
// see Region.Lingers.
type RemoveRegion struct {
	Region string
	Force  bool
	Origin Origin
}

// Offer lets a region adopt the newest configuration.
type Offer struct {
	Region  string
	Version uint64
}

// Adopted confirms that a region has adopted the configuration offered.
type Adopted struct {
	Region  string
	Version uint64
}
