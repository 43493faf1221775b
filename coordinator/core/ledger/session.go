package ledger

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
)

// Session is a region's connection to the coordinators. All its leases end with it.
type Session struct {
	ID          quota.SessionID
	Incarnation string
	// Silent says that the leader has heard nothing from the region for long. It answers no renewal
	// until a log entry has cleared the mark. SilentSince is a time of Elapsed, which goes on when
	// leaders change.
	Silent      bool
	SilentSince quota.Micros
	// Epochs is the last epoch given to an assignment of this session.
	Epochs quota.Epoch
	// Lineage is as in quota.Incarnation.
	Lineage string
}

// Counters names the counters in the session's store. All incarnations that have kept them give the same name, so each
// can say how many slots of a sliding window an earlier one has left in use: see Return.From.
func (s *Session) Counters() string { return cmp.Or(s.Lineage, s.Incarnation) }

func (op OpenSession) apply(l *Ledger) error {
	r := l.Region(op.Region)
	switch {
	case r == nil:
		return ErrUnknownRegion
	case op.Incarnation == "", op.Lineage != "" && !keepsCounters(l.Version()):
		return ErrInvalid
	case r.Session != nil:
		return ErrSessionLive
	case r.Lingers:
		return ErrUnknownRegion
	case l.Overdrawn() > 0:
		// In a new session the region may use all its shares, and others still use a part of them.
		return ErrOverdrawn
	}
	l.sessions++
	r.Session = &Session{ID: l.sessions, Incarnation: op.Incarnation, Lineage: op.Lineage}
	if r.First == "" && !r.Late {
		r.First = op.Incarnation
	}
	return nil
}

// apply ends the region's session and all its leases. The ledger counts the region's standing shares
// again, also those that slept, because the region will use them. No tokens return to the pools: the
// region may have spent them (I5).
func (op EndSession) apply(l *Ledger) error {
	r, err := l.live(op.Region, op.Session)
	if err != nil {
		return err
	}
	incarnation, leaves := r.Session.Counters(), l.Leaves(r) && !l.awaitsBooking(r)
	r.Session = nil
	if keepsCounters(l.Version()) {
		l.accounts.makeRoomForReturns(r.Name, l.now())
	}
	l.accounts.endLeases(r.Name, incarnation, leaves, l.now())
	switch {
	case leaves:
		l.forget(r)
	case l.oldest() != l.limits:
		l.resplit(true) // no region decides by the older rules any more
	}
	return nil
}

// makeRoomForReturns precedes endLeases, so that the slots of a second ended session are not merged with others.
func (t *accountTable) makeRoomForReturns(region string, now moment) {
	for _, a := range t.byKey {
		if len(a.returns) > 1 && a.holding(region) != nil {
			t.change(a, now, a.makeRoomForReturn)
		}
	}
}

func (t *accountTable) endLeases(region, incarnation string, leaves bool, now moment) {
	for _, a := range t.byKey {
		if h := a.holding(region); h != nil {
			t.change(a, now, func() { a.split.algorithm.endSession(a, h, incarnation, leaves) })
		}
	}
}

func (op MarkSilent) apply(l *Ledger) error {
	r, err := l.live(op.Region, op.Session)
	if err != nil {
		return err
	}
	if r.Session.Silent == op.Silent {
		return nil
	}
	r.Session.Silent, r.Session.SilentSince = op.Silent, 0
	if op.Silent {
		r.Session.SilentSince = l.Elapsed()
	}
	return nil
}
