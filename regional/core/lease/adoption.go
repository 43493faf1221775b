package lease

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// ErrNotAdopted: the region's store has no configuration yet.
var ErrNotAdopted = errors.New("region has not adopted a configuration yet")

// Adoption is the configuration that a region has adopted, as one agent read it from the region's
// store, with what is needed to compute standing shares. It never changes and may be shared.
type Adoption struct {
	Region      string
	Version     uint64
	Set         *rules.Set
	Shares      quota.Shares
	Incarnation string
	// Unknown says that the coordinators do not know the region: it was removed, or they were restored from
	// a backup that is older than the region. It has no part of any limit, not even its leases.
	Unknown bool
	// Budgets and Cluster are those of quota.Config.
	Budgets bool
	Cluster quota.ClusterVersion
	// Read is when the store was read, on the store's clock.
	Read quota.Micros

	since quota.Micros // when the configuration was adopted
	prev  *generation  // the configuration before it, nil for the first
	next  bool         // no version was skipped since prev
	ahead bool         // the region has adopted prev, and not these rules: see Ahead
	// history is how standing shares may last have grown before this configuration was adopted. unknown says that
	// every share may have grown since prev.
	history history
	unknown bool
	// lost is when the region has last lost its buckets, 0 if it never has. They
	// were empty at emptyAt, when nobody else used the region's shares any more.
	lost, emptyAt quota.Micros

	// disrupted has the disruptions that are not over yet, those of this configuration included.
	disrupted disruptions
	// pardons are those of the censuses, newest first. In the view of a pardon, fullAt is quota.Census.Since.
	pardons []pardon
	fullAt  quota.Micros

	limits map[*rules.Limit]limit
}

// generation is one configuration.
type generation struct {
	version uint64
	set     *rules.Set
	shares  quota.Shares
}

// precedesReset reports whether a key has its name from a later reset, so that nothing was counted under it. l is its
// limit. It does not know a reset that has ended either, but that one has the number of an earlier configuration.
func (g *generation) precedesReset(key quota.Key, l *rules.Limit) bool {
	return !l.Knows(key) && rules.ResetOf(key) > g.version
}

// limit holds what all keys of a limit have in common.
type limit struct {
	share     quota.Capacity
	fullFrom  quota.Micros // from then on a bucket without a record is full
	disrupted disruption
}

// Adopt reads the configuration that region has adopted. s is the region's state, cur and prev are
// the records of the configuration and of the one before it, all read at one moment. On an error
// the caller keeps the adoption that it has.
func Adopt(region string, s bucket.State, cur, prev bucket.Adopted) (*Adoption, error) {
	if cur.Version == 0 {
		return nil, ErrNotAdopted
	}
	b, g, err := load(cur)
	if err != nil {
		return nil, err
	}
	a := &Adoption{
		Region: region, Version: b.Version, Set: g.set, Shares: g.shares, Incarnation: s.Incarnation, Read: s.Now,
		since: cur.Since, history: b.history, Budgets: b.Budgets, Cluster: b.Cluster,
	}
	a.Unknown = !knows(a.Shares, region)
	lostAt, hasLost := s.LostAt()
	if hasLost {
		// Tokens that were prefetched before the loss may be used for a moment after it.
		a.lost, a.emptyAt = lostAt, max(s.Owns, lostAt+bucket.PrefetchSpan)
	}
	switch {
	case b.Late:
		a.beginEmpty()
	case prev.Version != 0:
		a.follow(b, cur, prev)
	case hasLost:
		a.unknown = true // from nothing: see Standing
	}
	a.traceDisruptions(b.Disrupted)
	a.computeLimits()
	return a, nil
}

// beginEmpty makes all standing shares begin without tokens at the adoption. That also cuts the records from before it.
func (a *Adoption) beginEmpty() {
	a.lost = max(a.lost, a.since)
	a.emptyAt = max(a.emptyAt, a.since)
	a.history = history{}
	a.unknown = true
}

// follow notes what the region decided by before.
func (a *Adoption) follow(b blob, cur, prev bucket.Adopted) {
	_, p, err := load(prev)
	if err != nil {
		// An agent of another version has written it. Nobody knows which shares have grown.
		a.beginEmpty()
		return
	}
	a.prev = &p
	a.next = prev.Version+1 == cur.Version
	if b.After != prev.Version {
		// Another agent adopted prev in between, and the record does not say what grew.
		a.history = history{Grown: empty(prev.Since)}
		a.unknown = true
	}
	// If the store has moved to an earlier clock, it has moved these times, too.
	a.history.clamp(prev.Since)
}

func load(rec bucket.Adopted) (blob, generation, error) {
	b, err := decode(rec.Blob)
	if err != nil {
		return blob{}, generation{}, err
	}
	if b.Version != rec.Version {
		return blob{}, generation{}, fmt.Errorf("decode configuration record %d: %w: it holds version %d", rec.Version, ErrConfig, b.Version)
	}
	c := b.config()
	set, err := parse(c)
	if err != nil {
		return blob{}, generation{}, fmt.Errorf("parse configuration %d: %w: %w", rec.Version, ErrConfig, err)
	}
	return b, generation{version: b.Version, set: set.With(c.Limits), shares: c.Shares}, nil
}

// rulesCome is how long a region whose store has lost all data waits for rules from the coordinators. With them it gets a
// session, and need not begin with empty buckets.
const rulesCome = 3 * quota.Second

// HasLostRules reports whether an agent has to give its rules back to the region's store, because the store has lost them, and
// the coordinators send none. version is that of the newest ones that the agent has read there.
func HasLostRules(s bucket.State, version uint64) bool {
	return s.Config < version && (s.Config > 0 || s.Now-s.Since >= rulesCome)
}

// computeLimits computes once what decisions need of each limit.
func (a *Adoption) computeLimits() {
	a.limits = make(map[*rules.Limit]limit)
	for _, r := range slices.Concat(a.Set.Rules(), a.Set.Single()) {
		for i := range r.Limits {
			l := &r.Limits[i]
			share := l.StandingShare(a.Region, a.Shares)
			fullFrom := bucket.Forever
			if l.Window > 0 {
				fullFrom = a.began() + l.Window
			} else if full, ok := share.TimeTo(0, share.Burst); ok {
				fullFrom = min(bucket.Forever, max(a.since, a.emptyAt)+full)
			}
			a.limits[l] = limit{share: share, fullFrom: fullFrom, disrupted: a.disrupted.of(r, l)}
		}
	}
}

// Standing returns the region's standing share of key. l is the limit of this adoption's Set that
// counts key. now is a time on the store's clock that is not later than the present: it only saves
// work.
//
// For a bucket without a record Standing assumes the lowest level that it can have:
//
//   - The share did not grow with this configuration: the bucket was empty when the share last
//     grew, and has refilled since.
//   - The share grew with this configuration: the larger of what the smaller share had given by
//     then, and what the new rate has given since.
//   - No rule counted the key before: the bucket started full. But if a version was skipped, it started
//     empty, because that version may have counted the key.
//
// In all cases the bucket was empty when the region last lost its buckets, or returned from a configuration that the
// ledger had forgotten. A later census voids all of this for a key that it has found unused.
func (a *Adoption) Standing(key quota.Key, l *rules.Limit, now quota.Micros) bucket.Standing {
	if l.Whole {
		return a.whole(l)
	}
	if a.ahead {
		return a.smaller(key, l)
	}
	known, ok := a.limits[l]
	if !ok {
		known.share = l.StandingShare(a.Region, a.Shares)
		known.fullFrom = bucket.Forever
		_, ofConfig := a.Set.LimitOf(key)
		known.disrupted = a.limits[ofConfig].disrupted
	}
	share := known.share
	configured := a.configuredShare(key, l, share)
	if l.Window > 0 {
		return reducedTo(share, a.standingSliding(key, l, configured, now >= known.fullFrom))
	}
	linger := lingerFor(share, configured)
	if now < known.fullFrom || now < known.disrupted.KeepUntil {
		a = a.viewOf(key)
		if now < known.disrupted.KeepUntil && !a.isPardoned(known.disrupted.At) {
			linger = max(linger, known.disrupted.linger(now))
		}
	}
	full := bucket.Standing{Capacity: share, Base: share.Burst, Since: max(a.since, a.emptyAt), Linger: linger}
	if a.isPardoned(full.Since) {
		full.Since = 0 // as if the share had never changed
		return full
	}
	if share.Burst == 0 || now >= known.fullFrom {
		return full
	}
	before, grown, counted := a.before(key)
	st := bucket.Standing{Capacity: share, Since: a.since, Linger: linger}
	switch {
	case a.prev == nil && a.emptyAt > 0:
		// The region has lost its buckets, or it joined when others owned the whole limit. Either
		// way the coordinator did not call its incarnation the first, so the bucket begins empty.
	case !counted && a.prev != nil && !a.next:
		// A version in between may have counted the key: others may have spent the tokens.
	case !counted:
		st.Base = share.Burst
		if a.emptyAt > 0 {
			st.Base, _ = share.Refill(0, a.since-a.emptyAt)
		}
	case covers(before, share):
		st.Since, st.Earlier, st.Start = grown.At, grown.Rate, max(grown.Start, a.emptyAt)
		if st.Base = min(share.Burst, grown.tokens(before)); st.Base < share.Burst {
			st.From = gained(share, st.Base, st.Since)
		}
	default:
		st.Base = min(share.Burst, a.unused(before, grown))
		st.Earlier, st.Start = a.earlier(before.Rate, grown)
		st.From = gained(share, st.Base, a.since)
	}
	if a.emptyAt > st.Since {
		st.Since, st.From, st.Base, st.Earlier = a.emptyAt, 0, 0, quota.Rate{}
	}
	return st
}

// configuredShare returns the largest share with which the record of a key may be read. The share of an expired raise
// can be below that of the configuration, which returns without a recorded growth if the raise is extended, or if
// another agent's clock is behind.
func (a *Adoption) configuredShare(key quota.Key, l *rules.Limit, share quota.Capacity) quota.Capacity {
	if !l.IsExpiredRaise() {
		return share
	}
	_, raise := a.Set.LimitOf(key)
	if configured := a.limits[raise].share; !covers(share, configured) {
		return configured
	}
	return share
}

// lingerFor returns how long the record of a token bucket must outlast the refill of its share, so that the configured
// share has refilled too.
func lingerFor(share, configured quota.Capacity) quota.Micros {
	if share == configured {
		return 0
	}
	fill, ok := configured.TimeTo(0, configured.Burst)
	if !ok {
		return bucket.Forever
	}
	return min(fill, bucket.Forever)
}

// StandingOf returns the standing share of a key that an assignment names. It is empty if no rule
// counts the key. For keys of fixed windows use StandingAt.
func (a *Adoption) StandingOf(key quota.Key, now quota.Micros) bucket.Standing {
	_, l := a.Set.LimitOf(key)
	return a.standingOf(key, l, now)
}

// standingOf is StandingOf for a key whose limit is l, or nil.
func (a *Adoption) standingOf(key quota.Key, l *rules.Limit, now quota.Micros) bucket.Standing {
	var st bucket.Standing
	if l != nil {
		st = a.Standing(key, l, now)
	} else {
		st = Uncounted(key, max(a.since, a.emptyAt))
	}
	st.Config = a.Version
	return st
}

// before returns the standing share that key had under the previous configuration, and how that
// share last grew. counted is false if no rule counted the key, or there was no configuration.
func (a *Adoption) before(key quota.Key) (share quota.Capacity, grown growth, counted bool) {
	if a.prev == nil {
		return share, a.history.Grown, false
	}
	r, l := a.prev.set.LimitOf(key)
	switch {
	case l == nil || a.prev.precedesReset(key, l):
		return share, a.history.Grown, false
	case l.Override: // it belongs to no rule, but its share grows with the share table, too
		last := a.history.Grown.At
		for _, g := range a.history.Others {
			last = max(last, g.At)
		}
		if last > 0 {
			grown = empty(last)
		}
	default:
		entries := rules.EntriesOf(key)
		grown = a.history.ofLimit(r, l).of(entries)
		// A reset begins full, but only under its new name. The old names have grown with their rule.
		if g, ok := a.history.Single[limitOf(entries, l)]; ok && (g.At >= grown.At || l.Renamed(key) == key) {
			grown = g
		}
		if g, ok := a.formerGrowth(key, l); ok {
			grown = g
		}
	}
	if a.isPardoned(grown.At) {
		grown = growth{}
	}
	return l.StandingShare(a.Region, a.prev.shares), grown, true
}

// limitOf names a limit of a rule, or of a single key.
func limitOf(of string, l *rules.Limit) string { return of + "#" + l.KeyName() }

// maxSingle is how many keys of removed rules are followed one by one.
const maxSingle = 1000
