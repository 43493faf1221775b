package agentloop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// RegionStore is what a Region needs of the region's store. Its errors are those of Store.
type RegionStore interface {
	State(ctx context.Context) (bucket.State, error)
	// Probe is a reading that is good enough to notice changes, and may be cheaper than State.
	Probe(ctx context.Context) (bucket.State, error)
	// Config returns the adopted configuration and the previous one; Version is 0 if there is none.
	Config(ctx context.Context) (current, prev bucket.Adopted, err error)
	// Adopt stores a newer configuration and keeps the one before it.
	Adopt(ctx context.Context, incarnation string, version uint64, blob []byte) error
	Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error)
	// Roster removes some entries of the list of agents, adds one unless it is empty, and returns all, in one atomic step.
	Roster(ctx context.Context, remove []string, add string) ([]string, error)
}

// RegionConfig sets up a Region. All fields but Agent are required.
type RegionConfig struct {
	Name string
	// Agent is the agent's name in the store's roster. Without one, only the leader counts it.
	Agent    string
	Store    RegionStore
	Enforcer *decider.Enforcer
	Hooks    RegionHooks

	// Now reads the monotonic clock of decisions, and Wall the one that selects fixed windows.
	Now  func() time.Duration
	Wall func() quota.Micros
	// Pause returns after a time, or when the context ends.
	Pause func(context.Context, time.Duration)
	// Wake has Watch called soon. It must not block.
	Wake func()
}

// RegionHooks are called while a Region reads or changes the configuration, one at a time. They must not call its
// Refresh, Adopt or Watch. All are required.
type RegionHooks struct {
	// Read tells of each reading of the region's state.
	Read func(bucket.State, error)
	// BeforeFirst must succeed before decisions get their first rules.
	BeforeFirst func(context.Context) error
	// BeforeAdopt must succeed before the store gets a configuration. from is nil if decisions have none.
	BeforeAdopt func(ctx context.Context, from *lease.Adoption, to quota.Config) error
	// Adopted says that decisions have a new adoption. old is nil for the first one.
	Adopted func(old, now *lease.Adoption)
	// Unusable says why the store's configuration cannot be used, each time that it is read.
	Unusable func(version uint64, err error)
}

// Region keeps an enforcer's view of its region up to date: the state and the adopted configuration
// that the store holds for all agents. A Loop passes it what the coordinator says. Decisions refresh
// it when the store calls their view stale, and Watch does so from time to time. It is safe for concurrent
// use, but only one caller at a time may watch.
type Region struct {
	cfg    RegionConfig
	agents atomic.Int64 // 0 until a coordinator has said it
	// roundTrip is the average time of the last syncs, as a time.Duration. It is 0 before the first one.
	roundTrip atomic.Int64
	// transit is the part of it in the network. It is 0 unless the leader says how long it has held each sync.
	transit atomic.Int64
	// leaseLeft is how long the leases were still usable at the last reading, in quota.Micros. It is 0 if that failed.
	leaseLeft atomic.Int64
	// incarnation is the store's at the last successful reading, nil before the first.
	incarnation atomic.Pointer[string]
	rules       adopter
	watch       watch
	roster      roster // guarded by the lock of rules
	agentCount  atomic.Pointer[agentCount]
	// foreign is set when the store turns out to hold the data of another region or a later release, until it is read
	// without error.
	foreign atomic.Bool
	owner   ownership
	// censuses are those that still matter, oldest first.
	censuses censuses
}

// NewRegion returns a region that has not read its store yet.
func NewRegion(cfg RegionConfig) *Region {
	r := &Region{cfg: cfg, rules: adopter{sem: make(chan struct{}, 1)}, roster: roster{agent: cfg.Agent}}
	if cfg.Agent != "" {
		r.roster.store = cfg.Store
	}
	r.agentCount.Store(&agentCount{})
	return r
}

// Agents returns how many agents of the region are alive: at least this one.
func (r *Region) Agents() int { return max(1, int(r.agents.Load()), r.agentCount.Load().agents) }

// Saw takes the state that the sync loop has read or renewed.
func (r *Region) Saw(s bucket.State, agents int) {
	if agents > 0 {
		r.agents.Store(int64(agents))
	}
	// Until the new incarnation is adopted, Standing takes its counters for lost.
	hasResumed := s.Lineage != "" && s.Incarnation != r.LastIncarnation()
	r.updateView(s)
	if hasResumed || s.Config > r.Config() {
		r.RefreshSoon()
	}
}

// SawRoundTrip takes the time of a sync, and how long the leader has held it. Only the sync loop calls it.
func (r *Region) SawRoundTrip(took, held time.Duration) {
	addToAverage(&r.roundTrip, took)
	if held > 0 {
		addToAverage(&r.transit, max(took-held, time.Microsecond))
	} else {
		r.transit.Store(0)
	}
}

// addToAverage updates a moving average, which is 0 before its first sample.
func addToAverage(to *atomic.Int64, sample time.Duration) {
	average := cmp.Or(to.Load(), int64(sample))
	to.Store(average + (int64(sample)-average)/4)
}

// LastLeaseLeft implements Local.
func (r *Region) LastLeaseLeft() quota.Micros { return quota.Micros(r.leaseLeft.Load()) }

// LastIncarnation implements Local.
func (r *Region) LastIncarnation() string {
	if id := r.incarnation.Load(); id != nil {
		return *id
	}
	return ""
}

// updateView passes the store's state to decisions. The store has answered, so if it has debts to be
// charged, Watch charges them at once.
func (r *Region) updateView(s bucket.State) {
	r.leaseLeft.Store(int64(max(0, s.Deadline-s.Now)))
	r.incarnation.Store(new(s.Incarnation))
	r.cfg.Enforcer.SetView(decider.View{
		Region: s.Region, Now: s.Now, At: r.cfg.Now(), Agents: r.Agents(), RoundTrip: time.Duration(r.roundTrip.Load()),
		Transit:  time.Duration(r.transit.Load()),
		Newcomer: r.isUncounted(s), Lineage: s.Lineage,
	})
	if r.cfg.Enforcer.Owing() > 0 {
		r.watch.chargeDue.Store(true)
		r.cfg.Wake()
	}
}

// Config returns the version of the configuration that decisions use, 0 without one.
func (r *Region) Config() uint64 {
	if a := r.cfg.Enforcer.Adoption(); a != nil {
		return a.Version
	}
	return 0
}

// StoreUnavailable implements Local.StoreUnavailable: ok means that the store is unavailable. It is false for an agent
// that has started with the wrong store, so that a misconfigured agent fetches no rules.
func (r *Region) StoreUnavailable() (known quota.Asleep, config uint64, ok bool) {
	known, config, ok = r.cfg.Enforcer.Away()
	if config == 0 && r.foreign.Load() {
		return quota.Asleep{}, 0, false
	}
	known.Foreign = r.owner.foreignStore.Load()
	if r.owner.foreignRules.Load() {
		config = oldestConfig
	}
	return known, config, ok
}

// noteForeign updates foreign from the result of reading the store's state.
func (r *Region) noteForeign(err error) {
	var other bucket.OtherRegion
	var layout bucket.UnknownLayout
	switch {
	case err == nil:
		r.foreign.Store(false)
	case errors.As(err, &other), errors.As(err, &layout):
		r.foreign.Store(true)
	}
}

// Ahead takes newer rules than the region has adopted, while the store does not answer. For an agent that has
// started meanwhile, they can be the first ones.
func (r *Region) Ahead(c quota.Config) error {
	set := r.cfg.Enforcer.SetAhead
	replaces := r.owner.foreignRules.Swap(false)
	if known, _, down := r.StoreUnavailable(); replaces || down && known.Newcomer && r.Config() == 0 {
		set = func(c quota.Config) error { return r.cfg.Enforcer.Borrow(r.cfg.Name, c) }
	}
	if err := set(c); err != nil {
		return fmt.Errorf("use new rules without the region's Redis: %w", err)
	}
	return nil
}

// Asleep receives, during an outage of the store, which standing shares are lent out, and how many agents divide the
// rest.
func (r *Region) Asleep(a quota.Asleep) {
	r.cfg.Enforcer.SetAsleep(a)
	if known, _, down := r.StoreUnavailable(); down {
		r.agents.Store(int64(known.Agents))
	}
}

// Elsewhere takes the tokens that keys have outside of the region.
func (r *Region) Elsewhere(all []quota.Elsewhere) { r.cfg.Enforcer.SetElsewhere(r.cfg.Now(), all) }

// Levels returns what the region has left of some keys.
func (r *Region) Levels(ctx context.Context, keys []quota.Key) (all []quota.Level, err error) {
	ad := r.cfg.Enforcer.Adoption()
	if ad == nil {
		return nil, lease.ErrNotAdopted
	}
	s, err := r.cfg.Store.State(ctx)
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		_, l := ad.Set.LimitOf(k)
		if l == nil {
			continue
		}
		probe := bucket.Ask{Key: k, Standing: ad.StandingAt(k, s.Now, r.cfg.Wall()), Mode: decider.ModeOf(l)}
		take := enforce.Take{Incarnation: ad.Incarnation, Config: ad.Version, Asks: []bucket.Ask{probe}}
		res, err := r.cfg.Store.Take(ctx, take)
		if err != nil {
			return nil, err
		}
		all = append(all, quota.Level{Key: k, Tokens: res.Verdicts[0].Level})
	}
	return all, nil
}

// Standing returns the standing share of a key, none before there are rules.
func (r *Region) Standing(incarnation string, k quota.Key, now quota.Micros) bucket.Standing {
	a := r.cfg.Enforcer.Adoption()
	if a == nil {
		return lease.Uncounted(k, 0)
	}
	st := a.StandingAt(k, now, r.cfg.Wall())
	if a.Incarnation != incarnation {
		// The adoption's initial level for buckets without a record is that of an earlier incarnation. The store has lost
		// data since, so they start empty.
		st.Base, st.Since, st.Earlier = 0, now, quota.Rate{}
	}
	return st
}
