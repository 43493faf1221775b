package decider

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// noteDecided reports to Config.Decided what each rate limit of a finished request has admitted or denied. The agent
// uses that to find its heavy hitters, the busiest and most denied keys. If a rule denied the request without a store
// call (early), only the limit responsible is reported, even if it is a budget.
func (t *task) noteDecided() {
	if t.e.cfg.Decided == nil {
		return
	}
	for i := range t.items {
		it := &t.items[i]
		switch c := it.count; {
		case c.early != "":
			if c.earlyBy == it.planned.limit {
				t.e.cfg.Decided(t.now, quota.Usage{Key: it.ask.Key, Denied: it.deniedHits()})
			}
		case it.budget: // the leader learns of budgets from bookings, and through Config.Denied
		case c.charged || it.over():
			t.e.cfg.Decided(t.now, it.usage())
		}
	}
}

// noteRepeat is noteDecided for the shortcut in repeat.go. To keep that fast, it reports only limits that have no
// leases (Whole). A leased key that is busy enough for the shortcut already stands out in the demand reports.
func (e *Enforcer) noteRepeat(now time.Duration, it *item) {
	if it.limit.Whole && e.cfg.Decided != nil {
		e.cfg.Decided(now, it.usage())
	}
}

// usage returns the report for one limit that was charged, or that denied.
func (it *item) usage() quota.Usage {
	u := quota.Usage{Key: it.ask.Key, Level: it.v.Level, Burst: it.v.Capacity.Burst}
	if it.over() {
		u.Denied = it.deniedHits()
	} else {
		u.Admitted = max(0, it.ask.Cost)
	}
	return u
}

// deniedHits returns what a denial counts as. A denied cost of 0 counts as one hit.
func (it *item) deniedHits() quota.Tokens { return max(it.ask.Cost, it.limit.Cost(quota.Token)) }
