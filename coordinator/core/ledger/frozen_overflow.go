package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// This file is frozen: it is kept for older clusters and to replay old logs. Overflow softens the edits of long limits,
// which are budgets from quota.BudgetVersion on. It still runs for every token bucket, because it counts in the state hash.

// Overflow holds the tokens of a raised limit that do not fit into the pool of a token bucket. Say 100 is raised to
// 200, and the standing shares grow from 90 to 180. They grow without tokens, and the pool holds only 20, so 90 of the
// 100 new tokens overflow. The pool gets them when regions give back the empty part of their buckets.
//
// The regions refill their larger buckets meanwhile, which the ledger does not see. So the overflow shrinks as fast as
// they can refill. While there is any, the pool is full and gains nothing. So the sum of all tokens does not grow, and
// never exceeds the limit.
//
// That needs an upper bound of the time that has passed. The ledger has none across a change of the leader, so an
// overflow ends with its Raft term.
type Overflow struct {
	Tokens quota.Tokens
	At     quota.Micros // a time of Ledger.Elapsed
	Term   uint64
}

func (bucketPool) overflow(a *Account, now moment) quota.Tokens {
	o := a.aftermath.overflow
	if o.Tokens == 0 || o.Term != now.term {
		return 0
	}
	regions := quota.Capacity{Rate: a.split.Sum.Rate, Burst: o.Tokens}
	for i := range a.held { // a share that sleeps may have woken
		share := a.Share(a.held[i].Region)
		regions.Rate.Tokens += a.held[i].Reserve(share, false).Rate.Tokens - share.Rate.Tokens
	}
	refilled, unspent := regions.Refill(0, mayLast(now.elapsed-o.At))
	if unspent > 0 {
		refilled++ // round up
	}
	return o.Tokens - refilled
}

// drainOverflow brings the overflow up to date.
func (p bucketPool) drainOverflow(a *Account, now moment) {
	m, left := &a.aftermath, p.overflow(a, now)
	m.lose(m.overflow.Tokens-left, a.Capacity().Burst)
	m.overflow = Overflow{left, now.elapsed, now.term}
}

// fillFromOverflow moves as much of the overflow into the pool as fits.
func (bucketPool) fillFromOverflow(a *Account) {
	o := &a.aftermath.overflow
	moved := min(o.Tokens, max(0, a.room()-a.level))
	a.level += moved
	if o.Tokens -= moved; o.Tokens == 0 {
		*o = Overflow{}
	}
}

// spill decides whether the tokens that do not fit into the pool after a new split become overflow, or are discarded.
// had is the old overflow, which adopt has added to the level.
//
// They are kept if they make up for shares that regions have adopted, because those grow without tokens. They are
// discarded if the shares start full, or if the account is in doubt. They are also discarded if a region may have a
// higher limit, because it could refill faster than the overflow shrinks.
func (bucketPool) spill(a *Account, e splitChange, had quota.Tokens) {
	grew, limit := e.next.Sum.Burst > e.was.Sum.Burst, e.next.Limit.Capacity
	lowered := !limit.Covers(e.was.Limit.In(limit.Rate.Per)) || !e.next.counts.lowered(limit).IsZero()
	beyond := max(0, a.level-a.room())
	if !grew {
		beyond = min(beyond, had)
	}
	if lowered || grew && !e.used || e.now.clock < a.aftermath.doubtUntil {
		a.aftermath.lose(beyond, limit.Burst)
		beyond = 0
	}
	a.aftermath.overflow.Tokens = beyond
}

// doubt discards the overflow, and allows no new one for a while.
//
// An overflow stands for the empty part of standing shares that have grown. The ledger does not know that part
// if the key was under another rule lately, or under none: its shares can be full, or it may have spent the tokens of a
// higher limit. Such an account has no overflow until its limit has had time to fill.
func doubt(a *Account, clock quota.Micros) {
	m := &a.aftermath
	m.lose(m.overflow.Tokens, a.Capacity().Burst)
	m.overflow, m.doubtUntil = Overflow{}, clock+max(mayLast(fillTime(a.Limit())), a.keepFor)
}

// doubtOrphan doubts an account whose rule goes or comes back, because regions begin with full shares of a new rule.
func doubtOrphan(a *Account, e splitChange) {
	if e.was.Orphaned || e.next.Orphaned {
		doubt(a, e.now.clock)
	}
}

// doubtJoined calls doubt for the account of a limit's unseen keys, if an edit may have moved other keys to that limit.
func doubtJoined(u *Account, e splitChange) {
	newest := e.next.counts[len(e.next.counts)-1]
	gains := func(old counted) bool {
		return old.config.documents != newest.config.documents && newest.rule.GainsKeysSince(old.config.Rules())
	}
	if !e.next.Orphaned && slices.ContainsFunc(e.next.counts, gains) {
		doubt(u, e.now.clock)
	}
}
