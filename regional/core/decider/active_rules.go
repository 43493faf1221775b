package decider

import (
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
)

// An agent normally decides by the rules that its region has adopted in the store. This file handles two other cases.
// During a store outage, the coordinators may send newer rules that the region cannot adopt yet (SetAhead). And an
// agent that could not read valid rules from the store has "borrowed" ones (Borrow). The store knows neither kind, so
// only the in-memory fallback can enforce them.

// newerRules returns the rules that replace the adopted ones during a store outage, or nil if there are none.
func (e *Enforcer) newerRules() *lease.Adoption {
	if down, a := e.outage.Down(), e.outage.Ahead(); down && a != nil && a.Version > e.snap.Load().Version {
		return a
	}
	return nil
}

// rulesNow returns the rules of an adoption without the temporary limits that have ended by the agent's clock.
func (e *Enforcer) rulesNow(a *lease.Adoption) *rules.Set {
	if !a.Set.HasExpiries() {
		return a.Set
	}
	return a.Set.At(e.cfg.Wall())
}

// bypassesStore reports whether a request goes straight to the in-memory fallback, even if part of the store answers.
// With borrowed rules, all do. With newer rules, a request does if these have removed the region, or if the adopted
// rules count nothing of it: it would then make no store call, and so pass without meeting the newer rules.
func (e *Enforcer) bypassesStore(p *plan) bool {
	if e.snap.Load().borrowed {
		return true
	}
	newer := e.newerRules()
	return newer != nil && (newer.Unknown || len(p.claims) == 0)
}

// degrade records that the in-memory fallback decides the request, and matches it again if there are newer rules.
// The region can have adopted those while the request waited, and the in-memory buckets follow them.
func (t *task) degrade() {
	adopted := t.e.snap.Load()
	if newer := t.e.newerRules(); newer != nil {
		t.planBy(&snapshot{Adoption: newer})
	} else if adopted.Version > t.snap.Version {
		t.planBy(adopted)
	}
	t.degraded = true
}

// Disown is called when the adopted rules turn out to belong to another quorate cluster. The agent then treats them as
// borrowed: it enforces them in memory, until Borrow or Adopt brings others, even of a lower version. It is for
// quorate's own use.
func (e *Enforcer) Disown() {
	was := e.snap.Load()
	if was == nil {
		return
	}
	s := &snapshot{Adoption: was.Adoption}
	s.borrowed = true
	e.snap.CompareAndSwap(was, s)
}
