package cache

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
)

// One cached denial is enough to deny a request, but its Retry-After depends on all its limits. So a denial also
// remembers the combinations of limits that the store has checked together with it, and budgets that denied beside it
// are cached too.

// Combination describes a denied request with several limits. The zero value has no limits.
type Combination struct {
	fingerprint uint64 // of the keys, their costs and their depletions
	// Denials is how many of the limits deny.
	Denials int
}

// Combine adds a limit to a combination.
func (c *Cache) Combine(to *Combination, a *bucket.Ask, denies bool) {
	const prime = 1099511628211 // of 64-bit FNV
	h := hash(a.Key)
	w := &c.watches[h%watchCells]
	to.fingerprint = (to.fingerprint ^ uint64(h)) * prime
	to.fingerprint = (to.fingerprint ^ uint64(a.Cost)) * prime
	to.fingerprint = (to.fingerprint ^ w.depletions.Load()) * prime
	if denies {
		to.Denials++
	} else {
		w.raise(a.Cost)
	}
}

// check is the store's answer to a combination.
type check struct {
	Combination
	at time.Duration
}

// MaxChecks is how many combinations the store checks for one denied key in denialLife. It keeps a denied client from
// flooding the store by varying their other keys.
const MaxChecks = 8

// recentChecks returns the checks that have not expired. d may be nil.
func (d *denial) recentChecks(now time.Duration) []check {
	if d == nil {
		return nil
	}
	checks := d.checks
	for len(checks) > 0 && (now-checks[0].at >= denialLife || len(checks) > MaxChecks) {
		checks = checks[1:]
	}
	return checks
}

// LastCheck returns how many limits denied when the store last checked the same keys and costs, or 0 if it has not
// done so recently.
func (q *Query) LastCheck(c Combination) (denials int) {
	for _, h := range q.Handles {
		for _, earlier := range slices.Backward(h.denial().recentChecks(q.At)) {
			if earlier.fingerprint == c.fingerprint {
				return earlier.Denials
			}
		}
	}
	return 0
}

// MayCheck reports whether all keys of the query are below MaxChecks.
func (q *Query) MayCheck() bool {
	return !slices.ContainsFunc(q.Handles, func(h Handle) bool { return len(h.denial().recentChecks(q.At)) == MaxChecks })
}

func (c Handle) denial() *denial {
	if c.entry == nil {
		return nil
	}
	return c.entry.denial.Load()
}

// KeepBudget caches the outcome of a budget that lacked need, in the store's answer to q.
func (c *Cache) KeepBudget(q *Query, k quota.Key, need quota.Tokens, o allowance.Outcome) {
	c.keep(k, &denial{at: q.At, cost: need, budget: &o}, q.invalidations)
}

// SpentBudget returns the cached outcome of a budget that lacks need, or nil.
func (c *Cache) SpentBudget(now time.Duration, k quota.Key, need quota.Tokens) *allowance.Outcome {
	s := &c.shards[hash(k)%shards]
	s.mu.Lock()
	defer s.mu.Unlock()
	d := Handle{entry: s.entries[k]}.denial()
	if !d.holds(now) || need < d.cost {
		return nil
	}
	return d.budget
}
