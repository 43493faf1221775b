package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Overflow is tokens of a token bucket for which the pool has no room. The pool gets them when regions give back
// the empty part of their buckets.
//
// If a limit of 100 is raised to 200, the pool gets 100 tokens. Then the standing shares grow from 90 to 180, without
// tokens, and the pool has room for 20 only. The other 90 are overflow.
//
// The regions refill their larger buckets meanwhile, and the ledger does not see that. So the overflow shrinks as fast as they can
// refill. While there is any, the pool is full and gains nothing. So all tokens together do not grow, and are never
// more than the limit.
//
// For this the ledger must know how much time has passed at most. It does not know that after a change of the leader, so an
// overflow ends with its term.
type Overflow struct {
	Tokens quota.Tokens
	At     quota.Micros // a time of Ledger.Elapsed
	Term   uint64
}

// moment is a time of the ledger.
type moment struct {
	clock, elapsed quota.Micros
	term           uint64
}

func (l *Ledger) now() moment { return moment{l.clock, l.Elapsed(), l.term} }

// Overflow returns how many tokens an account has now besides those in its pool.
func (l *Ledger) Overflow(a *Account) quota.Tokens { return a.overflowAt(l.now()) }

func (a *Account) overflowAt(now moment) quota.Tokens {
	if a.InFixedWindow() && a.unseen == "" { // nothing refills, so its level can simply be above the burst
		return max(0, a.level-max(a.Pool().Burst, 0))
	}
	o := a.overflow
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

// drain brings the overflow up to date.
func (a *Account) drain(now moment) {
	left := a.overflowAt(now)
	a.lose(a.overflow.Tokens - left)
	a.overflow = Overflow{left, now.elapsed, now.term}
}

// fillPool moves as much of the overflow into the pool as fits.
func (a *Account) fillPool() {
	moved := min(a.overflow.Tokens, max(0, max(a.Pool().Burst, 0)-a.level))
	a.level += moved
	if a.overflow.Tokens -= moved; a.overflow.Tokens == 0 {
		a.overflow = Overflow{}
	}
}

// lose notes that tokens of a raised limit are lost, or in the regions by now. A lower limit must not take them from the pool.
func (a *Account) lose(tokens quota.Tokens) {
	a.base = max(a.base, min(a.base+tokens, a.split.Limit.Burst))
}

// An overflow stands for the empty part of standing shares that have grown. The ledger does not know that part
// if the key was under another rule lately, or under none: its shares can be full, or it may have spent the tokens of a
// higher limit. Such an account has no overflow until its limit has had time to fill.

// doubt ends the overflow, and allows no other one for a while.
func (a *Account) doubt(clock quota.Micros) {
	before := a.whole()
	a.doubtUntil = clock + max(mayLast(a.fillTime()), a.keepFor)
	a.lose(a.overflow.Tokens)
	a.overflow = Overflow{}
	if a.remembers() {
		lost := max(0, min(before, a.Whole)-a.whole())
		a.Whole, a.level = a.Whole-lost, a.level-lost
	}
}

// noteOrphan doubts an account whose rule goes or comes back, because regions begin with full shares of a new rule.
func (a *Account) noteOrphan(next *split) {
	if a.split.Orphaned || next.Orphaned {
		a.doubt(a.at)
	}
}

// checkKeys doubts the account of a limit's unseen keys if other keys may have joined them. next is its new split.
func (l *Ledger) checkKeys(u *Account, next *split) {
	newest := l.current()
	gains := func(c *Config) bool {
		return c.documents != newest.documents && next.counts[len(next.counts)-1].rule.GainsKeysSince(c.Rules())
	}
	if !next.Orphaned && slices.ContainsFunc(l.configs, gains) {
		l.uncount(u)
		u.doubt(l.clock)
		l.count(u)
	}
}
