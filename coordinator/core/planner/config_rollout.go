package planner

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A region gets a new configuration in three steps. It is offered when there is room for the
// region's new standing shares, it is sent to all agents, and it is adopted when all of them decide
// by it. If a region does not adopt one soon, the next one does not wait for it: perhaps it is the
// edit that takes the first one back.

const (
	// lookAtBooksEvery is how often an offer that waits for the books looks at them again.
	lookAtBooksEvery = quota.Second / 10
	// awaitDefaultsFor bounds the wait for the allowances of a new budget, in case the region books nothing.
	awaitDefaultsFor = 60 * quota.Second
	// awaitRenameFor bounds the wait for the shares of a renamed budget, which take three rounds if there is room.
	awaitRenameFor = 3 * quota.Second
)

// rollout is how far one region is in these steps.
type rollout struct {
	offering           bool         // Offer is open
	noRoom             bool         // the last one was refused, because a pool has no room for a new share
	offeredAt, offerAt quota.Micros // when the last offer was made, and when the next one may be
	pushed             uint64       // the newest configuration that was pushed
	adopting           bool         // Adopted is open
	// allConnectedAt is when all agents should have connected to a new leader. Before, an unknown
	// one may decide by an older configuration.
	allConnectedAt quota.Micros
	// defaultsUntil is when the next offer stops waiting for allowances; 0 until it has begun to.
	defaultsUntil quota.Micros
}

// offerConfig appends the offer of the newest configuration if it is due, else it returns when it
// is.
func (r *region) offerConfig(ops []ledger.Op, now quota.Micros, l *ledger.Ledger, lr *ledger.Region) ([]ledger.Op, quota.Micros) {
	v, at := l.Current().Version, r.rollout.offerAt
	if lr.Offered != lr.Confirmed {
		at = max(at, r.rollout.offeredAt+supersedeAge)
	}
	switch {
	case lr.Offered >= v || r.rollout.offering || !r.reachable(now):
		return ops, never
	case now < at:
		return ops, at
	case r.awaitsBooks(now, l):
		return ops, now + lookAtBooksEvery
	}
	r.rollout.defaultsUntil = 0
	r.rollout.offering = true
	return append(ops, ledger.Offer{Region: r.name, Version: v}), never
}

// awaitsBooks reports whether an offer waits for the books. Accounts may still move to the keys of the new rules, and
// then the region needs allowances for these keys.
func (r *region) awaitsBooks(now quota.Micros, l *ledger.Ledger) bool {
	if l.Books() == nil {
		return false
	}
	if l.BooksAreBehind() {
		return true
	}
	if r.rollout.defaultsUntil == 0 {
		r.rollout.defaultsUntil = now + awaitDefaultsFor
	}
	hasRules := l.Region(r.name).Offered > 0 // without them, its agents ask for no allowances
	waited := now - (r.rollout.defaultsUntil - awaitDefaultsFor)
	if hasRules && waited < awaitRenameFor && l.Books().AwaitsRename(r.name) {
		return true
	}
	return hasRules && now < r.rollout.defaultsUntil && l.Books().AwaitsDefaults(r.name)
}

// pushConfig appends the configuration that the region may adopt, once for each agent. Otherwise
// idle agents would get it only with their next renewal.
func (r *region) pushConfig(all []Push, l *ledger.Ledger, lr *ledger.Region) []Push {
	if lr.Offered == lr.Confirmed || r.rollout.pushed >= lr.Offered {
		return all
	}
	r.rollout.pushed = lr.Offered
	for _, a := range r.agents {
		all = append(all, Push{r.name, a.name, quota.SyncResponse{Cluster: l.Cluster(), Config: offerTo(l, lr)}})
	}
	return all
}

// offerTo returns the configuration that a region may adopt, with those that the ledger believes it to have.
func offerTo(l *ledger.Ledger, lr *ledger.Region) *quota.Config {
	c := configOf(l, lr.Offered)
	switch {
	case c == nil:
	case lr.Confirmed > 0:
		c.Accounted = append([]uint64{lr.Confirmed}, lr.Offers()...)
	case lr.Late:
		c.Accounted = lr.Offers()
	default:
		// The cluster is new or restored, and has reserved full shares. They cover whatever the region has.
	}
	return c
}

// mayHaveUnaccountedTokens reports whether a region that has joined late has yet to store its first offer. Until then
// its buckets may be those from before a forced removal. A lease would keep their tokens, and a recall would put them
// into the pool, although other regions have had them already.
func (r *region) mayHaveUnaccountedTokens(lr *ledger.Region) bool {
	if !lr.Late || lr.Confirmed > 0 {
		return false
	}
	hasOffer := func(a agent) bool { return a.config >= lr.Offered }
	return lr.Offered == 0 || !slices.ContainsFunc(r.agents, hasOffer)
}

// configOf returns a configuration as agents get it, nil if the ledger does not have it any more.
func configOf(l *ledger.Ledger, version uint64) *quota.Config {
	c := l.Config(version)
	if c == nil {
		return nil
	}
	out := &quota.Config{Version: c.Version, Sources: c.Sources, Shares: c.Shares, Limits: c.KeyLimits(), Budgets: l.Books() != nil}
	out.Generations = c.Generations.Rates
	out.Cluster = l.Version()
	return out
}

// confirmConfig appends that the region has adopted a configuration that was offered to it. If not all agents
// may have connected yet, it returns when to look again.
func (r *region) confirmConfig(ops []ledger.Op, now quota.Micros, lr *ledger.Region) ([]ledger.Op, quota.Micros) {
	v := r.adopted()
	if lr.Confirmed == 0 {
		// No offer can follow the first one. A region that was removed for a moment may be past it, at rules in which it has no part.
		v = min(v, lr.Offered)
	}
	switch {
	case r.rollout.adopting || !slices.Contains(lr.Offers(), v):
		return ops, never
	case now < r.rollout.allConnectedAt:
		return ops, r.rollout.allConnectedAt
	}
	r.rollout.adopting = true
	return append(ops, ledger.Adopted{Region: r.name, Version: v}), never
}

// adopted returns the oldest configuration that a connected agent decides by, 0 if some agent has
// not reported one. It is not enough that the region's store has a newer one: agents read it later,
// and until then they admit requests by older rules.
func (r *region) adopted() uint64 {
	if len(r.agents) == 0 {
		return 0
	}
	return slices.MinFunc(r.agents, func(a, b agent) int { return cmp.Compare(a.config, b.config) }).config
}
