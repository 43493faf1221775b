package planner

import (
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/core/fairshare"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner/internal/tally"
	"github.com/quorate/quorate/coordinator/quota"
)

// division is the working state for planning one key, shared by all strategies. Planned operations are applied
// immediately to a draft of the key's account.
type division struct {
	strategy
	now     quota.Micros
	ledger  *ledger.Ledger
	regions regions
	tallies *tally.Table
	entry   *entry
	space   *workspace
	turn    uint64 // a random number for tokenTurn

	account *ledger.Draft
	limit   quota.Limit
	exists  bool           // the ledger has the account
	pool    quota.Capacity // negative while regions have to give capacity back
	level   quota.Tokens   // tokens that the pool may give away

	allocations []*allocation // in the order of the ledger's regions
	inReach     []*allocation // the reachable subset
	lacksRate   bool          // some region gets less rate than it needs
	inTurns     bool          // a region that waits for its turn gets no rate
	ops         []ledger.Op   // planned so far in this round
	deferred    bool          // a change was postponed, so replan soon
	lookAt      quota.Micros  // deadline for replanning
	atRest      bool          // there are several regions, and none has recent requests; see rest.go
}

// weightScale multiplies region weights, so that drained regions get only what the others leave. It is needed because
// fairshare treats a weight of 0 as 1.
const weightScale = 10_000

// newDivision prepares a key for planning. It returns nil if the key has no limit.
func (w *workspace) newDivision(now quota.Micros, l *ledger.Ledger, t *Term, e *entry) *division {
	draft := l.Draft(e.key)
	if draft == nil {
		return nil
	}
	w.draft = *draft
	acct := &w.draft
	div := &w.division
	*div = division{
		strategy: strategyOf(e.key, acct.Limit()), now: now, ledger: l, regions: t.regions, tallies: &t.tallies, entry: e,
		account: acct, limit: acct.Limit(), exists: l.Account(e.key) != nil, lookAt: never, space: w,
	}
	div.readPool()
	// A turn is long enough to fill a bucket, and to amortize the lease changes between turns.
	div.turn = fairshare.Rank(string(e.key), strconv.FormatInt(int64(now/between(4, 60, 2*div.scale.fillTime)), 10))
	div.allocations, div.inReach = collectInto(&w.allocations, l.Regions(), div.allocationOf)
	div.atRest = div.hasPeers() && e.isAtRest(now)
	return div
}

// allocationOf returns a region's allocation of the key, and refreshes the leader's tracking state for it.
func (div *division) allocationOf(lr *ledger.Region) allocation {
	r := div.regions[lr.Name]
	e := div.entry
	a := allocation{
		region: r, rank: fairshare.Rank(string(e.key), lr.Name), reachable: r.reachable(div.now),
		position: positionIn(&div.account.Account, lr.Name), demand: e.demand(lr.Name), idleFor: div.now - e.addedAt,
	}
	a.unaccounted = r.mayHaveUnaccountedTokens(lr)
	a.drained = a.share.IsZero() && !hasWeight(div.ledger, lr.Name)
	a.nextShare.Rate.Per = div.limit.Rate.Per
	if shares := div.ledger.Current().Shares; !div.account.Orphaned() {
		weight, _ := div.limit.WeightOf(lr.Name, shares)
		a.nextShare = div.limit.StandingShare(lr.Name, shares)
		a.weight = weight * weightScale
	}
	switch {
	case !div.account.CountsFor(lr.Name) && !e.lane.hasRoom(div.now, div.ledger, lr.Name, !div.exists):
		a.grant = shareOnly
	case r.staysAwake(div.now):
		a.grant = awakeOnly
	}
	if lr.Session != nil {
		a.incarnation = lr.Session.Counters()
	}
	if d := a.demand; d != nil {
		a.idleFor = min(a.idleFor, div.now-d.lastRequest)
		if lr.Session != nil && d.bucket.epoch > lr.Session.Epochs {
			d.bucket.epoch = 0 // from an earlier session; it would look newer than the next lease
		}
	}
	r.track(e.key, a.holding)
	return a
}

// busy reports whether any region is active.
func (div *division) busy() bool { return slices.ContainsFunc(div.allocations, (*allocation).active) }

// held reports whether some region has a lease, or an assignment in flight.
func (div *division) held() bool {
	return slices.ContainsFunc(div.allocations, func(a *allocation) bool { return a.held })
}

// total returns the whole limit.
func (div *division) total() part { return part{int64(div.limit.Rate.Tokens), div.scale.burst} }

// spare returns the pool's available capacity, with the burst in whole tokens.
func (div *division) spare() part {
	return part{max(int64(div.pool.Rate.Tokens), 0), max(div.pool.Burst, 0).Floor()}
}

// spareTokens returns how many tokens the pool can grant. A token can only be granted along with burst to hold it.
func (div *division) spareTokens() int64 { return max(0, min(div.level.Floor(), div.spare()[burst])) }

// canWake reports whether the pool has enough to raise a region to its share.
func (div *division) canWake(a *allocation) bool {
	growth := a.share.Sub(a.reserved())
	return growth.Rate.Tokens <= max(div.pool.Rate.Tokens, 0) && growth.Burst <= max(div.pool.Burst, 0)
}

// hasLost reports whether a region has lost its lease and can be assigned it again.
func (div *division) hasLost(a *allocation) bool {
	return a.assignable() && a.leased() && a.demand != nil && div.lostLease(a.demand, a.holding)
}

// confirmAnswered plans a confirmation for each acknowledged assignment. It first calls observe with the region's
// position before the confirmation.
func (div *division) confirmAnswered(observe func(*demand, quota.Micros, *position, quota.Applied)) {
	for _, a := range div.allocations {
		f := a.region.flights[div.entry.key]
		if !a.inFlight() || f.applied == nil {
			continue
		}
		if a.demand != nil {
			observe(a.demand, div.now, &a.position, *f.applied)
		}
		if f.applied.NextFree > 0 {
			div.entry.pushElsewhere(div.now, div.regions)
		}
		div.confirm(a, *f.applied)
	}
}

// confirm plans the confirmation of one assignment.
func (div *division) confirm(a *allocation, answer quota.Applied) {
	op := ledger.Confirm{
		Region: a.region.name, Session: a.region.session, Key: div.entry.key, Epoch: a.holding.Epoch, Surrendered: answer.Surrendered, InUse: answer.InUse,
	}
	div.account.Confirm(op, a.incarnation)
	div.record(a, op)
}

// assign plans a lease of p, capped at what the region holds plus what the pool can add. Any added burst is filled with
// tokens from the pool, up to maxCredit.
func (div *division) assign(a *allocation, p part, maxCredit func(a *allocation, growth quota.Tokens) quota.Tokens) {
	reserved := a.reserved()
	op := ledger.Assign{Lease: quota.Capacity{
		Rate: quota.Rate{
			Tokens: min(quota.Tokens(max(p[rate], 0)), reserved.Rate.Tokens+max(div.pool.Rate.Tokens, 0)),
			Per:    div.limit.Rate.Per,
		},
		Burst: min(quota.Whole(uint64(max(p[burst], 0))), reserved.Burst+max(div.pool.Burst, 0)),
	}}
	if growth := op.Lease.Burst - reserved.Burst; growth > 0 && !div.entry.noCredit {
		op.Credit = max(0, min(div.level, growth, maxCredit(a, growth)))
	}
	div.send(a, op)
}

func withoutCredit(*allocation, quota.Tokens) quota.Tokens { return 0 }

// release plans the release of a lease. If that wakes the standing share, it gets up to credit tokens from the pool.
func (div *division) release(a *allocation, credit quota.Tokens) {
	credit = max(0, min(div.level, credit, a.share.Burst-a.reserved().Burst))
	div.send(a, ledger.Assign{Lease: a.share, Release: true, Credit: credit})
}

// releaseAll releases all leases, except where the pool cannot yet cover the standing share that would wake.
func (div *division) releaseAll() {
	for _, a := range div.allocations {
		if a.assignable() && a.held && div.canWake(a) {
			div.release(a, div.level)
		}
	}
}

// repair assigns the same lease again to regions that have lost it.
func (div *division) repair() {
	for _, a := range div.allocations {
		if div.hasLost(a) {
			div.assign(a, a.cur(), withoutCredit)
		}
	}
}

// send plans an assignment for a region.
func (div *division) send(a *allocation, op ledger.Assign) {
	op.Region = a.region.name
	op.Session = a.region.session
	op.Key = div.entry.key
	op.Prev = a.holding.Epoch
	a.noteRoom(div.now, op.Lease)
	div.account.Assign(op)
	div.record(a, op)
}

// record appends op to the round, and refreshes the cached holding and pool from the draft.
func (div *division) record(a *allocation, op ledger.Op) {
	div.ops = append(div.ops, op)
	a.holding, a.held = div.account.Holding(a.region.name)
	div.readPool()
}

// readPool caches the pool's capacity and tokens from the draft.
func (div *division) readPool() {
	div.pool = div.account.Pool()
	withheld := withheldSlots(div.now, div.ledger.Clock(), div.ledger, &div.account.Account, div.tallies)
	div.level = div.account.Level() - withheld
}
