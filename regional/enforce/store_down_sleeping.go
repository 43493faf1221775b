package enforce

import (
	"cmp"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// sessionLife is longer than a session lives without a renewal: see quota.Timing. An election can double that.
const sessionLife = 40 * time.Second

// sleepingShares is what an agent that does not reach its store knows of sleeping standing shares.
// Other regions may use them, so the agent must not.
//
// The coordinator knows which shares sleep. Until it has answered, any share may sleep. No share
// sleeps any more when the region's session is over and the other regions have given back what they
// used. The same is true when the region has heard nothing for Timing.WakeAfter: without its store,
// the region stores no answers. While the coordinator says that the session is open, other agents
// may still reach the store. If it says so for longer than a session lives by itself, they do reach it, and use all that the
// region has. Then this agent has no part of any share.
type sleepingShares struct {
	wake        time.Duration
	since       time.Duration // when the outage began
	alone       bool          // only this agent does not reach the store
	emptyFrom   time.Duration // when that was over, and all shares began again
	awakeFrom   time.Duration // when all shares are awake, on the monotonic clock
	known       quota.Asleep  // the coordinator's last answer
	complete    bool          // the coordinator has named all keys
	asked       bool          // Away was called in this outage
	newRules    bool          // the rules have changed since the last answer, so any share may sleep
	keys        map[quota.Key]bool
	sessionOpen bool // an answer since the last setTime said so
	allAwake    bool // all shares are awake at the next setTime
}

// fail begins an outage. noneAsleep says that no share slept right before.
func (s *sleepingShares) fail(since time.Duration, noneAsleep bool) {
	*s = sleepingShares{wake: s.wake, since: since, awakeFrom: since + s.wake}
	if noneAsleep {
		s.awakeFrom = 0
	}
}

// update stores an answer of the coordinator.
func (s *sleepingShares) update(answer quota.Asleep) {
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
		s.known, s.sessionOpen, s.allAwake = answer, false, len(answer.Keys) == 0
		return
	}
	s.known, s.complete = quota.Asleep{Session: answer.Session, Epoch: answer.Epoch}, !answer.More
	s.sessionOpen, s.allAwake = true, false
}

// setTime tells the time. Shares that have woken begin empty: other regions had what they gained
// before.
func (s *sleepingShares) setTime(now time.Duration) {
	switch {
	case s.allAwake:
		if s.awakeFrom = min(s.awakeFrom, now); s.alone {
			s.alone, s.emptyFrom = false, now
		}
	case s.sessionOpen:
		s.awakeFrom, s.alone = now+s.wake, now-s.since > sessionLife
	}
	s.sessionOpen, s.allAwake = false, false
}

// awakeAt returns when a share is awake, on the monotonic clock. This may be in the past.
func (s *sleepingShares) awakeAt(k quota.Key) time.Duration {
	if s.complete && !s.newRules && !s.keys[k] && !s.alone {
		return s.emptyFrom
	}
	return s.awakeFrom
}

// Away returns what is known of sleeping shares, and the newest known version of the configuration, so that
// the coordinator can be asked for the rest. ok is false while the store answers.
func (e *Enforcer) Away() (known quota.Asleep, config uint64, ok bool) {
	if !e.local.down.Load() {
		return quota.Asleep{}, 0, false
	}
	if s := cmp.Or(e.newerRules(), e.snap.Load()); s != nil {
		config = s.Version
	}
	e.local.mu.Lock()
	defer e.local.mu.Unlock()
	e.local.asleep.asked = true
	return e.local.asleep.known, config, true
}

// Alone reports whether other agents of the region reach the store, and this one does not. now is the monotonic clock.
func (e *Enforcer) Alone(now time.Duration) bool {
	if !e.local.down.Load() {
		return false
	}
	e.local.mu.Lock()
	defer e.local.mu.Unlock()
	return e.local.asleep.alone && now < e.local.asleep.awakeFrom
}

// SetAsleep tells the enforcer what the coordinator has answered to the last call of Away. It ignores the answer if that call
// was in an earlier outage: the answer leaves out the keys that were known then.
func (e *Enforcer) SetAsleep(s quota.Asleep) {
	e.local.mu.Lock()
	defer e.local.mu.Unlock()
	if e.local.down.Load() && e.local.asleep.asked {
		e.local.asleep.update(s)
	}
}

// Lost tells the enforcer that the store did not answer a call that began at asked, for as long as
// waited. It is for calls that are no decisions.
func (e *Enforcer) Lost(asked, waited time.Duration) {
	e.local.fail(asked, waited, e.noneAsleep(asked))
	e.local.mu.Lock()
	defer e.local.mu.Unlock()
	e.local.asleep.setTime(asked + waited)
}

// viewAge is how old a view may be that says that no share sleeps. The coordinator puts no share to
// sleep in a session that is younger than this.
const viewAge = 1500 * time.Millisecond

// noneAsleep reports whether the region had not heard from the coordinator for so long that no
// share slept.
func (e *Enforcer) noneAsleep(now time.Duration) bool {
	v := e.view.Load()
	return v.Region.Incarnation != "" && v.Region.Wake <= v.Now && now-v.At < viewAge
}
