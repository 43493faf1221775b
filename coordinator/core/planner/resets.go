package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A reset gives a key a new name, and so a new bucket. When the reset ends, the old bucket counts again, and by
// then it is full. If the new one were not full, the key would get tokens for nothing. So a reset ends only when
// the new name was not used for as long as a bucket needs to fill up.

// resets has when keys that have a new name since a reset were last used.
type resets map[quota.Key]quota.Micros

// reportsLate is how long after a request its region may still report it.
const reportsLate = 30 * quota.Second

// note notes that a key was used. Only unused adds keys, because agents can invent them.
func (r resets) note(now quota.Micros, u quota.Usage) {
	if _, known := r[u.Key]; known && u.Admitted+u.Denied > 0 {
		r[u.Key] = now
	}
}

// unused is Term.Unused.
func (r resets) unused(now quota.Micros, l *ledger.Ledger, k quota.Key) bool {
	_, limit := l.Current().Rules().LimitOf(k)
	if limit == nil {
		delete(r, k)
		return true // nobody uses it
	}
	used, known := r[k]
	if !known || l.Account(k) != nil {
		r[k] = now
		return false
	}
	fill, _ := limit.TimeTo(0, limit.Burst)
	wait := max(fill, limit.Rate.Per)
	if limit.Enforcement == rules.EnforcementLocalFirst {
		wait = longestDebt(l, wait)
	}
	return now-used >= wait+wait/50+reportsLate
}

// longestDebt returns how long a local-first bucket needs at most to be full, if each region has admitted all it can.
// fill is how long an empty one needs.
func longestDebt(l *ledger.Ledger, fill quota.Micros) quota.Micros {
	const unheard = 3 * quota.Second // for so long, a region may not know what the others admit
	return quota.Micros(len(l.Regions())+1) * (fill + unheard)
}
