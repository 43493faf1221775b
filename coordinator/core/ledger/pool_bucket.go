package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// bucketPool is the pool of a token bucket. It is a token bucket itself, with the rate and burst that no region holds.
// If three regions each hold 30 of 100 a minute, the pool has a burst of 10, and refills by 10 a minute.
//
//	-(the bursts of the regions) <= level <= the burst that no region has, or 0 if there is none
//
// The level is negative while regions owe tokens, because a limit was lowered.
type bucketPool struct{}

func (p bucketPool) unseenPool() pool                                  { return p }
func (bucketPool) idSuffix(quota.Micros) string                        { return "" }
func (bucketPool) begin(a *Account)                                    { a.fill() }
func (bucketPool) sleeps() bool                                        { return true }
func (bucketPool) inShare(*Account, string) quota.Tokens               { return 0 }
func (bucketPool) check(*Account, *Region, Assign, quota.Tokens) error { return nil }
func (bucketPool) needsRoom(*Account, *Region) bool                    { return true }
func (bucketPool) delaysOffer(*Account, *Region) bool                  { return false }

func (p bucketPool) inherit(a, u *Account, now moment) {
	then := *u // its base as it is now, and not at the last edit
	p.refill(&then, now.clock)
	a.aftermath.base = then.aftermath.base
	if o := u.aftermath.overflow; !u.idle(now.clock) || o.Tokens > 0 {
		a.level, a.at, a.aftermath.overflow = u.level, u.at, o
		a.change(now, func() {})
	}
}

func (p bucketPool) level(a *Account, clock quota.Micros) quota.Tokens {
	then := *a
	p.refill(&then, clock)
	return then.level
}

func (p bucketPool) full(a *Account, clock quota.Micros) bool {
	return !a.aftermath.lasts(a.Capacity().Burst, clock-a.at, 0) && p.level(a, clock) >= a.room()
}

func (bucketPool) overdrawn(a *Account) bool {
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

// refill computes the pool's level at a ledger time.
func (bucketPool) refill(a *Account, clock quota.Micros) {
	p, elapsed := a.Pool(), clock-a.at
	p.Burst = max(p.Burst, 0)
	if limit := a.Capacity().Burst; a.aftermath.base > limit {
		all, _ := quota.Capacity{Rate: p.Rate, Burst: quota.MaxTokens}.Refill(a.level, elapsed)
		a.aftermath.repay(max(0, all-p.Burst), limit)
	}
	level, unspent := p.Refill(a.level, elapsed)
	a.level, a.at = level, clock-unspent
}

func (p bucketPool) advance(a *Account, now moment) {
	p.refill(a, now.clock)
	a.at = now.clock // time that has not become tokens yet is lost: at a higher rate it would give too many
	p.drainOverflow(a, now)
}

func (p bucketPool) settle(a *Account) {
	p.fillFromOverflow(a)
	a.level = min(a.level, a.room())
	a.boundDebt()
}

// confirm gives the pool the tokens that the region returns, but never more than the burst that it gives back (I3). If
// a lease shrinks from 50 to 20, that is at most 30.
func (bucketPool) confirm(a *Account, h *Holding, op Confirm, _ string) {
	gives := a.land(h, *h.Flight)
	a.level += min(op.Surrendered, max(gives, 0)) + min(gives, 0)
}

func (bucketPool) endSession(a *Account, h *Holding, _ string, _ bool) { a.release(h.Region) }

// adopt gives the pool the extra tokens of a raised limit at once, because nobody can have spent them. When the limit
// is lowered again, the pool gives them back, and regions may have to return some. aftermath has an example.
func (p bucketPool) adopt(a *Account, e splitChange) {
	a.change(e.now, func() {
		doubtOrphan(a, e)
		p.noteSpent(a, e)
		overflow := a.aftermath.overflow.Tokens
		a.level += overflow + a.aftermath.brings(e) // a lower limit takes the overflow first
		if a.unseen != "" {
			a.level += e.freed()
			a.forgiveBelow(0, e.next) // regions may have spent these tokens, and will not return them
		}
		a.setSplit(e.next)
		p.spill(a, e, overflow)
	})
}

// noteSpent raises the high-water mark (aftermath.base) by the tokens that are gone with the old split, so that a later
// edit neither adds nor removes them a second time.
func (bucketPool) noteSpent(a *Account, e splitChange) {
	if a.unseen == "" {
		a.aftermath.noteFill(e)
	}
	if a.unseen == "" && e.next.Sum.Burst < e.was.Sum.Burst {
		// Shares that shrink drop their tokens. So a lower limit must not take these from the pool, too.
		dropped := -a.aftermath.overflow.Tokens // the overflow stands for the empty part of the shares
		for _, s := range e.was.Shares {
			if a.holding(s.Region) == nil {
				dropped += max(0, s.Burst-e.next.share(s.Region).Burst)
			}
		}
		a.aftermath.lose(dropped, e.was.Limit.Burst)
	}
	if e.next.Excess < e.was.Excess {
		// Unavailable regions have used their share of a higher limit until now. A raise must not add these tokens again.
		a.aftermath.keep(e.was.Limit.Burst + e.was.Excess)
	}
}
