package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Account is the entry of one key that needs more than standing shares. Only the ledger changes it: the
// exported methods read.
type Account struct {
	Key   quota.Key
	split *split // shared by the accounts of one limit
	// The pool's bucket: its level at the ledger time at. Pool computes its capacity.
	level    quota.Tokens
	at       quota.Micros
	overflow Overflow
	held     []Holding // sorted by region; only regions with a lease, or with one in flight
	// returns are sorted by time. They are never changed in place, so that snapshots may share them.
	returns []Return
	// base is the part of the burst whose tokens stay when the limit changes. Above it, a higher limit brings tokens,
	// and a lower one takes them back. So a limit that is raised or lowered for a moment brings none twice.
	base quota.Tokens
	// oldFill is the longest fillTime of the higher limits that the account has had.
	oldFill quota.Micros
	// doubtUntil is until when the account has no overflow: see doubt. In a fixed window it counts until the window is over.
	doubtUntil quota.Micros
	// keepFor is how long after at an agent may still be in the fixed window that the key names, or in any that began before at
	// if the account is for unseen keys. It is 0 for accounts without a memory.
	keepFor quota.Micros
	Memory  // of a window
	// unseen is "" for the account of a key. Otherwise it names a limit, and the account stands for all
	// its unseen keys.
	unseen string
	// owner is the first region that had more than its standing share. The account counts for it until it is dropped:
	// see MaxAccounts.
	owner string
	sum   uint64 // the account's part in the ledger's
}

// Holding is what one region has of an account instead of its standing share.
type Holding struct {
	Region string
	// Epoch of the last assignment, confirmed or in flight.
	Epoch quota.Epoch
	// Lease is the confirmed lease, a total. It may be smaller than the standing share,
	// which then sleeps. Leased is false before the first confirmation.
	Lease  quota.Capacity
	Leased bool
	// Flight is the assignment in flight, nil if there is none.
	Flight *Flight
	// Began is only for a fixed window: the tokens of the standing share in whose place the region has the lease.
	Began quota.Tokens
}

// Flight is an assignment that the region has not confirmed yet.
type Flight struct {
	Lease   quota.Capacity
	Credit  quota.Tokens
	Release bool
}

// Limit returns the limit that the account divides.
func (a *Account) Limit() quota.Limit { return a.split.Limit }

// Capacity returns that of the limit. It is shared by the accounts of one limit, and never changes.
func (a *Account) Capacity() *quota.Capacity { return &a.split.Limit.Capacity }

// Orphaned reports whether no rule counts the key any more. Then the account keeps its last limit until
// its pool is full, and is dropped.
func (a *Account) Orphaned() bool { return a.split.Orphaned }

// Rule returns the id of the rule that counts the key, "" when orphaned.
func (a *Account) Rule() string { return a.split.Rule }

// HasOwnLimit reports whether a temporary limit of this key counts, or a reset.
func (a *Account) HasOwnLimit() bool { return a.split.Only != "" }

// Share returns the standing share that the ledger counts for a region. See also Ledger.OldShare.
func (a *Account) Share(region string) quota.Capacity { return a.split.share(region) }

// Sleeps reports whether a lease may be smaller than the region's standing share. In a token bucket the share
// then sleeps, and wakes when the session ends. In a fixed window it never wakes, because its tokens are
// somewhere else. Shares of sliding windows cannot sleep.
func (a *Account) Sleeps() bool { return a.sliding() == 0 }

// Holdings returns the regions with a lease, or with one in flight. Read only.
func (a *Account) Holdings() []Holding { return a.held }

// Holding returns the lease of a region; ok is false if it has only its standing share.
func (a *Account) Holding(region string) (h Holding, ok bool) {
	if p := a.holding(region); p != nil {
		return *p, true
	}
	return Holding{}, false
}

// Reserved returns the most that a region may be using (I1).
func (a *Account) Reserved(region string) quota.Capacity {
	share := a.Share(region)
	if h := a.holding(region); h != nil {
		return h.Reserve(share, a.Sleeps())
	}
	return share
}

// Reserve returns the most that the region may be using: its lease or, while an assignment is in flight,
// the larger of the old and the new one. Before its first confirmed lease it may be using its standing
// share. A share that cannot sleep may always be in use.
func (h *Holding) Reserve(share quota.Capacity, sleeps bool) quota.Capacity {
	c, f := share, h.Flight
	if h.Leased {
		if c = h.Lease; !sleeps {
			c = c.Max(share)
		}
	}
	if f == nil {
		return c
	}
	c = c.Max(f.Lease)
	if f.Release {
		c = c.Max(share)
	}
	if !h.Leased || !sleeps {
		// The share can be full when the credit arrives.
		c.Burst = max(c.Burst, share.Burst+f.Credit)
	}
	return c
}

// Asleep reports whether the region may have put its standing share to sleep.
func (h *Holding) Asleep(share quota.Capacity) bool {
	return h.Leased && !h.Lease.Covers(share) || h.Flight != nil && !h.Flight.Release && !h.Flight.Lease.Covers(share)
}

// Pool returns the part of the limit that is not reserved for regions. It is negative after a limit was
// lowered or a sleeping share has woken, until other regions have given back what is missing.
func (a *Account) Pool() quota.Capacity {
	p := a.split.Limit.Capacity.Sub(a.split.Sum)
	for i := range a.held {
		share := a.Share(a.held[i].Region)
		p = p.Add(share).Sub(a.held[i].Reserve(share, a.Sleeps()))
	}
	return p
}

// Overdrawn reports whether the pool is negative and some region has more than its standing share. Then
// this region may be using the share of another one, and has to give it back.
func (a *Account) Overdrawn() bool {
	if !a.Sleeps() || a.InFixedWindow() {
		return false
	}
	p := a.Pool()
	if p.Rate.Tokens >= 0 && p.Burst >= 0 {
		return false
	}
	return slices.ContainsFunc(a.held, func(h Holding) bool {
		share := a.Share(h.Region)
		c := h.Reserve(share, true)
		return p.Rate.Tokens < 0 && c.Rate.Tokens > share.Rate.Tokens || p.Burst < 0 && c.Burst > share.Burst
	})
}

// Level returns the tokens in the pool at the ledger time clock.
func (a *Account) Level(clock quota.Micros) quota.Tokens {
	then := *a
	if a.remembers() {
		return a.inPool()
	}
	then.refill(clock)
	return then.level
}

// refill computes the pool's level at a ledger time.
func (a *Account) refill(clock quota.Micros) {
	p := a.Pool()
	p.Burst = max(p.Burst, 0)
	level, unspent := p.Refill(a.level, clock-a.at)
	if spent := a.base - a.split.Limit.Burst; spent > 0 { // of a higher limit: what a full pool gains pays it back
		all, _ := quota.Capacity{Rate: p.Rate, Burst: quota.MaxTokens}.Refill(a.level, clock-a.at)
		a.base -= min(spent, max(0, all-p.Burst))
	}
	for len(a.returns) > 0 && a.returns[0].At <= clock {
		level += a.returns[0].Tokens
		a.returns = a.returns[1:]
	}
	a.level, a.at = min(level, p.Burst), clock-unspent
}

func (a *Account) holding(region string) *Holding {
	for i := range a.held {
		if a.held[i].Region == region {
			return &a.held[i]
		}
	}
	return nil
}

func (a *Account) release(region string) {
	a.held = slices.DeleteFunc(a.held, func(h Holding) bool { return h.Region == region })
	if a.remembers() { // the share counts as it is now
		a.Whole = max(a.Whole, a.whole())
	}
}

func (a *Account) hold(h Holding) *Holding {
	i := 0
	for i < len(a.held) && a.held[i].Region < h.Region {
		i++
	}
	a.held = slices.Concat(a.held[:i], []Holding{h}, a.held[i:]) // without room for more: there are many accounts
	return &a.held[i]
}

// change runs f, which changes leases or the limit, and keeps the pool within its burst (I3). Time that has
// not become tokens yet is lost: at a higher rate it would give too many. The level is negative while regions owe
// tokens. They cannot owe more than they have: the rest is spent.
func (a *Account) change(now moment, f func()) {
	clock := now.clock
	if a.remembers() {
		a.at = clock
		f()
		return
	}
	a.refill(clock)
	a.at = clock
	a.drain(now)
	f()
	if a.sliding() > 0 {
		a.balance(clock, "")
	}
	a.fillPool()
	a.level = min(a.level, max(a.Pool().Burst, 0))
	if least := a.Pool().Burst - a.split.Limit.Burst; a.level < least {
		a.base = max(a.base, a.split.Limit.Burst) + least - a.level
		a.level = least
	}
}

// change changes an account and updates the ledger's sums.
func (l *Ledger) change(a *Account, f func()) {
	l.uncount(a)
	a.change(l.now(), f)
	l.count(a)
}

// count adds an account to the ledger's sums, and uncount takes it out.
func (l *Ledger) count(a *Account) {
	a.sum = a.digest()
	l.sum += a.sum
	l.countBeyond(a, 1)
	if a.Overdrawn() {
		l.overdrawn++
	}
}

func (l *Ledger) uncount(a *Account) {
	l.sum -= a.sum
	l.countBeyond(a, -1)
	if a.Overdrawn() {
		l.overdrawn--
	}
}

func (l *Ledger) assign(op Assign) error {
	r, err := l.live(op.Region, op.Session)
	if err != nil {
		return err
	}
	if op.Lease.Rate.Tokens < 0 || op.Lease.Burst < 0 || op.Credit < 0 ||
		op.Lease.Rate.Tokens > quota.MaxTokens || op.Lease.Burst > quota.MaxTokens {
		return ErrInvalid
	}
	a := l.accounts[op.Key]
	opened := a == nil
	if opened && l.inUse() {
		a = l.open(op.Key, l.splits.of(op.Key))
	}
	if a == nil {
		return ErrNoRule
	}
	share := a.Share(op.Region)
	if op.Release {
		op.Lease = share
	}
	h, held := a.Holding(op.Region)
	switch {
	case h.Flight != nil:
		return ErrInFlight
	case h.Epoch != op.Prev:
		return ErrEpoch
	case op.Release && !held:
		return ErrNoLease
	case op.Lease.Rate.Per != a.split.Limit.Rate.Per:
		return ErrInvalid
	case !a.Sleeps() && !op.Lease.Covers(share):
		return ErrBelowShare
	case opened && len(l.accounts) >= l.most, !share.Covers(op.Lease) && !a.CountsFor(op.Region) && l.beyond[op.Region] >= l.most/2:
		return ErrFull
	}
	growth := op.Lease.Sub(a.Reserved(op.Region))
	pool := a.Pool()
	if growth.Rate.Tokens > max(pool.Rate.Tokens, 0) || growth.Burst > max(pool.Burst, 0) {
		return ErrNoRoom
	}
	if op.Credit > 0 && (op.Credit > growth.Burst || op.Credit > a.Level(l.clock)) {
		return ErrCredit
	}
	if a.sliding() > 0 {
		if err := a.checkSliding(r, op, growth.Burst); err != nil {
			return err
		}
	}
	if opened {
		l.accounts[op.Key] = a
		l.sawWindow(a)
	}
	r.Session.Epochs++
	l.change(a, func() { a.send(op, r.Session.Epochs) })
	return nil
}

// send puts an assignment in flight. Its credit leaves the pool.
func (a *Account) send(op Assign, epoch quota.Epoch) {
	h := a.holding(op.Region)
	if h == nil {
		h = a.hold(Holding{Region: op.Region, Began: a.inShare(op.Region)})
	}
	h.Epoch, h.Flight = epoch, &Flight{Lease: op.Lease, Credit: op.Credit, Release: op.Release}
	a.level -= op.Credit
	if a.owner == "" && h.Beyond(a.Share(op.Region)) {
		a.owner = op.Region
	}
}

func (l *Ledger) confirm(op Confirm) error {
	r, err := l.live(op.Region, op.Session)
	if err != nil {
		return err
	}
	if op.Surrendered < 0 || op.InUse < 0 {
		return ErrInvalid
	}
	a := l.accounts[op.Key]
	if a == nil {
		return ErrNotInFlight
	}
	h := a.holding(op.Region)
	if h == nil || h.Flight == nil || h.Epoch != op.Epoch {
		return ErrNotInFlight
	}
	l.change(a, func() { a.confirm(h, op, r.Session.Incarnation) })
	return nil
}

// confirm ends an assignment. The pool gets the tokens that the region returns, but never more than the
// burst that the region gives back. Of a fixed window a region can have more than its lease, because of refunds.
// Slots of a sliding window that the region has lost with its last session, and still uses, are in its lease again.
func (a *Account) confirm(h *Holding, op Confirm, incarnation string) {
	region, before, surrendered, lost := h.Region, a.Reserved(h.Region).Burst, op.Surrendered, quota.Tokens(0)
	lease, release := h.Flight.Lease, h.Flight.Release
	if a.sliding() > 0 {
		surrendered, lost = h.freeSlots(op.InUse), a.find(incarnation)
		if inUse := min(op.InUse, before+lost); inUse > lease.Burst {
			lease.Burst, release = inUse, false
		}
	}
	if release {
		a.release(region)
	} else {
		h.Lease, h.Leased, h.Flight = lease, true, nil
	}
	gives := before - a.Reserved(region).Burst
	if !a.InFixedWindow() {
		surrendered = min(surrendered, max(gives, 0))
	}
	a.level += surrendered + lost + min(gives, 0)
}

func (l *Ledger) drop(op Drop) error {
	a := l.accounts[op.Key]
	if a == nil {
		return nil
	}
	if !l.Idle(a) {
		return ErrNotIdle
	}
	l.uncount(a)
	delete(l.accounts, op.Key)
	return nil
}

// Idle reports whether an account may be dropped (I7). A new one would get the overflow of the unseen keys, so the key must
// not have spent that.
func (l *Ledger) Idle(a *Account) bool {
	if !a.idle(l.clock) {
		return false
	}
	u := l.unseenLike(a)
	if u == a {
		u = l.unseen[a.split.limitID()]
	}
	return u == nil || l.Overflow(a) >= l.Overflow(u)
}

// idle reports whether the account's fixed window is over, or no region has a lease and the pool is full.
func (a *Account) idle(clock quota.Micros) bool {
	return a.over(clock) || len(a.held) == 0 && a.full(clock)
}

// full reports whether the pool has all its tokens, and would have them by a higher limit that the account has had, too.
func (a *Account) full(clock quota.Micros) bool {
	switch {
	case a.remembers() && a.unseen != "":
		return a.Most[0].Limit <= a.split.Limit.Burst && a.Most[0].Shares <= a.split.Sum.Burst
	case a.remembers():
		return a.level >= a.Whole
	case a.base > a.split.Limit.Burst && clock-a.at < mayLast(max(a.oldFill, a.sliding())):
		return false // tokens of a higher limit may be spent, and a new account would get them again if that limit came back
	}
	return a.Level(clock) >= max(a.Pool().Burst, 0)
}

// fillTime returns how long it takes until a key that has spent everything has the whole limit again, at least one period.
func (a *Account) fillTime() quota.Micros {
	limit := a.split.Limit
	if wait, ok := limit.TimeTo(0, limit.Burst); ok {
		return max(wait, limit.Rate.Per)
	}
	return limit.Rate.Per
}
