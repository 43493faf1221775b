package ledger

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Config is one version of what regions adopt: rules and share table together.
type Config struct {
	Version      uint64
	RulesVersion uint64
	Sources      []quota.Source
	Shares       quota.Shares // sorted by region
	Limits       []KeyLimit   // of single keys, sorted by key
	documents    *rules.Set   // Sources
	rules        *rules.Set   // Sources with Limits
	hash         [32]byte     // of Sources and Limits, which can be megabytes
}

// KeyLimit is the limit of a single key for a time. No result depends on Until and Origin: the leader removes
// the limit when its time is over.
type KeyLimit struct {
	quota.KeyLimit
	Until  int64 // in seconds of Unix time, 0 for a reset
	Origin Origin
}

// MaxKeyLimits is how many keys can have a limit of their own at the same time. Each edit costs time in their
// number.
const MaxKeyLimits = 1000

// Rules returns the parsed rule documents, with the limits of single keys; it is never nil.
func (c *Config) Rules() *rules.Set {
	if c.rules == nil {
		return &rules.Set{}
	}
	return c.rules
}

// finish computes what follows from the documents and limits.
func (c *Config) finish() {
	c.rules = c.documents.With(c.KeyLimits())
	c.hash = sha256.Sum256(appendList(appendList(nil, c.Sources, appendSource), c.Limits, appendKeyLimit))
}

// Current returns the newest configuration.
func (l *Ledger) Current() *Config { return l.current() }

// Config returns the newest configuration, or an older one that some region may still be using; nil
// for others.
func (l *Ledger) Config(version uint64) *Config {
	for _, c := range l.configs {
		if c.Version == version {
			return c
		}
	}
	return nil
}

func (l *Ledger) current() *Config { return l.configs[len(l.configs)-1] }

// KeyLimits returns the limits of single keys without what is only for people.
func (c *Config) KeyLimits() (all []quota.KeyLimit) {
	for _, l := range c.Limits {
		all = append(all, l.KeyLimit)
	}
	return all
}

// next returns the configuration that an edit makes.
func (l *Ledger) next(change func(next *Config)) *Config {
	prev := l.current()
	next := *prev
	change(&next)
	next.Version = prev.Version + 1
	if next.documents != prev.documents {
		next.RulesVersion++
	}
	next.finish()
	return &next
}

// edit adds a configuration if the regions can adopt it.
func (l *Ledger) edit(change func(next *Config)) error {
	next := l.next(change)
	if err := l.leavesRoom(next); err != nil {
		return err
	}
	l.reconfigure(next)
	return nil
}

// reconfigure adds a new version. No region uses it yet: that changes with Offer and Adopted.
func (l *Ledger) reconfigure(next *Config) {
	if l.current().RulesVersion > 0 && l.inUse() {
		// Other regions may have spent tokens under the earlier rules. So a region that has not
		// adopted any rules yet begins without tokens.
		for _, r := range l.regions {
			if r.Offered == 0 {
				r.Late, r.First = true, ""
			}
		}
	}
	l.configs = append(l.configs, next)
	l.collect()
	l.resplit(false)
}

// inUse reports whether some region was offered a configuration. Until then an edit can still change the first standing shares,
// which begin full. So no key gets an account, whose pool could give away the same tokens.
func (l *Ledger) inUse() bool {
	return slices.ContainsFunc(l.regions, func(r *Region) bool { return r.Offered > 0 })
}

// oldest returns the oldest version whose limits count: the oldest one that a region with a session
// uses. It never goes back: when a region returns with older rules, their limits stay gone.
func (l *Ledger) oldest() uint64 {
	oldest := l.current().Version
	for _, r := range l.regions {
		if r.Session != nil && r.Confirmed >= l.limits {
			oldest = min(oldest, r.Confirmed)
		}
	}
	return oldest
}

// collect forgets older configurations that no region can be using.
func (l *Ledger) collect() {
	last := l.current().Version
	l.configs = slices.DeleteFunc(l.configs, func(c *Config) bool {
		return c.Version != last && !slices.ContainsFunc(l.regions, func(r *Region) bool {
			return r.Confirmed == c.Version || slices.Contains(r.Offers(), c.Version)
		})
	})
}

func (l *Ledger) setRules(op SetRules) error {
	cur := l.current()
	if op.IfVersion != nil && *op.IfVersion != cur.RulesVersion {
		return fmt.Errorf("%w: rules are at version %d, the edit was made from %d", ErrVersion, cur.RulesVersion, *op.IfVersion)
	}
	if slices.Equal(op.Sources, cur.Sources) {
		return nil
	}
	set, err := rules.Accepted(op.Sources)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRules, err)
	}
	if err := l.Allows(set.Needs()); err != nil {
		return err
	}
	if err := l.edit(func(next *Config) { next.documents, next.Sources = set, slices.Clone(op.Sources) }); err != nil {
		return err
	}
	l.record(Edit{Rules: l.current().RulesVersion, Origin: op.Origin, Sources: l.current().Sources})
	return nil
}

// setLimits changes the limits of single keys. The rules keep their version.
func (l *Ledger) setLimits(op SetLimits) error {
	cur := l.current()
	if op.Config != 0 && op.Config != cur.Version {
		return fmt.Errorf("%w: the configuration is at version %d, the edit was made from %d", ErrVersion, cur.Version, op.Config)
	}
	limits := slices.DeleteFunc(slices.Clone(cur.Limits), func(old KeyLimit) bool {
		same := func(new KeyLimit) bool { return new.Key == old.Key && (new.Reset > 0) == (old.Reset > 0) }
		return slices.ContainsFunc(op.Remove, same) || slices.ContainsFunc(op.Set, same)
	})
	for _, k := range op.Set {
		if _, err := rules.DecodeKey(k.Key); err != nil || k.Requests < 0 || k.Requests > quota.MaxWhole || k.Per < 0 {
			return ErrInvalid
		}
		limits = append(limits, k)
	}
	if len(limits) > MaxKeyLimits && len(limits) > len(cur.Limits) {
		return ErrKeyLimits
	}
	slices.SortFunc(limits, func(a, b KeyLimit) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Reset, b.Reset)) })
	if slices.Equal(limits, cur.Limits) {
		return nil
	}
	return l.edit(func(next *Config) { next.Limits = limits })
}

func (l *Ledger) addRegion(op AddRegion) error {
	if op.Region == "" || op.Weight < 0 || op.Weight > quota.MaxWeight {
		return ErrInvalid
	}
	cur := l.current()
	if i := slices.IndexFunc(cur.Shares, func(s quota.Share) bool { return s.Region == op.Region }); i >= 0 && cur.Shares[i].Weight == op.Weight {
		return nil
	}
	next := l.next(reweigh(op.Region, op.Weight))
	if err := l.leavesRoom(next); err != nil {
		return err
	}
	l.register(op.Region, cur.RulesVersion > 0)
	l.reconfigure(next)
	l.record(Edit{Origin: op.Origin})
	return nil
}

// register adds a region that has adopted nothing.
func (l *Ledger) register(name string, late bool) {
	if i, ok := l.findRegion(name); !ok {
		l.regions = slices.Insert(l.regions, i, &Region{Name: name, Late: late})
	}
}

// reweigh changes one weight in the share table; a negative weight takes the
// region out.
func reweigh(region string, weight int64) func(next *Config) {
	return func(next *Config) {
		next.Shares = slices.DeleteFunc(slices.Clone(next.Shares), func(s quota.Share) bool { return s.Region == region })
		if weight >= 0 {
			next.Shares = sortedShares(append(next.Shares, quota.Share{Region: region, Weight: weight}))
		}
	}
}

func (l *Ledger) drainRegion(op DrainRegion) error {
	if l.Region(op.Region) == nil {
		return ErrUnknownRegion
	}
	if w := weightOf(l.current().Shares, op.Region); w == 0 {
		return nil
	}
	if err := l.edit(reweigh(op.Region, 0)); err != nil {
		return err
	}
	l.record(Edit{Origin: op.Origin})
	return nil
}

// removeRegion takes a region out of the share table. If it has a session, it leaves: the leader does not renew
// the session any more, and the region is forgotten when the session ends.
func (l *Ledger) removeRegion(op RemoveRegion) error {
	r := l.Region(op.Region)
	if r == nil {
		return nil
	}
	if err := l.Drained(r); err != nil && !op.Force {
		return err
	}
	if !l.Leaves(r) {
		l.reconfigure(l.next(reweigh(r.Name, -1)))
		l.record(Edit{Origin: op.Origin})
	}
	if r.Session == nil {
		l.forget(r)
	}
	return nil
}

// Drained returns nil if the region has no standing shares any more, so that it only has what ends with its
// session. Otherwise it returns an ErrNotDrained that says what is missing.
func (l *Ledger) Drained(r *Region) error {
	switch {
	case weightOf(l.current().Shares, r.Name) > 0:
		return fmt.Errorf("%w: region %s has its part of every limit", ErrNotDrained, r.Name)
	case l.mayOwe(r):
		return fmt.Errorf("%w: region %s is not connected, and may have spent budgets that are not booked", ErrNotDrained, r.Name)
	case !slices.ContainsFunc(append(r.Offers(), r.Confirmed), func(v uint64) bool {
		c := l.Config(v)
		return c != nil && weightOf(c.Shares, r.Name) > 0
	}):
		return nil
	case r.Session == nil:
		return fmt.Errorf("%w: region %s is not connected, so it cannot confirm that it gives up its part of every limit", ErrNotDrained, r.Name)
	}
	return fmt.Errorf("%w: some agent of region %s has not confirmed yet that the region gives up its part of every limit", ErrNotDrained, r.Name)
}

// Leaves reports whether the region was removed and still has a session.
func (l *Ledger) Leaves(r *Region) bool {
	return !slices.ContainsFunc(l.current().Shares, func(s quota.Share) bool { return s.Region == r.Name })
}

// forget deletes a region without a session, and what it has kept of fixed windows.
func (l *Ledger) forget(r *Region) {
	for _, a := range l.accounts {
		if a.holding(r.Name) != nil {
			l.change(a, func() { a.release(r.Name) })
		}
	}
	l.regions = slices.DeleteFunc(l.regions, func(o *Region) bool { return o == r })
	l.collect()
	l.resplit(true)
}

// offer lets a region adopt the newest configuration, if the pools have room for its new standing
// shares (I1).
func (l *Ledger) offer(op Offer) error {
	r := l.Region(op.Region)
	switch {
	case r == nil:
		return ErrUnknownRegion
	case r.Session == nil:
		return ErrSession
	case op.Version != l.current().Version:
		return ErrVersion
	case r.Offered == op.Version:
		return nil
	case len(r.Earlier) == maxEarlier, r.Confirmed == 0 && r.Offered > 0: // its first shares begin with tokens
		return ErrInFlight
	case !l.fits(r, op.Version):
		return ErrNoRoom
	case l.overtakesLease(r):
		return ErrInFlight
	}
	r.offer(op.Version)
	l.rollout = true
	return nil
}

// fits reports whether a region may start to use a configuration: the pool has room for every
// standing share that grows. This includes the shares of keys without an account.
func (l *Ledger) fits(r *Region, version uint64) bool {
	was := *r
	defer func() { *r = was }()
	r.offer(version)
	offered := newSplits(l)
	still := map[*split]bool{} // splits in which the region's share does not grow
	lacksRoom := func(a *Account) bool {
		switch {
		case still[a.split]:
			return false
		case a.InFixedWindow() && a.unseen == "":
			return false // a share that grows in a window gets no tokens
		}
		then := *a
		then.split = offered.next(a)
		now := then.Share(r.Name)
		_, before := a.split.counts.usable(&was, then.split.Limit.Capacity, l.limits)
		if a.unseen == "" && !a.split.Override && a.Share(r.Name).Covers(now) && before.Covers(now) {
			still[a.split] = true
			return false
		}
		uses := a.Reserved(r.Name)
		if h := a.holding(r.Name); h == nil || !h.Leased {
			// The ledger can have reserved a share already that the region does not use: see startsFull.
			uses = before
		}
		if then.sliding() >= longSliding && !then.split.counts.startsFull(&was) {
			return false
		}
		growth, pool := then.Reserved(r.Name).Sub(uses), then.Pool()
		return !then.Orphaned() && (growth.Burst > 0 && pool.Burst < 0 || growth.Rate.Tokens > 0 && pool.Rate.Tokens < 0)
	}
	// The same offer comes again every second, and most often the same account lacks room still.
	if a := l.full; a != nil && (l.accounts[a.Key] == a || l.unseen[a.unseen] == a) && lacksRoom(a) {
		return false
	}
	for a := range l.all() {
		if lacksRoom(a) {
			l.full = a
			return false
		}
	}
	l.full = nil
	return true
}

func (l *Ledger) adopted(op Adopted) error {
	r := l.Region(op.Region)
	switch {
	case r == nil:
		return ErrUnknownRegion
	case r.Confirmed == op.Version:
		return nil
	case !slices.Contains(r.Offers(), op.Version):
		return ErrNotInFlight
	}
	r.Confirmed = op.Version
	if r.Earlier = slices.DeleteFunc(slices.Clone(r.Earlier), func(v uint64) bool { return v <= op.Version }); len(r.Earlier) == 0 {
		r.Earlier = nil
	}
	l.collect()
	l.rollout = true
	return nil
}

// finishRollout gives every account its split after regions were offered a configuration, or have adopted one.
func (l *Ledger) finishRollout() {
	if l.rollout {
		l.rollout = false
		l.resplit(true)
	}
}

// adopt gives the account a new split. Leases keep their value, converted to the period of the new
// limit, and the pool takes the difference. When a limit is raised, the pool gets the extra tokens at
// once, because nobody can have spent them. When it is lowered again, it gives them back, and regions may have to
// return some. Slots of a sliding window that may be in use come one window later. For used, see resplit.
func (a *Account) adopt(next *split, used bool) {
	if per := next.Limit.Rate.Per; per != a.split.Limit.Rate.Per {
		for i := range a.held {
			h := &a.held[i]
			h.Lease = h.Lease.In(per)
			if h.Flight != nil {
				f := *h.Flight
				f.Lease = f.Lease.In(per)
				h.Flight = &f
			}
		}
	}
	a.noteOrphan(next)
	if a.remembers() {
		a.adoptWindow(next, a.inShares())
		return
	}
	if a.unseen == "" && next.Limit.Burst < a.split.Limit.Burst {
		a.oldFill = max(a.oldFill, a.fillTime())
	}
	if a.sliding() == 0 && a.unseen == "" && next.Sum.Burst < a.split.Sum.Burst {
		// Shares that shrink drop their tokens. So a lower limit must not take these from the pool, too.
		var dropped quota.Tokens
		for _, s := range a.split.Shares {
			if a.holding(s.Region) == nil {
				dropped += max(0, s.Burst-next.share(s.Region).Burst)
			}
		}
		a.lose(dropped - a.overflow.Tokens) // the overflow stands for the empty part of the shares
	}
	if a.sliding() > 0 || next.Excess < a.split.Excess {
		// Regions that were away have used their part of a higher limit until now. A raised limit must not bring these tokens again.
		// And a lower limit takes only those slots of a sliding window that have no room any more.
		a.base = max(a.base, a.split.Limit.Burst+a.split.Excess)
	}
	had, has := max(a.base, a.split.Limit.Burst), max(a.base, next.Limit.Burst)
	overflow := a.overflow.Tokens
	a.level += has - had
	a.level, a.overflow.Tokens = a.level+overflow, 0 // a lower limit takes the overflow first
	if a.unseen != "" && a.level < 0 {               // regions may have spent these tokens, and will not return them
		a.base, a.level = max(a.base, next.Limit.Burst)-a.level, 0
	}
	grew, limit := next.Sum.Burst > a.split.Sum.Burst, next.Limit.Capacity
	lowered := !limit.Covers(a.split.Limit.In(limit.Rate.Per)) || !next.counts.lowered(limit).IsZero()
	a.split = next
	// The pool may have too little room now. Shares that regions adopt grow without tokens, so the tokens stay as overflow. Other
	// shares bring their own. And a region that has a higher limit can refill faster than the ledger counts.
	beyond := max(0, a.level-max(a.Pool().Burst, 0))
	if !grew {
		beyond = min(beyond, overflow)
	}
	switch {
	case a.sliding() > 0:
	case lowered || grew && !used || a.at < a.doubtUntil:
		a.lose(beyond)
	default:
		a.overflow.Tokens = beyond
	}
}

func sortedShares(s quota.Shares) quota.Shares {
	s = slices.Clone(s)
	slices.SortFunc(s, func(a, b quota.Share) int { return cmp.Compare(a.Region, b.Region) })
	return s
}

func weightOf(s quota.Shares, region string) int64 {
	for _, e := range s {
		if e.Region == region {
			return e.Weight
		}
	}
	return 0
}
