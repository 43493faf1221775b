package world

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/invoicecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The till checks a region against the limit and balance that it must know. It learns them in two ways:
//
//   - The books check an allowance when they book a batch with its key, and the region's store applies the answer.
//     From cluster version 12, any batch of its line will do.
//   - The region has been healthy for tolerance.HearWithin, so the leader must have pushed them.

// knowledge tracks how much of a customer's history a region has learned. It is immutable, so copies are snapshots.
type knowledge struct {
	answered checks
	told     invoicecheck.Moment
	// next becomes told if the region stays healthy until deadline. That is 0 while it is not healthy.
	next     invoicecheck.Moment
	deadline quota.Micros
}

// checks has the moment at which a batch was booked, for each of its keys.
type checks map[quota.Key]invoicecheck.Moment

// of returns the moment that bounds the region's allowance for a key.
func (k knowledge) of(b *buyer, key quota.Key) invoicecheck.Moment {
	return max(k.answered[key], k.told, b.movedAt[key])
}

// after returns the knowledge at time now. present is the customer's current moment.
func (k knowledge) after(now quota.Micros, present invoicecheck.Moment, isHealthy bool) knowledge {
	switch {
	case !isHealthy:
		k.next = k.told
		k.deadline = 0
	case now >= k.deadline:
		k.told = k.next
		k.next = present
		k.deadline = now + tolerance.HearWithin
	}
	return k
}

// noteDeadlines is called after each entry that concerns the books.
func (c *company) noteDeadlines(b *buyer) {
	for _, r := range c.w.regions {
		b.checked[r] = b.checked[r].after(c.w.loop.Now(), b.Now(), !c.tariff.stranded && r.mustHearOfBudgets())
	}
}

// mustHearOfBudgets reports whether nothing keeps the leader from changing a region's allowances.
func (r *region) mustHearOfBudgets() bool {
	w := r.w
	if w.faults.Network != w.faults.Calm().Network || w.has(draw.WrongLeaders) {
		return false
	}
	needsPlanner := w.company.tariff.localFirst || !bookcheck.CapsEveryKey(w.truth.Version())
	if needsPlanner && (w.has(draw.RandomWishes) || w.has(draw.RandomCustomerWishes)) {
		return false
	}
	if r.down || r.loyal != nil || r.excuses.isCut || w.loop.Now() < r.excuses.troubledUntil {
		return false
	}
	return w.session(r) != nil && !r.decidesBefore(w.truth.Current().Version)
}

// noteChecks records a batch that the last entry booked.
func (c *company) noteChecks(name batchName, entries []budget.Entry) {
	all := checks{}
	for _, e := range entries {
		b := c.ownerOf(e.Key)
		if b == nil || c.strandedBy(b, e.Key) != nil {
			continue
		}
		if slices.Contains(b.counts, e.Key) || c.whyMovesAreUnreserved() == nil {
			all[e.Key] = b.Now()
		}
	}
	c.checks[name] = all
}

// heard records the answers that a region's store applies.
func (c *company) heard(r *region, answers []budget.Answer) {
	if c == nil {
		return
	}
	for _, a := range answers {
		name := batchName{r.name, a.Shard, a.To}
		for key, moment := range c.checks[name] {
			b := c.ownerOf(key)
			b.checked[r] = b.checked[r].withAnswer(key, moment)
		}
		delete(c.checks, name)
	}
}

func (k knowledge) withAnswer(key quota.Key, checked invoicecheck.Moment) knowledge {
	answered := checks{}
	maps.Copy(answered, k.answered)
	answered[key] = max(answered[key], checked)
	k.answered = answered
	return k
}
