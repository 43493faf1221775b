package enforce

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/lease"
)

// local has this agent's buckets while the store is away. Each key has one bucket: the region's
// standing share divided by its live agents, empty when the outage begins.
//
//	store answers ──error──► away ──answer──► back, keys without debt
//	                           │                    as if nothing had been
//	                           └─ admits ─► debt ──Settle──► charged
//
// A key with a debt stays here until Settle has charged it. Until then, its record in the store
// shows tokens that are spent. Other keys are not stored: their buckets have exactly what was
// refilled since the outage began.
//
// A bucket does not begin with a part of the level that the store reported last, because other
// agents may have spent that since. Say agent A has seen 100 tokens. Then agent B takes 50 and sees
// 50. Half of what each has seen is 75 together, but only 50 are left. Instead, a request that
// would be denied waits longer for a slow store (patient).
type local struct {
	mu     sync.Mutex
	max    int
	since  time.Duration // when the outage began
	debts  map[quota.Key]*debt
	asleep sleepingShares
	ahead  atomic.Pointer[snapshot] // of this outage, see SetAhead; stored under mu

	down  atomic.Bool // there is an outage
	owing atomic.Bool // there are debts
	owes  func()      // Config.Owes

	budgets Budgets // Config.Budgets
}

// debt has what this agent has admitted for a key while the store was away.
type debt struct {
	since    quota.Micros // when it began
	owed     quota.Tokens // what was admitted and is due
	level    quota.Tokens // of the local bucket at the time at
	at       quota.Micros
	burst    quota.Tokens // the largest burst the local bucket had
	log      bucket.Log   // of a sliding window, in place of level and at
	sliding  bool
	config   uint64 // the newer rules that counted it, 0 for those that the region has adopted
	charging bool   // it is on its way to the store
}

func newLocal(limit int, wake time.Duration, owes func()) *local {
	if owes == nil {
		owes = func() {}
	}
	return &local{max: limit, debts: make(map[quota.Key]*debt), asleep: sleepingShares{wake: wake}, owes: owes}
}

// fail says that the store did not answer a call from now on, for as long as waited. The outage
// begins after the wait: until then, the store may have given the refill to other requests.
func (l *local) fail(now, waited time.Duration, noneAsleep bool) {
	if l.down.Load() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.down.Load() {
		l.since = now + waited
		l.asleep.fail(l.since, noneAsleep)
		l.ahead.Store(nil) // the region may have adopted other rules since the last outage
		l.down.Store(true)
	}
}

// patient reports whether the plan would be denied without the store, which has not answered lately.
// Then it is worth waiting longer for a slow store.
func (e *Enforcer) patient(now time.Duration, p *plan) bool {
	_, wait := e.untilLocalTokens(now, p)
	return wait > 0
}

// untilLocalTokens returns when the outage began, and how long it takes until the last take would be admitted without the store.
func (e *Enforcer) untilLocalTokens(now time.Duration, p *plan) (since, wait time.Duration) {
	l := e.local
	l.mu.Lock()
	defer l.mu.Unlock()
	for it := range p.askedItems() {
		if it.ask.Cost <= 0 || it.ask.Settle {
			continue
		}
		v := l.verdict(quota.MicrosOf(max(now, l.since)), it, e.agents(), it.limit.OnStoreFailure)
		if v.Admitted {
			continue
		}
		retry := cmp.Or(v.Retry, bucket.Forever).Duration()
		if v.Holding == bucket.OnNothing && !l.asleep.complete { // the coordinator may soon say that the share is awake
			if soon, ok := it.ask.Standing.TimeTo(0, it.ask.Cost*quota.Tokens(e.agents())); ok {
				retry = max(lookAgain/2, l.since+soon.Duration()-now)
			}
		}
		wait = max(wait, retry)
	}
	return l.since, wait
}

// up says that the store answered.
func (l *local) up() {
	if l.down.Load() && l.down.CompareAndSwap(true, false) && l.owing.Load() {
		l.owes()
	}
}

// owesAny reports whether an enforced key of the plan has a debt.
func (l *local) owesAny(p *plan) bool {
	if !l.owing.Load() {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range p.counts {
		c := &p.counts[i]
		for j := c.first; !c.rule.Shadow && j < c.first+c.n; j++ {
			if l.debts[p.items[j].ask.Key] != nil {
				return true
			}
		}
	}
	return false
}

// degrade answers the plan without the store.
func (e *Enforcer) degrade(now time.Duration, p *plan) {
	p.degraded = true
	p.askAgain(false)
	for i := range p.items {
		p.items[i].asked, p.items[i].v = false, bucket.Verdict{}
	}
	e.local.take(now, p, e.agents())
	if e.cfg.Demand == nil {
		return
	}
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow || c.early != "" || c.cost < 0 {
			continue
		}
		for j := range p.items[c.first : c.first+c.n] {
			it := &p.items[c.first+j]
			if !c.charged && !it.over {
				continue
			}
			if o, wanted := it.demand(c.charged); wanted {
				o.Blind = true
				e.cfg.Demand.Observe(o)
			}
		}
	}
}

// SetAhead passes newer rules than the region has adopted. They count until the store answers. Then the
// region returns to its own rules until it has adopted these. The next outage also begins with its own rules.
// Other shares can sleep by the newer rules, so call SetAsleep afterwards.
func (e *Enforcer) SetAhead(c quota.Config) error {
	s := e.snap.Load()
	if s == nil {
		return nil
	}
	a, err := s.Ahead(c)
	if err != nil {
		return err
	}
	e.local.mu.Lock()
	defer e.local.mu.Unlock()
	if e.local.down.Load() {
		e.local.ahead.Store(&snapshot{Adoption: a})
		e.local.asleep.newRules = true
	}
	return nil
}

// newerRules returns the rules that count while the store is away, nil for those that the region has adopted.
func (e *Enforcer) newerRules() *snapshot {
	if !e.local.down.Load() {
		return nil
	}
	if a := e.local.ahead.Load(); a != nil && a.Version > e.snap.Load().Version {
		return a
	}
	return nil
}

// decidesAlone reports whether newer rules decide a request without the store, even if a part of the store answers:
// the region was removed, or its own rules do not count the request.
func (e *Enforcer) decidesAlone(p *plan) bool {
	newer := e.newerRules()
	return newer != nil && (newer.Unknown || len(p.counts) == 0)
}

// InForce returns what decisions use now: the adoption, or newer rules while the store is away. It returns nil without
// rules.
func (e *Enforcer) InForce() *lease.Adoption {
	if newer := e.newerRules(); newer != nil {
		return newer.Adoption
	}
	return e.Adoption()
}

// agents returns how many agents divide the standing share while the store is away.
func (e *Enforcer) agents() int64 { return int64(max(1, e.view.Load().Agents)) }

// take decides all counts by their rules' policies. It charges all or none, as the store does.
func (l *local) take(now time.Duration, p *plan, agents int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	t := quota.MicrosOf(max(now, l.since)) // a request may have come before the outage began
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow || c.early != "" {
			continue
		}
		for j := c.first; j < c.first+c.n; j++ {
			it := &p.items[j]
			it.local = true
			it.v = l.verdict(t, it, agents, p.policy(it))
			it.tooLate(p.maxDelay)
			it.over = !it.v.Admitted
			c.over = c.over || it.over
		}
	}
	if p.over() {
		return
	}
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow || c.over {
			continue
		}
		c.charged = true
		for j := c.first; j < c.first+c.n; j++ {
			switch it := &p.items[j]; {
			case it.account != nil:
				it.v = l.alone(t, it, p.policy(it), true)
			case p.policy(it) != rules.OnStoreFailureLocal:
				it.markUncharged()
			case c.cost > 0:
				l.charge(t, it, agents)
			case c.cost < 0:
				it.v.Uncharged = -it.ask.Cost
				if p.notAsked { // else the store may have done it
					l.refund(t, it, agents)
				}
			}
		}
	}
}

// policy returns what decides an item without the store. Callers choose their deadlines, so a short one is no failure
// that lets them pass.
func (p *plan) policy(it *item) rules.OnStoreFailure {
	if p.outOfTime && it.limit.OnStoreFailure == rules.OnStoreFailureAllow {
		return rules.OnStoreFailureLocal
	}
	return it.limit.OnStoreFailure
}

// verdict returns the answer of a policy to an item.
func (l *local) verdict(now quota.Micros, it *item, agents int64, policy rules.OnStoreFailure) bucket.Verdict {
	if it.account != nil {
		return l.alone(now, it, policy, false)
	}
	switch policy {
	case rules.OnStoreFailureAllow:
		return bucket.Verdict{Admitted: true, Holding: bucket.Allowed}
	case rules.OnStoreFailureDeny:
		return bucket.Judge(&it.ask, bucket.Balance{Holding: bucket.Denied}, false)
	}
	v := bucket.Judge(perAgent(it.ask, agents), l.balance(now, it, agents), false)
	if it.ask.Cost > 0 && !it.ask.Settle && l.refusesDebt(it.ask.Key) {
		v.Admitted = false
	}
	return v
}

// refusesDebt reports whether a key can have no new debt now. One reason is that its debt is being
// charged: otherwise a busy key would always have one. The other is that there is no room for the
// key.
func (l *local) refusesDebt(k quota.Key) bool {
	d := l.debts[k]
	return d != nil && d.charging || d == nil && len(l.debts) >= l.max
}

// balance refills the local bucket of an item.
func (l *local) balance(now quota.Micros, it *item, agents int64) bucket.Balance {
	share := it.ask.Standing.Capacity
	share.Rate.Tokens /= quota.Tokens(agents)
	share.Burst /= quota.Tokens(agents)
	back := quota.MicrosOf(l.asleep.awakeAt(it.ask.Key))
	if now < back {
		share.Rate.Tokens, share.Burst = 0, 0
	}
	if it.ask.Standing.Sliding {
		return l.slidingBalance(now, it, share.Burst)
	}
	b := bucket.Balance{Holding: bucket.OnStanding, Capacity: share}
	if d := l.debts[it.ask.Key]; d != nil {
		level := min(d.level, share.Burst)
		if d.at < back {
			level = min(level, 0) // the share begins again, empty
		}
		b.Level, b.Unspent = share.Refill(level, now-max(d.at, back))
	} else if l.down.Load() {
		b.Level, b.Unspent = share.Refill(0, now-max(quota.MicrosOf(l.since), back))
	}
	if share.Burst == 0 {
		b.Holding = bucket.OnNothing
	}
	return b
}

func (l *local) charge(now quota.Micros, it *item, agents int64) {
	if it.account != nil {
		it.v = l.alone(now, it, rules.OnStoreFailureLocal, true)
		return
	}
	b := l.balance(now, it, agents)
	v := bucket.Judge(perAgent(it.ask, agents), b, true)
	if it.ask.Settle && (l.refusesDebt(it.ask.Key) || v.Uncharged == it.ask.Cost) {
		it.v.Uncharged = it.ask.Cost
		return
	}
	it.v = v
	d := l.debts[it.ask.Key]
	if d == nil {
		// A request with several new keys may exceed the maximum by their number.
		d = &debt{since: now}
		l.debts[it.ask.Key] = d
		if !l.owing.Swap(true) {
			l.owes()
		}
	}
	d.level, d.at = v.Level, max(d.at, now-v.Unspent) // a request that has waited for the store can be older than the last one
	if d.sliding = it.ask.Standing.Sliding; d.sliding {
		d.log = d.log.Admit(now, it.ask.Standing.Rate.Per, it.ask.Cost-v.Uncharged)
	}
	d.burst, d.config = max(d.burst, b.Capacity.Burst), it.ask.Standing.Config
	d.owed = min(d.owed+it.ask.Cost-v.Uncharged, quota.MaxTokens)
}

// chargeBatch is how many debts one call to the store charges.
const chargeBatch = 100

// Settle charges the store with what was admitted while it was away. The sync loop calls it after
// it has read the region's state and called SetView. Otherwise a store that does not answer could
// execute the same charge again and again.
//
// After an error it is unknown whether the store has charged the last batch. The next call charges
// it again, which is the safe side. After ErrStale, the region's configuration must be read first.
func (e *Enforcer) Settle(ctx context.Context) error {
	e.local.up()
	s := e.snap.Load()
	if s == nil {
		return nil
	}
	for e.local.owing.Load() {
		var wall quota.Micros
		if e.cfg.Wall != nil {
			wall = e.cfg.Wall()
		}
		charges := e.local.beginCharges(s, wall, chargeBatch)
		if len(charges) == 0 {
			return nil // another call is charging them
		}
		err := e.cfg.Store.Charge(ctx, s.Incarnation, charges)
		e.local.endCharges(charges, err == nil)
		if err != nil {
			return fmt.Errorf("settle %d debts with the regional store: %w", len(charges), err)
		}
	}
	return nil
}

// Owing returns the number of keys with a debt: they were admitted while the store was away, and
// are not charged yet.
func (e *Enforcer) Owing() int {
	e.local.mu.Lock()
	defer e.local.mu.Unlock()
	return len(e.local.debts)
}

// due returns what the store must be charged.
func (d *debt) due() quota.Tokens {
	if d.sliding {
		return d.slidingDue()
	}
	return d.owed
}

// reduce reduces the debts while the region has no session. renewed is how long ago a session was last
// renewed.
//
// If a record was on its standing share since the debt began, only what the local bucket lacks is due. Had
// the rest been charged in time, it would have been refilled since, because the share refills only up to
// its burst. (The local buckets of all agents are parts of that share, and began empty.) On a lease, the
// record may have had room for all of the refill, so then everything is due.
//
// This cannot wait for Settle: a store that has lost its data takes no charges before it has the rules, and
// by then the region has a session.
func (l *local) reduce(now, renewed quota.Micros) {
	if !l.owing.Load() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.debts {
		age := now - d.since
		age -= age / 50 // two clocks
		if !d.charging && !d.sliding && age <= renewed {
			d.owed = min(d.owed, max(0, d.burst-d.level))
		}
	}
}

// beginCharges returns the charges for up to n debts. wall is the clock of fixed windows.
func (l *local) beginCharges(s *snapshot, wall quota.Micros, n int) []bucket.Charge {
	l.mu.Lock()
	defer l.mu.Unlock()
	var charges []bucket.Charge
	for k, d := range l.debts {
		if len(charges) == n {
			break
		}
		if !d.charging && !d.tooEarly(k, s) {
			d.charging = true
			charges = append(charges, bucket.Charge{Key: k, Tokens: d.due(), Standing: s.StandingAt(k, s.now(), wall)})
		}
	}
	return charges
}

// tooEarly reports whether only newer rules than the region has adopted count the key. Without these rules the
// store does not know its share, and would keep the debt for years.
func (d *debt) tooEarly(k quota.Key, s *snapshot) bool {
	if d.config <= s.Version {
		return false
	}
	_, l := s.Set.LimitOf(k)
	return l == nil
}

// endCharges forgets the debts if they were charged.
func (l *local) endCharges(charges []bucket.Charge, charged bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range charges {
		l.debts[c.Key].charging = false
		if charged {
			// Nothing was added meanwhile: refusesDebt prevents it.
			delete(l.debts, c.Key)
		}
	}
	l.owing.Store(len(l.debts) > 0)
}
