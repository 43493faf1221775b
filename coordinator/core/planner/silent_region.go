package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A region that is not heard loses its session in two steps. First the log gets a mark that the
// region is silent, so that a new leader does not count its silence from the beginning. When the
// last renewal has run out, the session ends, and its leases return to the pool.

// mark says what the leader knows of the mark that a region is silent.
type mark uint8

const (
	markKnown   mark = iota // the ledger says whether there is one
	markOpen                // one was proposed, and Done has no outcome yet
	markUnknown             // its outcome is unknown, so the log may have it
)

// endSilent appends the step that is due now, and returns when the next one is.
func (r *region) endSilent(ops []ledger.Op, now quota.Micros, s *ledger.Session, timing quota.Timing) ([]ledger.Op, quota.Micros) {
	switch {
	case r.endPending:
		return ops, never
	case now >= r.until:
		r.endPending, r.ending = true, r.session
		return append(ops, ledger.EndSession{Region: r.name, Session: r.session}), never
	case r.mark == markOpen || s.Silent && r.mark == markKnown:
		return ops, r.until
	}
	at := r.heard + 2*quota.MicrosOf(timing.Tick)
	if len(r.agents) > 0 { // idle agents send nothing between renewals
		at = max(at, r.heard+renewalAge(timing))
	}
	// If the outcome of a mark is unknown, propose it again until one is known.
	if now < at && r.mark == markKnown {
		return ops, min(r.until, at)
	}
	r.mark = markOpen
	return append(ops, ledger.MarkSilent{Region: r.name, Session: r.session, Silent: true}), r.until
}
