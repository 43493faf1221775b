package lease

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Config sets up a Keeper.
type Config struct {
	Region string
	Agent  string // unique per process
	Timing quota.Timing
	// Rand returns a random number in [0, 1). It spreads the syncs of many agents.
	Rand func() float64
	// Eager lets the leases outlast an election across regions, at the cost of more syncs: see eagerPace. Safety does not
	// depend on it.
	Eager bool
}

// maxSkew is how far two clocks may disagree between two readings, beyond the
// difference of rates that the deadline allows for. See
// Sessions and clocks in docs/internals/design.md.
const maxSkew = quota.Second / 4

// Keeper decides what one agent says to the coordinator and when, and what the
// answers allow. There is at most one sync open at a time. It is not safe for
// concurrent use: the sync loop owns it.
type Keeper struct {
	cfg     Config
	cluster string
	seq     uint64
	open    *sync    // the sync that waits for its answer
	seen    *reading // the last reading of the clocks and the store
	leaving bool
	// storeEnds says that the region's store ends with this agent, which is leaving.
	storeEnds bool

	// distrust is a session whose deadline in the store may be wrong. Every sync asks to drop it
	// until the coordinator names a newer one.
	distrust quota.SessionID

	renewed *sync        // the last sync whose answer renewed the session
	usable  quota.Micros // how long leases are usable after renewed was sent
	receipt uint64       // the receipt of the last answer that renewed the session
	stored  uint64       // the receipt of the last answer whose renewal is in the store

	schedule schedule
}

// sync is what the keeper remembers of a request to judge its answer.
type sync struct {
	reading
	seq        uint64
	minSession quota.SessionID
	// trusted says that the clocks have agreed since the previous reading.
	trusted   bool
	leaving   bool
	storeAway bool // the store does not answer; see Away
}

// reading is one look at the clocks and at the store, at the same time.
type reading struct {
	clock       Clock
	store       quota.Micros
	incarnation string
	session     quota.SessionID
	config      uint64
	confirmed   uint64 // the configuration that the coordinator hears of
}

// New returns a keeper that has never spoken to a coordinator.
func New(cfg Config) *Keeper {
	return &Keeper{cfg: cfg, schedule: newSchedule(cfg)}
}

// Report is what a sync reports in addition to the region's state.
type Report struct {
	// Replaces is the incarnation that this agent itself saw die, see quota.Incarnation.
	Replaces string
	// Config is the configuration that this agent decides by, 0 without one.
	Config  uint64
	Usage   []quota.Usage
	Applied []quota.Applied
}

// Request returns the next sync. If the previous one is still open, the keeper gives it up. Read now
// right after s. Send the request soon, because the time for its answer counts from now.
//
// Before the call, wait as long as Settles says. If the request says Drop, first end its Session in
// the store (Store.Drop), then wait for bucket.PrefetchSpan on the store's clock, until nobody uses
// tokens that were prefetched from its leases. If that fails, do not send the request: call Failed.
func (k *Keeper) Request(now Clock, s bucket.State, r Report) quota.SyncRequest {
	cur := reading{clock: now, store: s.Now, incarnation: s.Incarnation, session: s.Session, config: s.Config, confirmed: min(confirmed(s), r.Config)}
	trusted := k.seen == nil || k.agree(*k.seen, cur)
	k.seen = &cur
	if !trusted {
		k.distrust = max(k.distrust, s.Session)
		k.renewed = nil
	}
	if s.Session > k.distrust {
		k.distrust = 0
	}
	if k.storeEnds {
		k.distrust = max(k.distrust, s.Session)
	}
	k.seq++
	k.open = &sync{reading: cur, seq: k.seq, minSession: s.MinSession, trusted: trusted, leaving: k.leaving}
	k.schedule.sent(now)
	req := quota.SyncRequest{
		Seq: k.seq, Cluster: k.cluster, Region: k.cfg.Region, Agent: k.cfg.Agent,
		Incarnation: quota.Incarnation{
			ID: s.Incarnation, Replaces: r.Replaces, Lineage: s.Lineage, Ancestors: s.Ancestors, Witnessed: s.Witnessed,
		},
		Session: s.Session, Config: cur.confirmed, Leaving: k.leaving, Stored: k.stored,
		Usage: r.Usage, Applied: r.Applied,
	}
	if k.distrust != 0 {
		req.Session, req.Drop = k.distrust, true
	}
	return req
}

// Stored says that the renewal of the last answer is in the store.
func (k *Keeper) Stored() {
	if k.renewed != nil {
		k.stored = k.receipt
	}
}

// Away returns the sync of an agent whose store does not answer. It asks which standing shares of
// the region sleep, and for newer rules. It renews nothing. known is what earlier answers said, and config
// the newest configuration that the agent knows.
//
// An agent that has never read the store, or only that of another cluster, asks for its first rules in this way. One
// that is leaving gives up its part of the standing shares.
func (k *Keeper) Away(now Clock, known quota.Asleep, config uint64) (req quota.SyncRequest, ok bool) {
	lacksRules := known.Foreign || known.Newcomer && k.seen == nil
	asksForRules := lacksRules && !k.leaving
	if k.cluster == "" && !asksForRules {
		return quota.SyncRequest{}, false // its rules may be those of another cluster
	}
	k.seq++
	k.open = &sync{reading: reading{clock: now}, seq: k.seq, storeAway: true, leaving: k.leaving}
	k.schedule.sent(now)
	req = quota.SyncRequest{
		Seq: k.seq, Cluster: k.cluster, Region: k.cfg.Region, Agent: k.cfg.Agent, Leaving: k.leaving,
		Session: known.Session, StoreAway: true, Epoch: known.Epoch, Config: config,
		Agents: known.Agents, Newcomer: known.Newcomer,
	}
	if k.seen != nil {
		req.Incarnation.ID = k.seen.incarnation
	}
	return req, true
}

// BelongsTo names the cluster of an agent that has only been refused so far, so that it may send Away.
func (k *Keeper) BelongsTo(cluster string) { k.cluster = cmp.Or(k.cluster, cluster) }

// Beside returns a message that may be sent while a sync waits for its answer. It reports changes,
// renews nothing and gets no answer (Seq 0). ok is false if no sync is open, if the region has no
// trusted session, or if the agent is leaving. Without such messages a report would wait for up to a round
// trip, while demand moves.
func (k *Keeper) Beside(now Clock, r Report) (req quota.SyncRequest, ok bool) {
	if !k.besideAllowed() {
		return quota.SyncRequest{}, false
	}
	k.schedule.besideAt = now.Mono
	return quota.SyncRequest{
		Cluster: k.cluster, Region: k.cfg.Region, Agent: k.cfg.Agent,
		Incarnation: quota.Incarnation{ID: k.open.incarnation},
		Session:     k.open.session, Config: k.open.confirmed,
		Usage: r.Usage, Applied: r.Applied,
	}, true
}

func (k *Keeper) besideAllowed() bool {
	return k.open != nil && !k.open.storeAway && k.cluster != "" && k.open.session != 0 && k.distrust == 0 && !k.leaving
}

// agree reports whether all clocks advanced alike between two readings.
func (k *Keeper) agree(then, now reading) bool {
	elapsed, skew := now.clock.since(then.clock)
	allowed := k.allowed(elapsed)
	if skew > allowed {
		return false
	}
	if then.incarnation != now.incarnation {
		// Another store may run on another machine; its session is void anyway.
		return true
	}
	store := now.store - then.store - elapsed
	return max(store, -store) <= allowed
}

func (k *Keeper) allowed(elapsed quota.Micros) quota.Micros {
	return maxSkew + elapsed/quota.PPM*quota.Micros(k.cfg.Timing.RhoPPM)
}

// Effects is what an answer allows, in the order in which to do it: renew, adopt, apply.
type Effects struct {
	// Incarnation is the one that the answer or push is about. If the store has begun another one
	// since, it must refuse everything: a store that has lost its configuration would take an old
	// one for new.
	Incarnation string
	// Renew sets the session and its deadline in the store. Call Stored when that is done.
	Renew *Renew
	// Agents is the number of agents of the region, 0 when the answer does not say.
	Agents int
	// Adopt is the configuration to adopt, nil for none.
	Adopt *quota.Config
	// Apply are the assignments to apply and to report as applied.
	Apply []quota.Assignment
	// Elsewhere says how many tokens keys have outside of the region.
	Elsewhere []quota.Elsewhere
	// Asleep answers StoreAway.
	Asleep *quota.Asleep
	// Ahead is a newer configuration for an agent that does not reach the store. The region must not adopt it.
	Ahead *quota.Config
}

// Renew is a renewal of the region's session.
type Renew struct {
	Session quota.SessionID
	// Deadline and Trust are on the store's clock, see bucket.Region.
	Deadline, Trust quota.Micros
	// First says that the incarnation is the first that the region ever had.
	First bool
}

// Response judges an answer of the coordinator, or a push (Seq 0). After an error, only Adopt or Ahead is to be
// done, if it is set: the coordinators do not know the region, and it has no part of any limit in these rules.
func (k *Keeper) Response(now Clock, r quota.SyncResponse) (Effects, error) {
	if r.Seq == 0 {
		return k.push(now, r)
	}
	if k.open == nil || r.Seq != k.open.seq {
		return Effects{}, fmt.Errorf("answer to sync %d: %w", r.Seq, ErrNotAsked)
	}
	s := k.open
	k.open = nil
	e, err := k.judge(now, s, r)
	if err != nil {
		k.schedule.failed(now, k.cfg.Rand)
		return e, fmt.Errorf("answer to sync %d: %w", r.Seq, err)
	}
	if s.storeAway {
		k.schedule.answeredAway(now, k.cfg.Rand)
		return e, nil
	}
	k.schedule.answered(now, r.TTL, k.cfg.Rand)
	k.schedule.shareRenewals(r.Agents, r.TTL, k.usable)
	if e.Renew != nil && r.Trust < r.TTL {
		k.schedule.dueSoon(now) // a new leader waits until the region has stored the answer
	}
	if e.Renew == nil && !s.leaving {
		// A clock has jumped: sync at once, with a new reading.
		k.schedule.dueNow(now)
	}
	return e, nil
}

func (k *Keeper) judge(now Clock, s *sync, r quota.SyncResponse) (Effects, error) {
	elapsed, skew := now.since(s.clock)
	switch {
	case skew > k.allowed(elapsed):
		k.distrust = max(k.distrust, s.session)
		k.renewed = nil
		return Effects{}, ErrClock
	case elapsed > quota.MicrosOf(k.cfg.Timing.Answer):
		return Effects{}, fmt.Errorf("%w, after %v", ErrTooLate, elapsed.Duration())
	case r.Refusal != nil:
		e := Effects{Incarnation: s.incarnation, Adopt: r.Config}
		if s.storeAway {
			e = Effects{Ahead: r.Config}
		}
		return e, refused(k.cfg.Region, s.incarnation, *r.Refusal)
	case k.cluster != "" && r.Cluster != k.cluster:
		return Effects{}, fmt.Errorf("%w: have %q, want %q", ErrWrongCluster, r.Cluster, k.cluster)
	}
	k.cluster = r.Cluster
	if s.leaving {
		return Effects{Agents: r.Agents}, nil
	}
	if s.storeAway {
		return Effects{Asleep: r.Asleep, Ahead: r.Config}, nil
	}
	if r.Session == 0 || r.TTL <= 0 {
		return Effects{}, fmt.Errorf("%w: session %d, ttl %v", ErrMalformed, r.Session, r.TTL)
	}
	if r.Session < s.minSession || r.Session <= k.distrust {
		// This region has dropped that session, and the coordinator does not know it yet.
		k.distrust = max(k.distrust, r.Session)
		return Effects{}, fmt.Errorf("%w: session %d", ErrEnded, r.Session)
	}
	k.distrust = 0
	if !s.trusted {
		return Effects{}, nil
	}
	timing := k.cfg.Timing
	timing.TTL = r.TTL
	k.renewed, k.usable, k.receipt = s, quota.MicrosOf(timing.Usable()), r.Receipt
	e := Effects{
		Incarnation: s.incarnation,
		Renew: &Renew{
			Session: r.Session, Deadline: s.store + k.usable, Trust: s.store + quota.MicrosOf(timing.Sure(r.Trust)), First: r.First,
		},
		Agents: r.Agents, Apply: r.Assignments, Elsewhere: r.Elsewhere,
	}
	if r.Config != nil && r.Config.Version > 0 {
		e.Adopt = r.Config
	}
	return e, nil
}

// push accepts assignments and a configuration that come between answers. It renews nothing. The
// store applies an assignment only to its own session, and adopts only newer configurations.
// The first configuration is not taken from a push: the next sync asks for it at once. Only an
// answer says whether the incarnation is the region's first, and the region must know that first.
func (k *Keeper) push(now Clock, r quota.SyncResponse) (Effects, error) {
	if k.cluster == "" || r.Cluster != k.cluster {
		return Effects{}, fmt.Errorf("push: %w: have %q, want %q", ErrWrongCluster, r.Cluster, k.cluster)
	}
	e := Effects{Adopt: r.Config, Apply: r.Assignments, Elsewhere: r.Elsewhere}
	if k.seen != nil {
		e.Incarnation = k.seen.incarnation
	}
	if e.Adopt != nil && (k.seen == nil || k.seen.config == 0) {
		e.Adopt = nil
		k.schedule.dueNow(now)
	}
	return e, nil
}

// Failed says that the open sync got no answer: the stream broke, it took
// longer than Timing.Answer, or it could not be sent.
func (k *Keeper) Failed(now Clock) {
	k.open = nil
	k.schedule.failed(now, k.cfg.Rand)
}

// Redirected says that the coordinator named another leader instead of answering. The next sync may
// follow at once.
func (k *Keeper) Redirected(now Clock) {
	k.open = nil
	k.schedule.redirected(now, k.cfg.Rand)
}

// Waiting returns the number of the sync that waits for its answer, 0 for none.
func (k *Keeper) Waiting() uint64 {
	if k.open == nil {
		return 0
	}
	return k.open.seq
}

// Leave makes the following requests say that the agent is shutting down. storeEnds says that the region's store ends with
// it. Then the session is dropped, so that other regions have its leases at once, and the region can begin anew.
func (k *Keeper) Leave(now Clock, storeEnds bool) {
	k.leaving, k.storeEnds = true, storeEnds
	k.schedule.dueNow(now)
}

// Phase is what the agent knows of its connection, for logs, metrics and readiness.
type Phase string

// The phases.
const (
	Connecting   Phase = "connecting"   // never had a session
	Connected    Phase = "connected"    // the leases are usable as far as this agent knows
	Disconnected Phase = "disconnected" // the deadline has passed
	Dropping     Phase = "dropping"     // the session is not trusted
	Leaving      Phase = "leaving"
)

// Phase returns the phase now. Another agent of the region may still keep the
// region's session alive when this one is disconnected.
func (k *Keeper) Phase(now Clock) Phase {
	switch {
	case k.leaving:
		return Leaving
	case k.distrust != 0:
		return Dropping
	case k.usable == 0:
		return Connecting
	case k.renewed == nil:
		return Disconnected
	}
	if elapsed, skew := now.since(k.renewed.clock); elapsed >= k.usable || skew > k.allowed(elapsed) {
		return Disconnected
	}
	return Connected
}
