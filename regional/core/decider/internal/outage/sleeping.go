package outage

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// SessionLife is longer than a session lives without a renewal: see quota.Timing. An election can double that.
const SessionLife = 40 * time.Second

// sleepingShares tracks, during a store outage, which of the region's standing shares are asleep (lent to other
// regions). The in-memory fallback must not spend those, or their tokens would be used twice. The store normally has
// this information, so the agent asks the coordinator, and assumes until its answer that any share may be lent.
//
// All shares are awake again once the region's session has ended and the other regions have returned them, or after
// Timing.WakeAfter without word of an open session.
//
// Renewing a session needs the store. So if the session is still open SessionLife into the outage, other agents do
// reach the store, and spend the region's whole share there. This agent is then isolated, and has no part of any share.
type sleepingShares struct {
	isolated  bool          // only this agent does not reach the store
	fenced    bool          // the session was with another store for SessionLife before the outage
	emptyFrom time.Duration // when the isolation ended, and all buckets restarted empty
	awakeFrom time.Duration // when all shares are awake, on the monotonic clock
	known     quota.Asleep  // the coordinator's last answer
	complete  bool          // the coordinator has named all keys
	asked     bool          // Asleep was called in this outage
	newRules  bool          // the rules have changed since the last answer, so any share may sleep
	keys      map[quota.Key]bool
	update    update
	earlier   lentList // the last answer of an earlier outage
}

// lentList names shares that are lent until a time.
type lentList struct {
	keys  map[quota.Key]bool
	until time.Duration
}

// isAnswered reports whether the coordinator has answered in this outage.
func (s *sleepingShares) isAnswered() bool { return s.keys != nil }

// lastList returns the newest answer of any outage.
func (s *sleepingShares) lastList() lentList {
	if s.isAnswered() {
		return lentList{keys: s.keys, until: s.awakeFrom}
	}
	return s.earlier
}

// update is the session state in the coordinator's last answer, until StillDown applies it. The two steps are separate
// because SetAsleep is not given the time.
type update uint8

const (
	noUpdate    update = iota
	sessionOpen        // the region's session is open
	allAwake           // it has ended, and the other regions have returned the shares
)

// SetAsleep records the coordinator's list of lent shares. The list is incremental to what Asleep returned, so it is
// ignored unless Asleep was called in this outage. agents is how many the region has.
func (o *Outage) SetAsleep(answer quota.Asleep, agents int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := &o.asleep
	if !o.Down() || !s.asked {
		return
	}
	o.updateMembership(answer)
	o.idle.update(int64(answer.Agents) >= agents)
	if s.keys == nil || answer.Session != 0 && answer.Session != s.known.Session {
		s.keys = make(map[quota.Key]bool, len(answer.Keys))
	}
	// Without a session the answer has all overdrawn keys, also those whose share has never slept here.
	if answer.Session != 0 || s.newRules {
		for _, k := range answer.Keys {
			s.keys[k] = true
		}
	}
	s.newRules = false
	if answer.Session == 0 {
		if s.known, s.update = answer, noUpdate; len(answer.Keys) == 0 {
			s.update = allAwake
		}
		return
	}
	s.known, s.complete = quota.Asleep{Session: answer.Session, Epoch: answer.Epoch}, !answer.More
	s.update = sessionOpen
}

// StillDown records that the store is still unavailable at now, and applies the coordinator's last answer as of then. A
// share that wakes starts empty, because its earlier refill went to other regions.
func (o *Outage) StillDown(now time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.membership.stillDown(now)
	o.idle.failedAt = now
	s := &o.asleep
	switch s.update {
	case noUpdate:
	case allAwake:
		if s.awakeFrom = min(s.awakeFrom, now); s.isolated {
			s.isolated, s.emptyFrom = false, now
		}
	case sessionOpen:
		s.awakeFrom = now + o.wake
		s.isolated = s.fenced || now-o.Since() > SessionLife
	}
	s.update = noUpdate
}

// awakeAt returns when a share is awake, on the monotonic clock. This may be in the past.
func (s *sleepingShares) awakeAt(k quota.Key) time.Duration {
	if s.complete && !s.newRules && !s.keys[k] && !s.isolated {
		return s.emptyFrom
	}
	return s.awakeFrom
}

// isLent reports whether the coordinator has said that others use a share now.
func (s *sleepingShares) isLent(k quota.Key, now time.Duration) bool {
	return (s.keys[k] || s.isolated) && now < s.awakeFrom
}

// Asleep returns what is known of sleeping shares, so that the coordinator can be asked for the rest.
func (o *Outage) Asleep() quota.Asleep {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.asleep.asked = true
	known := o.asleep.known
	known.Newcomer = o.membership.needsGrant()
	return known
}

// Fenced records that the present outage is one of a second store, whose agent need not wait to be isolated.
func (o *Outage) Fenced() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.asleep.fenced = true
}

// Isolated reports whether other agents of the region reach the store, and this one does not.
func (o *Outage) Isolated(now time.Duration) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.Down() && o.asleep.isolated && now < o.asleep.awakeFrom
}
