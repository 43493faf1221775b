package ledger

import (
	"maps"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// split is the limit of a key, and the largest standing share that each region may be using. The
// accounts of one limit have one split, so an account costs no memory for regions that do not use
// it.
type split struct {
	Rule     string
	Only     string // the key, without limit and window, if it has a limit of its own
	Name     string // of the limit in its keys, where the rule has several
	Limit    quota.Limit
	Orphaned bool
	Override bool    // the limit is a request's
	Shares   []share // sorted by region, only those that are not zero
	Sum      quota.Capacity
	Excess   quota.Tokens // of all Shares

	value     string // the encoding of the fields above
	limit     []byte // the encoding of Limit
	counts    counts
	algorithm algorithm // the same in all splits that an account ever has
	// steadyUnder is "" unless the limit is steady: see isSteady.
	steadyUnder string
}

type share struct {
	Region string
	quota.Capacity
	// Excess is the burst that a region which is away may be using beyond its share: see usable.
	Excess quota.Tokens
}

// encode returns all exported fields in one unambiguous form. It is never stored.
func (t *split) encode() string {
	b := appendText(appendText(appendText(nil, t.Rule), t.Only), t.Name)
	b = appendBool(appendBool(appendLimit(b, t.Limit), t.Orphaned), t.Override)
	b = appendList(b, t.Shares, func(b []byte, s share) []byte {
		return appendInts(appendCapacity(appendText(b, s.Region), s.Capacity), int64(s.Excess))
	})
	return string(appendInts(appendCapacity(b, t.Sum), int64(t.Excess)))
}

// share returns the standing share that the ledger counts for a region.
func (t *split) share(region string) quota.Capacity {
	for _, s := range t.Shares {
		if s.Region == region {
			return s.Capacity
		}
	}
	return quota.Capacity{Rate: quota.Rate{Per: t.Limit.Rate.Per}}
}

// limitID names the limit and its algorithm: an edit that changes the algorithm gives the limit new
// keys. It is "" for a limit that a request brings, because no region has a standing share of it.
func (t *split) limitID() string {
	if t.Only != "" {
		return t.idOf(single(t.Only))
	}
	return t.idOf(t.Rule)
}

// single returns the name of the limits of a single key. No rule has such an ID.
func single(entries string) string { return "/" + entries }

func (t *split) idOf(scope string) string {
	if t.Orphaned || t.Override {
		return ""
	}
	return scope + "#" + t.Name + t.algorithm.idSuffix(t.Limit.Rate.Per)
}

// counts has what counts a key in each configuration in use.
type counts []counted

// counted is the rule and the limit that count a key in a configuration, nil if none does.
type counted struct {
	config *Config
	rule   *rules.Rule
	limit  *rules.Limit
}

// splits has the split of each key. Two keys have the same one if the same limit counts them in every
// configuration. When the configurations in use change, it is replaced.
type splits struct {
	roster *roster
	root   branch
	// overrides are the splits of limits that requests bring, by value. There may be any number of
	// them, so the map is cleared when it has maxOverrides. Then some accounts have copies of their own.
	overrides map[string]*split
	buffer    counts
	// membership is computed at its first use, because Restore fills the roster after the splits are made.
	membership *membership
}

// branch is a part of the tree of splits: each level stands for a configuration.
type branch struct {
	next  map[*rules.Limit]*branch
	split *split
	// orphans are the splits of accounts that no rule counts any more, by their last split.
	orphans map[*split]*split
}

const maxOverrides = 1024

func newSplits(ro *roster) *splits { return &splits{roster: ro, overrides: map[string]*split{}} }

// branch returns the branch of a key, and what counts the key. known is what is known of that.
func (t *splits) branch(k quota.Key, known counts) (*branch, counts) {
	b, all := &t.root, t.buffer[:0]
	for _, c := range t.roster.configs {
		i := slices.IndexFunc(known, func(e counted) bool { return e.config == c })
		if i >= 0 {
			all = append(all, known[i])
		} else {
			rule, limit := c.leasedLimitOf(k)
			all = append(all, counted{c, rule, limit})
		}
	}
	t.buffer = all
	if !rules.OverrideOf(k).IsZero() {
		return &branch{}, all // each key has a limit of its own
	}
	for _, e := range all {
		next := b.next[e.limit]
		if next == nil {
			next = &branch{}
			if b.next == nil {
				b.next = map[*rules.Limit]*branch{}
			}
			b.next[e.limit] = next
		}
		b = next
	}
	return b, all
}

// of returns the split of a key. It is orphaned, with a zero limit, if no rule of the newest
// configuration counts the key.
func (t *splits) of(k quota.Key) *split {
	b, all := t.branch(k, nil)
	return t.in(b, k, all)
}

func (t *splits) in(b *branch, k quota.Key, all counts) *split {
	if b.split == nil {
		next := &split{Orphaned: true}
		if e := all[len(all)-1]; e.limit != nil {
			next = &split{Rule: e.rule.ID, Only: e.rule.Only, Name: e.limit.KeyName(), Limit: t.limitOf(all)}
		}
		b.split = t.finish(k, next, all)
	}
	return b.split
}

// next returns the split of an account. If no rule counts its key any more, the account keeps its
// last limit, which regions may still be using.
func (t *splits) next(a *Account) *split {
	if a.split.Override {
		return t.nextWith(a, nil) // its counts may be those of another key
	}
	return t.nextWith(a, a.split.counts)
}

// nextWith is next, given what is known to count the account's key.
func (t *splits) nextWith(a *Account, known counts) *split {
	b, all := t.branch(a.Key, known)
	if b.split == nil {
		b.split = t.reuse(a.split, a.Key, all)
	}
	next := t.in(b, a.Key, all)
	if !next.Orphaned && (a.unseen == "" || next.continues(a) || t.takesOver(next, a)) {
		return next
	}
	if b.orphans == nil {
		b.orphans = map[*split]*split{}
	}
	if b.orphans[a.split] == nil {
		b.orphans[a.split] = t.finish(a.Key, &split{Orphaned: true, Limit: a.split.Limit}, all)
	}
	return b.orphans[a.split]
}

// continues reports whether the split is that of the limit for which an account of unseen keys stands.
func (t *split) continues(u *Account) bool {
	return u.unseen == t.limitID() || u.unseen == t.idOf(single(rules.EntriesOf(u.Key))) || u.unseen == t.resetID(u.Key)
}

// limitOf returns the limit that counts for a key. While some region still decides by older rules,
// it is the larger of the old and the new limit. So keys that have enough tokens lose nothing when a
// limit is lowered from 100 to 10: a pool with 90 of 100 tokens becomes a pool with 10 of 10.
func (t *splits) limitOf(all counts) quota.Limit {
	limit := all[len(all)-1].limit.Limit
	for _, e := range all[:len(all)-1] {
		if e.limit != nil && e.config.Version >= t.roster.limits {
			limit.Capacity = limit.Capacity.Max(e.limit.Capacity.In(limit.Rate.Per))
		}
	}
	return limit
}

// finish adds the standing share of each region: the largest one that it may be using. If the share
// will start full, the ledger reserves it as soon as the rule is set. Otherwise other regions could
// spend its tokens first.
func (t *splits) finish(k quota.Key, next *split, all counts) *split {
	next.counts, next.algorithm = slices.Clone(all), algorithmOf(k, next.Limit)
	next.Sum.Rate.Per = next.Limit.Rate.Per
	next.Override = !rules.OverrideOf(k).IsZero()
	if !next.Orphaned && !next.Override {
		next.steadyUnder = t.steadyUnder(all)
	}
	lowered := all.lowered(next.Limit.Capacity)
	for _, r := range t.roster.regions {
		used, c := all.usable(r, next.Limit.Capacity, t.roster.limits, t.roster.version)
		excess := used.Sub(c).Min(lowered)
		c, lowered = used.Sub(excess), lowered.Sub(excess)
		next.Excess += excess.Burst
		if all.startsFull(r) {
			c = c.Max(all.share(t.roster.current().Version, r.Name, next.Limit.Rate.Per))
		}
		if !c.IsZero() || excess.Burst > 0 {
			next.Shares = append(next.Shares, share{r.Name, c, excess.Burst})
			next.Sum = next.Sum.Add(c)
		}
	}
	next.limit = appendLimit(nil, next.Limit)
	next.value = next.encode()
	if !next.Override {
		return next
	}
	if old := t.overrides[next.value]; old != nil {
		return old
	}
	if len(t.overrides) >= maxOverrides {
		clear(t.overrides)
	}
	t.overrides[next.value] = next
	return next
}

// usable returns the largest standing share that a region may be using: that of the configuration that
// it has confirmed, or of one that was offered to it. A region that was away when a limit was lowered may still use its part
// of the old one. Others need not go without because of it: only its part of the limit in force counts. limits is the oldest version whose limits count.
func (t counts) usable(
	r *Region, limit quota.Capacity, limits uint64, cluster quota.ClusterVersion,
) (used, counts quota.Capacity) {
	per := limit.Rate.Per
	used.Rate.Per, counts.Rate.Per = per, per
	for _, v := range append(r.Offers(), r.Confirmed) {
		c := t.share(v, r.Name, per)
		used = used.Max(c)
		if old := t.in(v); v < limits && old.limit != nil {
			now := old.limit.Limit
			now.Capacity = now.Capacity.In(per).Min(limit)
			part := old.config.standingShare(&now, r.Name)
			if capsAtOldShare(cluster) {
				part = part.Min(c) // shares are whole tokens, so a smaller burst can round to a higher rate
			}
			c = part
		}
		counts = counts.Max(c)
	}
	return used, counts
}

// lowered returns how much larger the limit is in an older configuration. So much can regions that are away use beyond what
// counts for them, and all regions together still have no more than the old limit.
func (t counts) lowered(limit quota.Capacity) quota.Capacity {
	most := limit
	for _, e := range t {
		if e.limit != nil {
			most = most.Max(e.limit.Capacity.In(limit.Rate.Per))
		}
	}
	return most.Sub(limit)
}

// startsFull reports whether the region's share of a key will have all its tokens when the region adopts
// the newest configuration. That is so if it is the region's first configuration, or if the region has
// the one before it, in which no rule counted the key. A region that skips versions begins without tokens.
func (t counts) startsFull(r *Region) bool {
	if r.Offered == 0 {
		return !r.Late
	}
	return t[len(t)-1].config.Version == r.Offered+1 && t.in(r.Offered).limit == nil
}

// in returns what counts the key in one configuration.
func (t counts) in(version uint64) counted {
	for _, e := range t {
		if e.config.Version == version {
			return e
		}
	}
	return counted{}
}

// share returns the region's standing share under one configuration. The rate is converted to the
// period per if per is not 0.
func (t counts) share(version uint64, region string, per quota.Micros) quota.Capacity {
	e := t.in(version)
	if e.limit == nil {
		return quota.Capacity{Rate: quota.Rate{Per: per}}
	}
	c := e.config.standingShare(&e.limit.Limit, region)
	if per > 0 {
		c = c.In(per)
	}
	return c
}

// Most edits change one limit among thousands. The other limits are steady: every configuration in use gives each
// region the same share of them, so no offer or adoption changes their splits. So a rollout skips them. The upgrade to
// the journal also asks which limits are steady, so a node must find the same ones after a snapshot.

// membership is what the split of a steady limit depends on, besides the limit itself.
type membership struct {
	// sameWeights is true if all configurations in use have the same share table.
	sameWeights bool
	// encoded has the newest share table, and the regions whose shares the ledger reserves.
	encoded string
}

func (ro *roster) membership() *membership {
	weights := ro.current().Shares
	differs := func(c *Config) bool { return !c.isInitial() && !slices.Equal(c.Shares, weights) }
	b := appendList(nil, weights, appendShare)
	for _, r := range ro.regions {
		if r.Offered > 0 || !r.Late { // see startsFull
			b = appendText(b, r.Name)
		}
	}
	return &membership{sameWeights: !slices.ContainsFunc(ro.configs, differs), encoded: string(b)}
}

// isInitial reports whether c is the empty configuration of a new ledger, which stays until all regions have started.
func (c *Config) isInitial() bool { return c.Version == 0 && len(c.Sources) == 0 }

// steadyUnder returns the encoded membership if the limit of a key is steady, and otherwise "".
func (t *splits) steadyUnder(all counts) string {
	if t.membership == nil {
		t.membership = t.roster.membership()
	}
	newest := all[len(all)-1].limit
	if newest == nil || !t.membership.sameWeights {
		return ""
	}
	for _, e := range all[:len(all)-1] {
		if !e.config.isInitial() && (e.limit == nil || !sameLimit(&e.limit.Limit, &newest.Limit)) {
			return ""
		}
	}
	return t.membership.encoded
}

// reuse returns the split of a key as a copy of an earlier one, or nil if it has to be computed.
func (t *splits) reuse(was *split, k quota.Key, all counts) *split {
	if !was.isSteady() || was.steadyUnder != t.steadyUnder(all) {
		return nil
	}
	newest := all[len(all)-1]
	sameNames := was.Rule == newest.rule.ID && was.Only == newest.rule.Only && was.Name == newest.limit.KeyName()
	if !sameNames || !sameLimit(&was.Limit, &newest.limit.Limit) {
		return nil
	}
	next := *was
	next.counts = slices.Clone(all)
	next.algorithm = algorithmOf(k, next.Limit)
	return &next
}

func (t *split) isSteady() bool { return t.steadyUnder != "" }

func sameLimit(a, b *quota.Limit) bool {
	sameSize := a.Capacity == b.Capacity && a.Window == b.Window
	return sameSize && a.Standing == b.Standing && a.Alone == b.Alone && maps.Equal(a.Weights, b.Weights)
}

// mayGrow reports whether an offer of the newest configuration can raise the share that the ledger counts for a region.
// Unlike a new split, it does not visit the other regions.
func (t *split) mayGrow(r *Region, ro *roster) bool {
	if t.isSteady() && r.Offered > 0 {
		return false
	}
	used, counted := t.counts.usable(r, t.Limit.Capacity, ro.limits, ro.version)
	newest := t.counts.share(ro.current().Version, r.Name, t.Limit.Rate.Per)
	return !counted.Covers(used.Max(newest))
}

// querySplits has the splits that queries have needed since the roster last changed. Queries run concurrently, and only
// on some nodes, so they must not add to the splits of the accounts.
type querySplits struct {
	mu     sync.Mutex
	splits *splits
}

func (q *querySplits) of(k quota.Key, ro *roster) *split {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.splits == nil {
		q.splits = newSplits(ro)
	}
	return q.splits.of(k)
}
