package decider

import (
	"cmp"
	"context"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/core/decider/internal/coldstart"
	"github.com/quorate/quorate/regional/core/decider/internal/denied"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/core/decider/internal/uses"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// Config sets up an Enforcer. Store is required.
type Config struct {
	Store  enforce.Store
	Demand Demand // may be nil
	// Reporter serves limits of a day or more, if the rules come from a cluster that has budgets. Without it, leases
	// serve these limits.
	Reporter Reporter
	// Denied is called, besides Demand, with each cost that a budget denies. It must not block, and may be nil.
	Denied func(k quota.Key, cost quota.Tokens)
	// Decided is called with what a request has taken of a rate limit, or was denied, and with each cost that can never
	// fit a budget. It finds heavy hitters, so it may miss requests for a very busy strict key. It may be nil.
	Decided func(now time.Duration, u quota.Usage)
	// Offended is called with each denial that counts towards a ban. It must not block, and may be nil.
	Offended func(quota.Offender)
	// DeniedCosts lets the other agents of the region deny the probes that follow a denied cost. It may be nil.
	DeniedCosts enforce.DeniedCosts
	// UndeclaredCost is called with the rule of each probe that is denied after a denied cost: the rule seems to lack
	// `costs: after`. It must not block, and may be nil.
	UndeclaredCost func(*rules.Rule)
	// Leases lets requests wait for a larger lease of their key. If it is nil, no request waits.
	Leases Leases
	// Refresh reads the region's state and adopted configuration again and calls Adopt. If it is
	// nil, the fallback answers requests that find a stale view.
	Refresh func(ctx context.Context) error
	// Failed is called with the error when the store has not answered a request. It may be nil.
	Failed func(err error)
	// Wake asks the sync loop to report demand at once. It must not block.
	Wake func()
	// Remote lets other regions pay for requests. If it is nil, only leases bring tokens.
	Remote *RemoteConfig
	// ShadowMode lets every request pass. The statuses still say which descriptors are over.
	ShadowMode bool
	// QuotaMode treats every rule as a quota rule.
	QuotaMode bool
	// IPv6Bits is the prefix length by which IPv6 addresses in remote_address are grouped. Default 64.
	IPv6Bits int
	// MaxWaiting is how many requests may wait for a lease at one time.
	// Default 4,096.
	MaxWaiting int
	// Copies lets the agent answer from copies of buckets that are at most 0.1 seconds old.
	// Then Forget must be called for each assignment that is applied.
	Copies bool
	// Timing is that of the cluster.
	Timing quota.Timing
	// MaxLocalKeys is how many keys each policy of on_store_failure keeps in memory. Further keys have no part, or
	// evict the fullest buckets with local_full. As many keys can have an unpaid hit. Default 65,536.
	MaxLocalKeys int
	// Owes is called when Settle is needed soon: after the first debt, and when the store answers
	// again. The store is not asked for a key until the key's debt is charged. Owes must not block.
	// It may be nil.
	Owes func()
	// HoldFor is how long the estimate of a reservation counts against a budget if it is never settled. Default
	// DefaultHoldFor.
	HoldFor time.Duration
	// Wall is the clock that chooses the fixed window of a request, in Unix time. It is needed only
	// for rules with fixed windows, and for blocks and temporary limits that have an end.
	Wall func() quota.Micros
}

// View is what the sync loop knows of the region besides its configuration.
type View struct {
	Region bucket.Region
	// Now is the store's clock when Region was read, 0 if it was not read. At is the monotonic
	// clock at that time.
	Now quota.Micros
	At  time.Duration
	// Agents is the number of live agents in the region, counted as 1 when less.
	Agents int
	// RoundTrip is how long the coordinators take to answer a sync, 0 if that is unknown.
	RoundTrip time.Duration
	// Transit is the part of RoundTrip that is spent in the network, 0 if that is unknown.
	Transit time.Duration
	// Newcomer says that other agents may not count this one yet. Until a view without it, the agent has a part under
	// on_store_failure: local only if the coordinator grants one.
	Newcomer bool
	// Lineage is as in bucket.State.
	Lineage string
}

// renewed returns how long ago the region's session was renewed last.
func (v *View) renewed(wakeAfter time.Duration) quota.Micros {
	if r := &v.Region; r.Session != 0 || r.MinSession != 0 {
		return v.Now - (r.Wake - quota.MicrosOf(wakeAfter))
	}
	return bucket.Forever // the store has had no session since it lost its data
}

// justBegan reports whether the region has a session again for a moment only, and had none for longer than its shares sleep.
func (v *View) justBegan() bool {
	r := &v.Region
	return r.Session != 0 && r.Woke < r.Began && v.Now-r.Began < 5*quota.Second
}

// snapshot is an adoption, and the latest time of the store's clock that was seen with it.
type snapshot struct {
	*lease.Adoption
	seen    atomic.Int64
	repeats *repeats // what was matched by these rules, nil without Config.Copies
	// borrowed says that the rules are from the coordinators, and none were read from the store yet: see Borrow.
	borrowed bool
}

func (s *snapshot) now() quota.Micros { return quota.Micros(s.seen.Load()) }

// saw notes the store's clock. If two calls race, the earlier time may stay. It is also correct.
func (s *snapshot) saw(t quota.Micros) {
	if t > s.now() {
		s.seen.Store(int64(t))
	}
}

// Enforcer makes the decisions of one agent. It is safe for concurrent use.
type Enforcer struct {
	cfg   Config
	tasks sync.Pool

	// What the sync loop has told it.
	snap           atomic.Pointer[snapshot]
	view           atomic.Pointer[View]
	blocks         atomic.Pointer[rules.Blocks]
	shadowSwitches atomic.Pointer[shadowSwitches] // nil if none is on
	elsewhere      elsewhere
	newStoreUntil  atomic.Int64 // until when requests wait for the session of a new store

	// What requests leave to later ones. cache is nil without Config.Copies.
	cache  *cache.Cache
	outage *outage.Outage
	cold   coldstart.Keys
	places *coldstart.WaitSlots
	remote *Remote // nil without Config.Remote
	// The costs that it has denied.
	deniedProbes  denied.Probes
	deniedRefunds denied.Refunds

	// What is admitted of local-first rates.
	useCounter  uses.Counter
	useReporter uses.Reporter

	refreshing chan struct{} // holds a token while a refresh runs
	refreshed  atomic.Int64  // when a refresh last changed nothing, 0 for never
}

// New returns an enforcer without rules: every Decide is ErrNoConfig until Adopt.
func New(cfg Config) *Enforcer {
	if cfg.IPv6Bits <= 0 {
		cfg.IPv6Bits = normal.IPv6Bits
	}
	if cfg.MaxWaiting <= 0 {
		cfg.MaxWaiting = 4096
	}
	if cfg.MaxLocalKeys <= 0 {
		cfg.MaxLocalKeys = 65_536
	}
	if cfg.Failed == nil {
		cfg.Failed = func(error) {}
	}
	if cfg.UndeclaredCost == nil {
		cfg.UndeclaredCost = func(*rules.Rule) {}
	}
	if cfg.Wake == nil {
		cfg.Wake = func() {}
	}
	if cfg.Owes == nil {
		cfg.Owes = func() {}
	}
	e := &Enforcer{
		cfg:        cfg,
		outage:     outage.New(cfg.MaxLocalKeys, cfg.Timing.WakeAfter, cfg.Owes),
		places:     coldstart.NewWaitSlots(cfg.MaxWaiting),
		refreshing: make(chan struct{}, 1),
	}
	e.remote = newRemote(e, cfg.Remote)
	e.useReporter.Counter = &e.useCounter
	if cfg.Copies {
		e.cache = new(cache.Cache)
	}
	e.tasks.New = func() any { return new(task) }
	e.view.Store(&View{})
	return e
}

// Adopt puts an adoption in force for all decisions that start from now on. It ignores nil.
func (e *Enforcer) Adopt(a *lease.Adoption) {
	if a != nil {
		s := &snapshot{Adoption: a}
		if s.saw(a.Read); e.cfg.Copies {
			s.repeats = &repeats{seed: maphash.MakeSeed()}
		}
		e.snap.Store(s)
		e.joinIfCounted()
		e.cache.Clear()
		e.outage.Denials.Clear()
	}
}

// Forget says that an assignment for k may have been applied. It drops the copy of the bucket.
func (e *Enforcer) Forget(k quota.Key) {
	e.cache.Forget(k)
	e.outage.Denials.Forget(k)
}

// Adoption returns the adoption in force, nil without one.
func (e *Enforcer) Adoption() *lease.Adoption {
	if s := e.snap.Load(); s != nil && !s.borrowed {
		return s.Adoption
	}
	return nil
}

// SetView tells the enforcer what the sync loop has read of the region. The view decides between
// lease_empty and coordinator_unreachable, and whether it makes sense to wait for a lease. It also
// says how many agents share the standing share when the store is away.
func (e *Enforcer) SetView(v View) {
	was := e.view.Swap(&v)
	e.joinIfCounted()
	e.outage.Forget(v.At)
	isNewStore := was.Region.Incarnation != "" && was.Region.Incarnation != v.Region.Incarnation
	hasKeptCounters := isNewStore && v.Lineage == cmp.Or(was.Lineage, was.Region.Incarnation)
	if isNewStore {
		e.newStoreUntil.Store(int64(v.At + firstMoments))
	}
	if isNewStore && !hasKeptCounters && e.remote != nil {
		e.remote.approvals.TakeAll(v.At) // their tokens are lost with the data
	}
	renewed := was.Region.Deadline <= v.Now && v.Region.Deadline > v.Now
	if renewed || was.Region.Session != v.Region.Session || was.Region.Incarnation != v.Region.Incarnation {
		e.cache.ForgetAll()
	}
	if s := e.snap.Load(); s != nil && s.Incarnation == v.Region.Incarnation {
		s.saw(v.Now)
	}
	switch {
	case hasKeptCounters: // its leases are void, so no bucket has kept more refill than its share holds
		e.outage.Reduce(v.At, bucket.Forever)
	case v.Now > 0 && !e.connected(v.Now):
		e.outage.Reduce(v.At, v.renewed(e.cfg.Timing.WakeAfter))
	case v.justBegan() && was.Region.Session != v.Region.Session:
		// Another agent has found the store a moment before this one.
		e.outage.Reduce(v.At, v.Now-(v.Region.Woke-quota.MicrosOf(e.cfg.Timing.WakeAfter)))
	}
}

// connected reports whether the region's session was alive at t on the store's clock.
func (e *Enforcer) connected(t quota.Micros) bool {
	r := &e.view.Load().Region
	return r.Session != 0 && t < r.Deadline
}

// agents returns how many agents divide the standing share while the store is away.
func (e *Enforcer) agents() int64 { return int64(max(1, e.view.Load().Agents, e.outage.Agents())) }

// basisAt returns the basis of a verdict that the store has given at t on its clock.
func (e *Enforcer) basisAt(t quota.Micros) basis {
	if e.connected(t) {
		return inSession
	}
	return partitioned
}

// SetBlocks puts blocks in force for all decisions that start from now on. Those with an end need Config.Wall.
func (e *Enforcer) SetBlocks(b *rules.Blocks) { e.blocks.Store(b) }

// SetElsewhere tells the enforcer how many tokens of some keys are outside of the region. now is a
// monotonic clock.
func (e *Enforcer) SetElsewhere(now time.Duration, all []quota.Elsewhere) {
	e.elsewhere.learn(now, all)
}

// refreshPause is how long a refresh that changed nothing is not repeated. Otherwise a region that
// this agent cannot follow would cost a refresh for each request.
const refreshPause = 100 * time.Millisecond

// refresh updates the snapshot, once for all requests that find it stale. It reports whether there is a newer one.
func (e *Enforcer) refresh(ctx context.Context, now time.Duration, stale *snapshot) bool {
	select {
	case e.refreshing <- struct{}{}:
		defer func() { <-e.refreshing }()
	case <-ctx.Done():
		return false
	}
	if e.snap.Load() != stale {
		return true
	}
	last := time.Duration(e.refreshed.Load())
	if e.cfg.Refresh == nil || last != 0 && now-last < refreshPause {
		return false
	}
	if e.cfg.Refresh(ctx) != nil || e.snap.Load() == stale {
		if ctx.Err() == nil { // one caller's deadline must not keep the others on stale rules
			e.refreshed.Store(int64(now))
		}
		return false
	}
	return true
}
