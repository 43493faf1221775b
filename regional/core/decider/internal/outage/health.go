package outage

import (
	"sync/atomic"
	"time"
)

// State is what an agent believes of its region's store.
//
//	           a call fails           a call is answered
//	Healthy ─────────────────► Down ─────────────────────► Recovering
//	   ▲                        ▲         a call fails         │
//	   │                        └──────────────────────────────┤
//	   └──────── recoveryTime after the last failure ──────────┘
type State uint8

const (
	// Healthy means that the store decides all requests, and that the region can spend all that it holds.
	Healthy State = iota
	// Down means that the last call has failed. Requests still try the store, and the in-memory buckets decide those that
	// it does not answer. What they admit is a debt.
	Down
	// Recovering means that the store answers again. It is charged with the debts, and after a long outage it first
	// catches up (catch_up.go). No lease may arrive yet, so remote charges go on without a session.
	//
	// While one node of a Redis Cluster is down, an agent alternates between Down and Recovering.
	Recovering
)

const (
	// recoveryTime is longer than the pause between two polls of a store that hangs in part.
	recoveryTime = 3 * time.Second
	// answerPrecision is how much answeredAt may lag, so that few requests write it.
	answerPrecision = 100 * time.Millisecond
)

// health is the state machine of State. Every request reads it, so it takes no lock. The zero value is Healthy.
type health struct {
	isDown atomic.Bool
	// since is when the present or the last outage began, and answeredAt about when the store has last answered.
	since, answeredAt atomic.Int64
	// Recovering lasts until both of these times have passed.
	recoverUntil, catchUpUntil atomic.Int64
}

// State returns the state of the store.
func (h *health) State(now time.Duration) State {
	switch {
	case h.Down():
		return Down
	case int64(now) < max(h.recoverUntil.Load(), h.catchUpUntil.Load()):
		return Recovering
	default:
		return Healthy
	}
}

// Down reports whether the state is Down. Time alone never changes that, so it needs no clock.
func (h *health) Down() bool { return h.isDown.Load() }

// Since returns when the present or the last outage began.
func (h *health) Since() time.Duration { return time.Duration(h.since.Load()) }

// becomeDown takes a failure. If that begins an outage, it calls prepare before any request sees the new state. Calls
// must not overlap.
func (h *health) becomeDown(at time.Duration, prepare func()) {
	h.recoverUntil.Store(int64(at + recoveryTime))
	if h.Down() {
		return
	}
	h.since.Store(int64(at))
	prepare()
	h.isDown.Store(true)
}

// becomeRecovering takes an answer, and reports whether that has ended an outage. In any other state than Down, it only
// notes the time.
func (h *health) becomeRecovering(now time.Duration) (hasEnded bool) {
	wasDown := h.Down()
	if wasDown && h.isLong(now) {
		h.catchUpUntil.Store(int64(now + catchUpTime))
	}
	if now-time.Duration(h.answeredAt.Load()) >= answerPrecision {
		h.answeredAt.Store(int64(now))
	}
	return wasDown && h.isDown.CompareAndSwap(true, false)
}
