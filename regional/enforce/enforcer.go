package enforce

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// Config sets up an Enforcer. Store is required.
type Config struct {
	Store  Store  // should be a TallyStore if the region has several agents
	Demand Demand // may be nil
	// Budgets counts limits of a day or more, if the rules come from a cluster that has budgets. If it is nil, leases serve them.
	Budgets Budgets
	// Denied is called, besides Demand, with each cost that a budget denies. It must not block, and may be nil.
	Denied func(k quota.Key, cost quota.Tokens)
	// Leases lets requests wait for a larger lease of their key. If it is nil, no request waits.
	Leases Leases
	// Refresh reads the region's state and adopted configuration again and calls Adopt. If it is
	// nil, the fallback answers requests that find a stale view.
	Refresh func(ctx context.Context) error
	// Failed is called with the error when the store has not answered a request. It may be nil.
	Failed func(err error)
	// Wake asks the sync loop to report demand at once. It must not block.
	Wake func()
	// ShadowMode lets every request pass. The statuses still say which descriptors are over.
	ShadowMode bool
	// QuotaMode treats every rule as a quota rule.
	QuotaMode bool
	// MaxWaiting is how many requests may wait for a lease at one time.
	// Default 4,096.
	MaxWaiting int
	// Copies lets the agent answer from copies of buckets that are at most 0.1 seconds old: see
	// copies.go. Then Forget must be called for each assignment that is applied.
	Copies bool
	// WakeAfter is quota.Timing.WakeAfter.
	WakeAfter time.Duration
	// MaxLocalKeys is the largest number of keys that the fallback admits requests for while the
	// store is away. It denies further keys. Default 65,536.
	MaxLocalKeys int
	// Owes is called when Settle is needed soon: after the first debt, and when the store answers
	// again. The store is not asked for a key until the key's debt is charged. Owes must not block.
	// It may be nil.
	Owes func()
	// Wall is the clock that chooses the fixed window of a request, in Unix time. It is needed only
	// for rules with fixed windows.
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

// Enforcer makes the decisions of one agent. It is safe for concurrent use.
type Enforcer struct {
	cfg       Config
	snap      atomic.Pointer[snapshot]
	view      atomic.Pointer[View]
	blocks    atomic.Pointer[rules.Blocks]
	local     *local
	cold      *cold
	plans     sync.Pool
	elsewhere elsewhere
	looks     looks
	// copies and repeats are nil without Config.Copies.
	copies  *copies
	repeats *repeats

	newStoreUntil atomic.Int64 // until when requests wait for the session of a new store

	refreshing chan struct{} // holds a token while a refresh runs
	refreshed  atomic.Int64  // when a refresh last changed nothing, 0 for never
}

// snapshot is an adoption, and the latest time of the store's clock that was seen with it.
type snapshot struct {
	*lease.Adoption
	seen atomic.Int64
}

func (s *snapshot) now() quota.Micros { return quota.Micros(s.seen.Load()) }

// saw notes the store's clock. If two calls race, the earlier time may stay. It is also correct.
func (s *snapshot) saw(t quota.Micros) {
	if t > s.now() {
		s.seen.Store(int64(t))
	}
}

// refreshPause is how long a refresh that changed nothing is not repeated. Otherwise a region that
// this agent cannot follow would cost a refresh for each request.
const refreshPause = 100 * time.Millisecond

// New returns an enforcer without rules: every Decide is ErrNoConfig until Adopt.
func New(cfg Config) *Enforcer {
	if cfg.MaxWaiting <= 0 {
		cfg.MaxWaiting = 4096
	}
	if cfg.MaxLocalKeys <= 0 {
		cfg.MaxLocalKeys = 65_536
	}
	if cfg.Failed == nil {
		cfg.Failed = func(error) {}
	}
	e := &Enforcer{
		cfg:        cfg,
		local:      newLocal(cfg.MaxLocalKeys, cfg.WakeAfter, cfg.Owes),
		cold:       newCold(cfg.MaxWaiting),
		refreshing: make(chan struct{}, 1),
	}
	e.looks.store, _ = cfg.Store.(TallyStore)
	e.looks.failed, e.local.budgets = cfg.Failed, cfg.Budgets
	if cfg.Copies {
		e.copies, e.repeats = &copies{Store: cfg.Store}, newRepeats()
		e.cfg.Store = e.copies
	}
	e.plans.New = func() any { return new(plan) }
	e.view.Store(&View{})
	return e
}

// Adopt puts an adoption in force for all decisions that start from now on. It ignores nil.
func (e *Enforcer) Adopt(a *lease.Adoption) {
	if a != nil {
		s := &snapshot{Adoption: a}
		s.saw(a.Read)
		e.snap.Store(s)
		e.copies.clear(true)
		e.repeats.clear()
	}
}

// Forget says that an assignment for k may have been applied. It drops the copy of the bucket.
func (e *Enforcer) Forget(k quota.Key) { e.copies.forget(k) }

// Adoption returns the adoption in force, nil without one.
func (e *Enforcer) Adoption() *lease.Adoption {
	if s := e.snap.Load(); s != nil {
		return s.Adoption
	}
	return nil
}

// SetView tells the enforcer what the sync loop has read of the region. The view decides between
// lease_empty and coordinator_unreachable, and whether it makes sense to wait for a lease. It also
// says how many agents share the standing share when the store is away.
func (e *Enforcer) SetView(v View) {
	was := e.view.Swap(&v)
	if id := was.Region.Incarnation; id != "" && id != v.Region.Incarnation {
		e.newStoreUntil.Store(int64(v.At + firstMoments))
	}
	renewed := was.Region.Deadline <= v.Now && v.Region.Deadline > v.Now
	if renewed || was.Region.Session != v.Region.Session || was.Region.Incarnation != v.Region.Incarnation {
		e.copies.clear(false)
	}
	if s := e.snap.Load(); s != nil && s.Incarnation == v.Region.Incarnation {
		s.saw(v.Now)
	}
	switch {
	case v.Now > 0 && !e.connected(v.Now):
		e.local.reduce(quota.MicrosOf(v.At), v.renewed(e.cfg.WakeAfter))
	case v.justBegan() && was.Region.Session != v.Region.Session:
		// Another agent has found the store a moment before this one.
		e.local.reduce(quota.MicrosOf(v.At), v.Now-(v.Region.Woke-quota.MicrosOf(e.cfg.WakeAfter)))
	}
}

// connected reports whether the region's session was alive at t on the store's clock.
func (e *Enforcer) connected(t quota.Micros) bool {
	r := &e.view.Load().Region
	return r.Session != 0 && t < r.Deadline
}

// Decide answers a request. now is a monotonic clock. An error means that there is no answer: the
// request is invalid, no rules are loaded, or the caller has cancelled ctx. If the store is away,
// that is not an error.
func (e *Enforcer) Decide(ctx context.Context, now time.Duration, req Request) (Decision, error) {
	var d Decision
	err := e.DecideInto(ctx, now, req, &d)
	return d, err
}

// DecideInto is Decide, but it uses the memory of an earlier decision that the caller does not need
// any more.
func (e *Enforcer) DecideInto(ctx context.Context, now time.Duration, req Request, into *Decision) error {
	w, err := e.begin(ctx, now, &req, into, e.cfg.Leases != nil)
	for w != nil {
		waited, applied := e.cfg.Leases.Await(ctx, w.Keys, w.Most)
		*into, w, err = w.Resume(ctx, waited, applied)
	}
	return err
}

// Begin is Decide without the wait for a lease. If the request should wait, Begin returns a Wait,
// and the caller waits in its own way. Begin does not need Config.Leases.
func (e *Enforcer) Begin(ctx context.Context, now time.Duration, req Request) (Decision, *Wait, error) {
	var d Decision
	w, err := e.begin(ctx, now, &req, &d, true)
	return d, w, err
}

func (e *Enforcer) begin(ctx context.Context, now time.Duration, req *Request, into *Decision, mayWait bool) (*Wait, error) {
	s, err := e.rules(req)
	if err != nil {
		*into = Decision{}
		return nil, err
	}
	if e.denyBlocked(s, req, into) {
		return nil, nil
	}
	if e.repeats != nil && int64(now) < e.repeats.until.Load() && e.decideRepeat(now, s, req, into) {
		return nil, nil
	}
	t := task{now: now, req: *req, s: s, p: e.plan(s, now, req, 0), mayWait: mayWait}
	if t.p.notAsked = e.decidesAlone(t.p); t.p.notAsked {
		e.decideAway(&t, into)
		return nil, nil
	}
	return e.run(ctx, &t, into)
}

// task is one request on its way to a decision.
type task struct {
	now       time.Duration
	req       Request
	s         *snapshot
	p         *plan
	mayWait   bool
	refreshed bool // its view was stale once
	away      bool // the store has failed, and is not asked again: it may have charged the request
	shadow    bool // its enforced rules are decided, its shadow rules are next
	waited    time.Duration
}

// run decides a request, or returns a Wait. It asks for the enforced rules first, and then for the
// shadow rules.
func (e *Enforcer) run(ctx context.Context, t *task, into *Decision) (w *Wait, err error) {
	if t.away {
		return e.waitOrDecideAway(ctx, t, into), nil
	}
	if !t.shadow {
		err = e.takeOrCount(ctx, t)
		if t.p.paused && err == nil {
			if w = e.wait(t); w != nil {
				e.observe(t, true)
				return w, nil
			}
			t.p.paused, t.mayWait = false, false
			err = e.take(ctx, t)
		}
		switch {
		case err != nil:
		case t.p.over():
			w, err = e.denied(ctx, t)
		default:
			e.observe(t, false)
		}
		if err != nil {
			return e.failed(ctx, t, err, into)
		}
		if w != nil {
			return w, nil
		}
		t.shadow = true
	}
	if t.p.shadows {
		if w = e.countShadows(ctx, t); w != nil {
			return w, nil
		}
	}
	e.shareLooks(ctx, t)
	e.answer(t.s, t.p, &t.req, into)
	if into.Prefetched {
		e.repeats.keep(t)
	}
	if !t.p.retained {
		e.plans.Put(t.p)
	}
	return nil, nil
}

// denied handles a request that its enforced rules deny. It may still wait for a lease, or get an
// advance.
func (e *Enforcer) denied(ctx context.Context, t *task) (*Wait, error) {
	w := e.wait(t)
	if w == nil && !e.connected(t.s.now()) {
		w = e.waitForSession(t)
	}
	advances := w == nil && ctx.Err() == nil && t.p.advances()
	e.observe(t, w != nil || advances)
	if advances {
		if err := e.advance(ctx, t); err != nil {
			return nil, err
		}
		e.observe(t, false)
	}
	return w, nil
}

// countShadows asks for the shadow rules. They are counted whatever the others said, and never change
// the decision. An error here does not fail the request. The tokens may have been charged, so do not
// try again.
func (e *Enforcer) countShadows(ctx context.Context, t *task) *Wait {
	if err := e.takeOrCount(ctx, t); err != nil {
		e.cfg.Failed(err)
		t.p.retained = true
		return nil
	}
	w := e.wait(t)
	e.observe(t, w != nil)
	return w
}

// Validate returns the error that Decide would return for req because it is invalid, or because no rules are loaded.
func (e *Enforcer) Validate(req Request) error {
	_, err := e.rules(&req)
	return err
}

// rules returns the snapshot that decides the request, or an error if the request is invalid.
func (e *Enforcer) rules(req *Request) (*snapshot, error) {
	switch s := e.snap.Load(); {
	case req.Domain == "":
		return nil, ErrEmptyDomain
	case len(req.Descriptors) == 0:
		return nil, ErrNoDescriptors
	case len(req.Descriptors) > MaxDescriptors:
		return nil, fmt.Errorf("%w: it has %d", ErrTooManyDescriptors, len(req.Descriptors))
	case s == nil:
		return nil, ErrNoConfig
	default:
		for i := range req.Descriptors {
			if d := &req.Descriptors[i]; !d.Override.IsZero() {
				if err := errors.Join(rules.CheckEntries(d.Entries), d.Override.Check(s.Cluster)); err != nil {
					return nil, err
				}
			}
		}
		return s, nil
	}
}

// errOwing sends a request to the fallback although the store may be back: tokens for its key were
// admitted while the store was away, and are not charged yet. The record still shows them.
var errOwing = errors.New("local debt is not settled yet")

// takeOrCount is take, and then charges the costs that count although they were denied.
func (e *Enforcer) takeOrCount(ctx context.Context, t *task) error {
	if t.shadow || !t.p.over() { // else it is denied whatever the store would say
		if err := e.take(ctx, t); err != nil {
			return err
		}
	}
	return e.countDenied(ctx, t)
}

// take asks the store for the shadow rules or for the others. If some of them deny and the request
// can pass without them, it asks again for the rest. Only the last call charges anything.
func (e *Enforcer) take(ctx context.Context, t *task) error {
	p := t.p
	if !t.shadow && e.local.owing.Load() && e.local.owesAny(p) {
		p.gather(false)
		return errOwing
	}
	if !t.shadow && p.shaped && p.maxDelay > 0 {
		if err := e.denyLate(ctx, t.now, t.s, p); err != nil || p.over() {
			return err
		}
	}
	for p.gather(t.shadow) {
		// A settlement is worth the wait, too: the fallback would charge it again.
		patient := !t.shadow && (p.strict || p.settle) && (!e.local.down.Load() || e.patient(t.now, p))
		res, err := e.ask(ctx, t.s, p, Take{
			Incarnation: t.s.Incarnation, Config: t.s.Version, Asks: p.asks, Patient: patient,
			at: t.now, copies: p.copied, verdicts: p.verdicts,
		})
		p.late, p.prefetched = p.late || !res.Copied, p.prefetched || res.Copied && res.Admitted
		if err != nil {
			p.blocked = res.Waited
			return err
		}
		if res.Now > 0 { // neither copies nor budgets alone have answered
			t.s.saw(res.Now)
			if e.local.down.Load() {
				e.local.up()
			}
		}
		p.record(&res, e.connected(t.s.now()))
		if res.Admitted {
			return nil
		}
		if cold := e.noteDenials(t); cold && res.Copied { // only a request that the store has denied may wait
			p.askAgain(t.shadow)
			return e.take(ctx, t) // only once: now the store answers
		}
		if !t.shadow && p.over() {
			return nil
		}
		// Other quota rules admit the request. But first wait for the leases of those that deny, or the
		// first request of a small quota would be charged to the others.
		if !t.shadow && t.mayWait {
			keys, _ := p.coldKeys(false)
			if p.paused = len(keys) > 0; p.paused {
				return nil
			}
		}
	}
	return nil
}

// observe reports the store's answers to the last rules as demand. waits says that the request
// waits for a lease and is decided later.
func (e *Enforcer) observe(t *task, waits bool) {
	if e.cfg.Demand == nil {
		return
	}
	p := t.p
	urgent := false
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow != t.shadow || c.early != "" {
			continue
		}
		for j := range p.items[c.first : c.first+c.n] {
			it := &p.items[c.first+j]
			// This bucket had enough tokens, but another one denied. So it was neither charged nor
			// short of tokens. But if the request has waited for them, nobody must think that it still does.
			enough := !c.charged && it.v.Admitted
			if !it.asked || enough && !it.waited {
				continue
			}
			if o, wanted := it.demand(c.charged); wanted {
				o.Enough, o.Waits, o.Waited, it.waited = enough, waits, it.waited, waits
				urgent = e.cfg.Demand.Observe(o) || urgent
			} else if !waits && !c.charged {
				e.noteDenied(it)
			}
		}
	}
	if urgent && e.cfg.Wake != nil {
		e.cfg.Wake()
	}
}

// refresh updates the snapshot, once for all requests that find it stale.
func (e *Enforcer) refresh(ctx context.Context, now time.Duration, stale *snapshot) error {
	select {
	case e.refreshing <- struct{}{}:
		defer func() { <-e.refreshing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if e.snap.Load() != stale {
		return nil
	}
	last := time.Duration(e.refreshed.Load())
	if e.cfg.Refresh == nil || last != 0 && now-last < refreshPause {
		return ErrStale
	}
	if err := e.cfg.Refresh(ctx); err != nil {
		e.refreshed.Store(int64(now))
		return fmt.Errorf("refresh region state: %w", err)
	}
	if e.snap.Load() == stale {
		e.refreshed.Store(int64(now))
		return ErrStale
	}
	return nil
}
