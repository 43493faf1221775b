package bucket

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
)

// MaxBehind is how far the store's clock may be behind the latest time that the region has seen.
// Time stands still until it has caught up. A leap second is not more than that.
const MaxBehind = quota.Second

// Behind reports whether the store's clock is behind by more than MaxBehind: it is wrong, or it was
// before. Then a new incarnation must begin. Otherwise the region would lose every session until
// the clock has caught up.
func (s *Store) Behind(now quota.Micros) bool { return s.high-now > MaxBehind }

// Incarnate begins a new incarnation. All leases and records of the old one are void, and its
// session is over. The adopted configuration stays, so that a region that is cut off can still
// serve.
func (s *Store) Incarnate(now quota.Micros, id string) {
	r := &s.region
	if r.Session > 0 {
		r.MinSession = max(r.MinSession, r.Session+1)
	}
	r.Incarnation, r.Session, r.Deadline, r.Trust = id, 0, 0, 0
	r.Wake, r.Woke, r.Began = now+s.wake, 0, 0
	s.since, s.first, s.owns = now, false, now+s.wake
	s.lineage = ""
	// Start from the present time. The high-water mark of a clock that ran ahead would keep the
	// buckets empty until that time.
	s.high = now
	s.config.Since = min(s.config.Since, now)
	s.prev.Since = min(s.prev.Since, now)
}

// Resume is Incarnate for data that is recent, as after a failover. The session is over, and its leases with it, so a
// change of a lease that the data lacks does no harm. But the records still count, and a key without one is as full as
// it was. Lent shares sleep until the next session, as after Drop.
//
// A store that has not got its standing shares since it last lost its counters has nothing to keep.
func (s *Store) Resume(now quota.Micros, id string) {
	owns, lineage := s.owns, s.counters()
	if s.first {
		owns = Always
	}
	s.Incarnate(now, id)
	if owns < now {
		s.owns = owns
		s.lineage = lineage
		s.region.Woke = s.region.Wake
	}
}

// counters names the records that count. It changes with each incarnation that does not keep them.
func (s *Store) counters() string { return cmp.Or(s.lineage, s.region.Incarnation) }

// State returns the region's state and advances its high-water mark.
func (s *Store) State(now quota.Micros) State {
	s.high = max(s.high, now)
	return State{
		Now: s.high, Region: s.region, Since: s.since, First: s.first,
		ConfigSince: s.config.Since, Prev: s.prev.Version, PrevSince: s.prev.Since,
		Owns: s.owns, Lineage: s.lineage,
	}
}

// Renew lets the region use the leases of session until deadline, but not after trust. A newer
// session replaces the current one and its times, and the region has all its shares again. For the
// same session the times can only grow. If its trust has passed, the session ends: shares of other
// regions may have woken unnoticed.
func (s *Store) Renew(now quota.Micros, incarnation string, session quota.SessionID, deadline, trust quota.Micros) error {
	r := &s.region
	if r.Incarnation != incarnation {
		return fmt.Errorf("renew session %d: %w", session, ErrIncarnation)
	}
	s.high = max(s.high, now)
	switch {
	case session == 0 || session < r.MinSession || session < r.Session:
		return fmt.Errorf("renew session %d: %w", session, ErrOldSession)
	case session != r.Session:
		s.owns = min(s.owns, s.high)
		r.Session, r.Deadline, r.Trust = session, 0, 0
		r.Woke, r.Began = min(r.Wake, s.high), s.high
	case s.high >= min(r.Trust, r.Wake):
		s.Drop(session)
		return fmt.Errorf("renew session %d: %w", session, ErrLapsed)
	}
	r.Trust = max(r.Trust, trust)
	r.Deadline = max(r.Deadline, min(deadline, r.Trust))
	r.Wake = s.high + s.wake
	return nil
}

// Drop ends session in this region for ever, even if it was never renewed here. An agent calls it
// when it does not trust the session's deadline.
func (s *Store) Drop(session quota.SessionID) {
	r := &s.region
	if session == 0 || session < r.Session {
		return
	}
	r.Session, r.Deadline, r.Trust, r.Woke = 0, 0, 0, r.Wake
	r.MinSession = max(r.MinSession, session+1)
}

// Adopt stores a newer configuration and keeps the one before it. Adopting the
// same version again changes nothing.
func (s *Store) Adopt(now quota.Micros, incarnation string, version uint64, blob []byte) error {
	if s.region.Incarnation != incarnation {
		return fmt.Errorf("adopt configuration %d: %w", version, ErrIncarnation)
	}
	s.high = max(s.high, now)
	switch {
	case version < s.config.Version:
		return fmt.Errorf("adopt configuration %d: %w", version, ErrOldConfig)
	case version == s.config.Version:
		return nil
	}
	s.prev = s.config
	s.config = Adopted{Version: version, Since: s.high, Blob: bytes.Clone(blob)}
	s.region.Config = version
	return nil
}

// Rewrite replaces the blobs of the adopted configuration and of the one before it. It changes nothing if the store has
// another incarnation or other versions by now.
func (s *Store) Rewrite(incarnation string, current, prev Adopted) {
	if s.region.Incarnation != incarnation || s.config.Version != current.Version || s.prev.Version != prev.Version {
		return
	}
	s.config.Blob = bytes.Clone(current.Blob)
	s.prev.Blob = bytes.Clone(prev.Blob)
}

// Config returns the adopted configuration and the one before it.
func (s *Store) Config() (current, prev Adopted) { return s.config, s.prev }

// MarkFirst records that the coordinator called this incarnation the region's
// first, so that missing buckets start full.
func (s *Store) MarkFirst(incarnation string) error {
	if s.region.Incarnation != incarnation {
		return fmt.Errorf("mark first incarnation: %w", ErrIncarnation)
	}
	s.first = true
	return nil
}
