package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/text/shell"
)

// maxEarlier bounds the configurations that are kept for a region that adopts none.
const maxEarlier = 8

// Offers returns the configurations that were offered to the region and that it has not confirmed.
func (r *Region) Offers() []uint64 {
	if r.Offered == r.Confirmed {
		return nil
	}
	return append(r.Earlier[:len(r.Earlier):len(r.Earlier)], r.Offered)
}

// offer adds an offer.
func (r *Region) offer(version uint64) { r.Earlier, r.Offered = r.Offers(), version }

// apply lets a region adopt the newest configuration, if the pools have room for its new standing
// shares (I1).
func (op Offer) apply(l *Ledger) error {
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
	case !op.fits(l, r):
		return ErrNoRoom
	case op.overtakesLease(l, r):
		return ErrInFlight
	}
	r.offer(op.Version)
	l.rollout = true
	return nil
}

// fits reports whether a region may start to use a configuration: the pool has room for every
// standing share that grows. This includes the shares of keys without an account.
func (op Offer) fits(l *Ledger, r *Region) bool {
	was := *r
	defer func() { *r = was }()
	r.offer(op.Version)
	offered := newSplits(&l.roster)
	still := map[*split]bool{} // splits in which the region's share does not grow
	lacksRoom := func(a *Account) bool {
		if still[a.split] || !a.split.algorithm.needsRoom(a, &was) {
			return false
		}
		if a.unseen != "" && !a.split.mayGrow(&was, &l.roster) {
			return false
		}
		then := *a
		then.split = offered.next(a)
		now := then.Share(r.Name)
		_, before := a.split.counts.usable(&was, then.split.Limit.Capacity, l.limits, l.version)
		if a.unseen == "" && !a.split.Override && a.Share(r.Name).Covers(now) && before.Covers(now) {
			still[a.split] = true
			return false
		}
		uses := a.Reserved(r.Name)
		if h := a.holding(r.Name); h == nil || !h.Leased {
			// The ledger can have reserved a share already that the region does not use: see startsFull.
			uses = before
		}
		growth, pool := then.Reserved(r.Name).Sub(uses), then.Pool()
		return !then.Orphaned() && (growth.Burst > 0 && pool.Burst < 0 || growth.Rate.Tokens > 0 && pool.Rate.Tokens < 0)
	}
	for _, a := range l.samples.of(&l.roster) {
		if lacksRoom(a) {
			l.noteObstacle(op, a)
			return false
		}
	}
	// The same offer comes again every second, and most often the same account lacks room still.
	last := l.obstacles[r.Name]
	if a := last.account(&l.accounts); a != nil && last.version == op.Version && lacksRoom(a) {
		return false
	}
	for a := range l.accounts.all {
		if lacksRoom(a) {
			l.noteObstacle(op, a)
			return false
		}
	}
	delete(l.obstacles, r.Name)
	return true
}

// overtakesLease reports whether a lease is on its way to the region that must arrive before the newest configuration.
func (Offer) overtakesLease(l *Ledger, r *Region) bool {
	for _, a := range l.accounts.byKey {
		if a.split.algorithm.delaysOffer(a, r) {
			return true
		}
	}
	return false
}

func (op Adopted) apply(l *Ledger) error {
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

// sameRollout reports whether b does not read what a changes in the accounts: all regions get or adopt a configuration.
func sameRollout(a, b Op) bool {
	switch a.(type) {
	case Offer:
		_, same := b.(Offer)
		return same
	case Adopted:
		_, same := b.(Adopted)
		return same
	}
	return false
}

// leavesRoom returns an error if not all regions could adopt a configuration, because one that is away keeps its shares by
// an older one, or because they wait for each other. They could adopt no later one either. If that is so already, the edit
// may be the one that helps.
func (ro *roster) leavesRoom(next *Config) error {
	stuck, away := ro.rollOut(next)
	if !stuck {
		return nil
	}
	if already, _ := ro.rollOut(ro.current()); already {
		return nil
	}
	if len(away) == 0 {
		return fmt.Errorf("%w: each needs a share of a limit that another one holds. "+
			"Change the weights one rule at a time", ErrCircle)
	}
	return fmt.Errorf("%w: the others need a share of a limit that %s holds. "+
		"Wait until it recovers, or stop all its agents and remove it with quoratectl regions rm %s --force",
		ErrAway, strings.Join(away, " or "), shell.Quote(away[0]))
}

// rollOut tries which regions can adopt a configuration, one after the other, as fits will decide. It reports whether
// some cannot, and returns those that are away.
func (ro *roster) rollOut(next *Config) (stuck bool, away []string) {
	then := &roster{configs: ro.configs, version: ro.version}
	if next != ro.current() {
		then.configs = append(slices.Clip(ro.configs), next)
	}
	all := slices.Clone(ro.regions)
	for _, s := range next.Shares {
		if _, ok := ro.findRegion(s.Region); !ok {
			all = append(all, &Region{Name: s.Region})
		}
	}
	limits := partsOf(then, next, all)
	done := make([]bool, len(all))
	for i, r := range all {
		if done[i] = r.Offered > 0 && (r.Session == nil || r.Session.Silent); done[i] {
			away = append(away, r.Name)
		}
	}
	for again := true; again; {
		again = false
		for i := range all {
			if done[i] || slices.ContainsFunc(limits, func(p limitParts) bool {
				return p.grow[i].Burst > max(p.free.Burst, 0) || p.grow[i].Rate.Tokens > max(p.free.Rate.Tokens, 0)
			}) {
				continue
			}
			done[i], again = true, true
			for j := range limits {
				limits[j].free = limits[j].free.Sub(limits[j].grow[i])
			}
		}
	}
	return slices.Contains(done, false), away
}

// limitParts are what regions have of one limit, while they adopt a configuration.
type limitParts struct {
	free quota.Capacity
	grow []quota.Capacity // by region: how much more it will have
}

// partsOf returns the parts of all limits before any region has adopted the newest configuration of ro.
func partsOf(ro *roster, next *Config, all []*Region) (limits []limitParts) {
	splits := newSplits(ro)
	for rule, i := range next.allLimits {
		k := rule.Sample(i, next.Rules())
		_, counts := splits.branch(k, nil)
		newest := counts[len(counts)-1].limit
		if newest == nil || !rules.OverrideOf(k).IsZero() {
			continue
		}
		if splits.steadyUnder(counts) != "" { // the shares of one table always fit
			continue
		}
		p := limitParts{free: newest.Capacity}
		for _, r := range all {
			_, has := counts.usable(r, newest.Capacity, next.Version, ro.version)
			p.free = p.free.Sub(has)
			p.grow = append(p.grow, counts.share(next.Version, r.Name, newest.Rate.Per).Sub(has))
		}
		limits = append(limits, p)
	}
	return limits
}

// obstacle names an account whose pool had no room for a region's standing share under some configuration.
type obstacle struct {
	version uint64
	key     quota.Key
	unseen  string // see Account.unseen
	rule    string
	// ofAllKeys says that the account stands for all keys of the rule.
	ofAllKeys bool
}

// account returns the account, or nil if there is none any more.
func (o obstacle) account(t *accountTable) *Account {
	if o.unseen != "" {
		return t.unseen[o.unseen]
	}
	return t.byKey[o.key]
}

func (l *Ledger) noteObstacle(op Offer, a *Account) {
	if l.obstacles == nil {
		l.obstacles = map[string]obstacle{}
	}
	l.obstacles[op.Region] = obstacle{op.Version, a.Key, a.unseen, a.Rule(), a.unseen != "" && !a.HasOwnLimit()}
}

// WaitsFor returns what keeps a region from getting the newest configuration: a key of which other regions hold too
// much, and its rule. The key is empty if that is true of all keys of the rule, and both are if the region waits for
// neither. It is for operators, and nodes may name different keys.
func (l *Ledger) WaitsFor(region string) (rule string, key quota.Key) {
	o := l.obstacles[region]
	isDropped := o.unseen == "" && l.Account(o.key) == nil
	switch {
	case isDropped || o.version != l.current().Version:
		return "", ""
	case o.ofAllKeys:
		return o.rule, ""
	}
	return o.rule, o.key
}

// samples has an account without leases for each limit whose standing shares differ among the configurations in use.
// Offer.fits checks with them that keys without an account have room too. They follow from the roster, so they are no
// part of the replicated state. Only their limits are up to date, and not their shares or tokens.
type samples struct {
	configs  []*Config
	limits   uint64
	accounts []*Account
}

func (s *samples) isCurrent(ro *roster) bool {
	return s.limits == ro.limits && slices.Equal(s.configs, ro.configs)
}

// of returns the samples of a roster. It computes them once for each rollout.
func (s *samples) of(ro *roster) []*Account {
	if !hasJournal(ro.version) || s.isCurrent(ro) {
		return s.accounts
	}
	*s = samples{configs: slices.Clone(ro.configs), limits: ro.limits}
	splits := newSplits(ro)
	all := make(counts, len(ro.configs))
	for _, k := range sampleKeys(ro.configs) {
		for i, c := range ro.configs {
			rule, limit := c.leasedLimitOf(k)
			all[i] = counted{c, rule, limit}
		}
		if all[len(all)-1].limit != nil && splits.steadyUnder(all) == "" {
			split := splits.of(k)
			s.accounts = append(s.accounts, newAccount(k, split, split.limitID(), 0))
		}
	}
	return s.accounts
}

// sampleKeys returns a key of each limit. Those of the older configurations stand for keys that move to another rule.
func sampleKeys(configs []*Config) (keys []quota.Key) {
	var sets []*rules.Set
	for _, c := range configs {
		sets = append(sets, c.Rules())
	}
	seen := map[quota.Key]bool{}
	for _, c := range configs {
		for rule, i := range c.allLimits {
			if k := rule.Sample(i, sets...); !seen[k] {
				seen[k] = true
				keys = append(keys, k)
			}
		}
	}
	return keys
}
