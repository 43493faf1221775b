package regional

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/lease"
	"github.com/quorate/quorate/regional/uplink"
)

// region keeps this agent's view of its region up to date: the state and the adopted configuration
// that the store holds for all agents. The sync loop passes it what the coordinator says
// (uplink.Region). Decisions refresh it when the store calls their view stale.
type region struct {
	name     string
	store    Store
	enforcer *enforce.Enforcer
	blocks   *blocks
	metrics  *metrics
	log      *slog.Logger
	start    time.Time // decisions count time from here
	// turn holds a token while somebody reads or changes the configuration.
	turn chan struct{}
	// debtsDue holds a token when the store has answered and has debts to be charged.
	debtsDue chan struct{}
	// refreshDue holds a token when the store has a newer configuration than decisions, or has
	// debts to be charged.
	refreshDue chan struct{}
	// ready is closed when there are rules for the first time.
	ready chan struct{}
	// known is the state that was read with the adoption in force, and record what that was read from;
	// guarded by turn.
	known  bucket.State
	record bucket.Adopted
	// encoded is the configuration that the region is to adopt, encoded for the adoption after; guarded by turn.
	encoded struct {
		version uint64
		after   *lease.Adoption
		blob    []byte
	}
	// failure is the last problem with the adopted configuration, so that it is logged once; guarded
	// by turn.
	failure string

	answered atomic.Bool           // the store has answered once
	denies   atomic.Bool           // the rules in use do not know the region
	foreign  atomic.Pointer[error] // why the store's data is not for this agent; nil if it is, or the store does not answer
	agents   atomic.Int64
}

// Saw takes the state that the sync loop has read or renewed.
func (r *region) Saw(s bucket.State, agents int) {
	if agents > 0 {
		r.agents.Store(int64(agents))
	}
	r.updateView(s)
	if s.Config > r.Config() {
		r.refreshSoon()
	}
}

// refreshSoon makes watch read the state now. It never blocks.
func (r *region) refreshSoon() {
	select {
	case r.refreshDue <- struct{}{}:
	default:
	}
}

// Config returns the version of the configuration that decisions use, 0 without one.
func (r *region) Config() uint64 {
	if a := r.enforcer.Adoption(); a != nil {
		return a.Version
	}
	return 0
}

// updateView passes the store's state to decisions. The store has answered, so if it has debts to be
// charged, watch charges them at once.
func (r *region) updateView(s bucket.State) {
	r.enforcer.SetView(enforce.View{Region: s.Region, Now: s.Now, At: time.Since(r.start), Agents: max(1, int(r.agents.Load()))})
	if r.enforcer.Owing() == 0 {
		return
	}
	select {
	case r.debtsDue <- struct{}{}:
	default:
	}
}

// Away returns what is known while the store does not answer.
func (r *region) Away() (known quota.Asleep, config uint64, ok bool) { return r.enforcer.Away() }

// Ahead takes newer rules than the region has adopted, while the store does not answer.
func (r *region) Ahead(c quota.Config) error {
	if err := r.enforcer.SetAhead(c); err != nil {
		return fmt.Errorf("use new rules without the region's Redis: %w", err)
	}
	r.log.Info("new rules are used before the region's Redis has them, because it is away", "config_version", c.Version)
	r.noteUnknown()
	return nil
}

// noteUnknown logs when the agent begins to deny all requests because its region is unknown.
func (r *region) noteUnknown() {
	if unknown := r.enforcer.InForce().Unknown; r.denies.Swap(unknown) != unknown && unknown {
		r.log.Error("all requests are denied, because " + r.unknown())
	}
}

func (r *region) unknown() string {
	return "the cluster does not know region " + r.name + ": add it with quoratectl regions add " + r.name
}

// Asleep takes the coordinator's answer about sleeping shares.
func (r *region) Asleep(a quota.Asleep) { r.enforcer.SetAsleep(a) }

// Elsewhere takes the tokens that keys have outside of the region.
func (r *region) Elsewhere(all []quota.Elsewhere) { r.enforcer.SetElsewhere(time.Since(r.start), all) }

// Levels returns what the region has left of some keys.
func (r *region) Levels(ctx context.Context, keys []quota.Key) (all []quota.Level, err error) {
	ad := r.enforcer.Adoption()
	if ad == nil {
		return nil, lease.ErrNotAdopted
	}
	s, err := r.store.State(ctx)
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		_, l := ad.Set.LimitOf(k)
		if l == nil {
			continue
		}
		look := bucket.Ask{Key: k, Standing: ad.StandingAt(k, s.Now, wall()), Mode: enforce.ModeOf(l.OnDisconnect)}
		res, err := r.store.Take(ctx, enforce.Take{Incarnation: ad.Incarnation, Config: ad.Version, Asks: []bucket.Ask{look}})
		if err != nil {
			return nil, err
		}
		all = append(all, quota.Level{Key: k, Tokens: res.Verdicts[0].Level})
	}
	return all, nil
}

// Standing returns the standing share of a key, none before there are rules.
func (r *region) Standing(incarnation string, k quota.Key, now quota.Micros) bucket.Standing {
	a := r.enforcer.Adoption()
	if a == nil {
		return lease.Uncounted(k, 0)
	}
	st := a.StandingAt(k, now, wall())
	if a.Incarnation != incarnation {
		// The adoption knows missing buckets only of an incarnation that is over. In this one they
		// are empty.
		st.Base, st.Since, st.Earlier = 0, now, quota.Rate{}
	}
	return st
}

// Adopt makes c the configuration of the region and of this agent.
func (r *region) Adopt(ctx context.Context, incarnation string, c quota.Config) error {
	if err := r.lock(ctx); err != nil {
		return err
	}
	defer r.unlock()
	// The new record needs the previous adoption to say which shares grow.
	if err := r.read(ctx); err != nil && !errors.Is(err, lease.ErrNotAdopted) && !errors.Is(err, lease.ErrConfig) {
		return err
	}
	// Many rules take long to read. If there is no time left after it, the next call goes on from here. The other agents of the
	// region have to read them, too, before the store refuses the old ones.
	if old := r.enforcer.Adoption(); r.encoded.blob == nil || r.encoded.version != c.Version || r.encoded.after != old {
		began := time.Now()
		blob, err := lease.Encode(c, r.name, old)
		if err != nil {
			return err
		}
		r.encoded.version, r.encoded.after, r.encoded.blob = c.Version, old, blob
		if took := time.Since(began); r.agents.Load() > 1 && took > time.Millisecond {
			select {
			case <-time.After(took):
			case <-ctx.Done():
			}
		}
	}
	if err := expectBudgets(ctx, r.store, r.enforcer.Adoption(), c); err != nil {
		return err
	}
	// If another agent has adopted a newer one, that is fine, too.
	if err := r.store.Adopt(ctx, incarnation, c.Version, r.encoded.blob); err != nil && !errors.Is(err, bucket.ErrOldConfig) {
		return err
	}
	r.encoded.blob = nil
	return r.read(ctx)
}

// Refresh reads the region's state again, and the configuration when it changed.
func (r *region) Refresh(ctx context.Context) error {
	if err := r.lock(ctx); err != nil {
		return err
	}
	defer r.unlock()
	return r.read(ctx)
}

func (r *region) lock(ctx context.Context) error {
	select {
	case r.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for the region's configuration: %w", ctx.Err())
	}
}

func (r *region) unlock() { <-r.turn }

// read is Refresh for a caller that holds the turn. State and configuration are read in two steps, so
// they are read again until they match.
func (r *region) read(ctx context.Context) error {
	for range 3 {
		s, err := r.store.State(ctx)
		if err != nil {
			r.noteForeign(err)
			return err
		}
		r.answered.Store(true)
		r.foreign.Store(nil)
		r.updateView(s)
		r.metrics.region(s)
		if r.current(s) {
			return nil
		}
		if lease.HasLostRules(s, r.record.Version) {
			// Without them, a region that is cut off would serve its part of older ones, or nothing.
			if err := r.store.Adopt(ctx, s.Incarnation, r.record.Version, r.record.Blob); err != nil &&
				!errors.Is(err, bucket.ErrOldConfig) && !errors.Is(err, bucket.ErrIncarnation) {
				return err
			}
			continue
		}
		if r.enforcer.Adoption() == nil && s.Config > 0 { // no request may be decided before the blocks are read
			if err := r.blocks.sync(ctx); err != nil {
				return err
			}
		}
		current, prev, err := r.store.Config(ctx)
		if err != nil {
			return err
		}
		if current.Version != s.Config || prev.Version != s.Prev {
			continue
		}
		return r.adopt(s, current, prev)
	}
	return fmt.Errorf("read configuration: %w: it changes faster than it can be read", enforce.ErrStale)
}

// noteForeign notes if err says that the store has the data of another region, or of a later release.
func (r *region) noteForeign(err error) {
	var other bucket.OtherRegion
	var layout bucket.UnknownLayout
	switch {
	case errors.As(err, &layout): // the store logs it
		why := error(layout)
		r.foreign.Store(&why)
	case errors.As(err, &other):
		if why := error(other); r.foreign.Swap(&why) == nil {
			r.log.Error("the region's Redis is not used", "err", other)
		}
	}
}

// current reports whether the adoption in force still matches s.
func (r *region) current(s bucket.State) bool {
	k := r.known
	return r.enforcer.Adoption() != nil && k.Incarnation == s.Incarnation && k.Config == s.Config && k.Prev == s.Prev &&
		k.First == s.First && k.Owns == s.Owns && k.Since == s.Since && k.ConfigSince == s.ConfigSince && k.PrevSince == s.PrevSince
}

func (r *region) adopt(s bucket.State, current, prev bucket.Adopted) error {
	a, err := lease.Adopt(r.name, s, current, prev)
	if err != nil {
		if !errors.Is(err, lease.ErrNotAdopted) && err.Error() != r.failure {
			r.failure = err.Error()
			r.log.Error("the region's configuration cannot be used; the rules before it stay in force", "version", current.Version, "err", err)
		}
		return err
	}
	r.failure = ""
	old := r.enforcer.Adoption()
	r.known, r.record = s, current
	r.enforcer.Adopt(a)
	r.updateView(s) // the new adoption needs the store's clock
	r.metrics.adopted(a)
	if old == nil {
		close(r.ready)
	}
	if old == nil || old.Version != a.Version {
		r.log.Info("rules adopted", "config_version", a.Version, "domains", len(a.Set.Domains()), "rules", len(a.Set.Rules()))
	}
	r.noteUnknown()
	return nil
}

const (
	// watchEvery is how often the state is read without a reason. If no request notices it before,
	// the agent learns so late that the store is back or that another agent adopted a configuration.
	watchEvery = time.Second
	// watchSoon replaces watchEvery before there are rules, and while the store does not answer or
	// has debts to be charged.
	watchSoon = 200 * time.Millisecond
	// watchTimeout bounds one reading.
	watchTimeout = time.Second
)

// watch refreshes until ctx ends, and charges the store with what was admitted while it was away.
func (r *region) watch(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			if r.enforcer.Owing() > 0 {
				r.poll(context.WithoutCancel(ctx)) // the last chance to charge the debts
			}
			return
		case <-r.debtsDue:
			r.chargeDebts(ctx)
		case <-r.refreshDue:
			timer.Reset(0)
		case <-timer.C:
			wait := watchEvery
			asked := time.Since(r.start)
			answered := r.poll(ctx)
			if !answered {
				r.enforcer.Lost(asked, time.Since(r.start)-asked)
			}
			if !answered || r.enforcer.Adoption() == nil || r.enforcer.Owing() > 0 {
				wait = watchSoon
			}
			timer.Reset(wait)
		}
	}
}

// poll refreshes and charges debts. It reports whether the store answered.
func (r *region) poll(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	err := r.Refresh(ctx)
	if errors.Is(err, enforce.ErrStoreDown) || ctx.Err() != nil {
		return false
	}
	r.chargeDebts(ctx)
	return true
}

// chargeDebts charges the store, which has answered, with its debts.
func (r *region) chargeDebts(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	// In a new incarnation the debts wait until its configuration is adopted.
	if err := r.enforcer.Settle(ctx); err != nil && !errors.Is(err, enforce.ErrStale) {
		r.log.Warn("what was admitted while the store was away is not charged yet; it is tried again", "err", err)
	}
}

// missing returns what this agent still needs before it can decide. said has what the coordinators have
// answered. An agent whose rules say that they do not know the region is ready and denies all requests: without it, gateways
// might let them pass.
func (r *region) missing(said uplink.Status) (out []string) {
	if f := r.foreign.Load(); f != nil {
		out = append(out, (*f).Error())
	} else if !r.answered.Load() {
		out = append(out, whyNoStore(r.store))
	}
	if r.enforcer.Alone(time.Since(r.start)) {
		out = append(out, "this agent does not reach the region's Redis, and other agents do")
	}
	a := r.enforcer.InForce()
	if a == nil {
		out = append(out, "no rules adopted yet, neither from the coordinator nor from the region's Redis")
	}
	if a == nil && said.NoRules != "" {
		out = append(out, "the coordinators say: "+said.NoRules)
	}
	if said.UnknownRegion && (a == nil || !a.Unknown) {
		out = append(out, r.unknown())
	}
	return out
}

// startTime is how long after its start an agent holds requests that it has no rules for. After a restart it reads
// them within a moment, and the load balancer may not know yet that there was a restart.
const startTime = time.Second

// awaitRules waits for the first rules. It reports whether they have come.
func (r *region) awaitRules(ctx context.Context) bool {
	timer := time.NewTimer(startTime - time.Since(r.start))
	defer timer.Stop()
	select {
	case <-r.ready:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}
	return false
}
