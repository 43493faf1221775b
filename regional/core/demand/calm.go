package demand

import (
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota"
)

// Most keys use a little of their standing share, and the leader does nothing about them. If their callers could make
// a remote charge, their reports are calm: they wait for the next renewal of the session. All other changes are
// pressing, and cause a sync of their own.

// calmPart is the part of a large share, one in so many, whose use is calm.
const calmPart = 16

// isCalm reports whether an observation, which the entry has counted, can wait.
func (e *entry) isCalm(o *Observation) bool {
	if !o.Patient || o.ChargedRemotely || !o.Admitted || o.Blind || o.Epoch != 0 || o.Level < 0 {
		return false
	}
	return max(o.Burst-o.Level, e.usage.Admitted) <= max(fewTokens, o.Burst/calmPart)
}

// pressure says whether a tracker's changes are worth a sync.
type pressure struct {
	isPressing atomic.Bool
	// maxCalm is the number of calm keys that is pressing too, so that reports stay small.
	maxCalm int64
	wake    chan<- struct{}
}

// press makes the changes pressing, and wakes the sync loop if they were not.
func (p *pressure) press() {
	if !p.isPressing.Load() && !p.isPressing.Swap(true) {
		p.signal()
	}
}

func (p *pressure) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// Pressing reports whether some change should be reported before the next renewal of the session.
func (t *Tracker) Pressing() bool { return t.pressure.isPressing.Load() && t.Changed() > 0 }

// fewTokens is how much use of a new key says nothing of its next requests.
const fewTokens = 3 * quota.Token

// isHasty reports whether a report has a request that could not have made a remote charge.
func isHasty(u quota.Usage) bool {
	return !u.Patient && (u.Admitted > 0 || u.Denied > 0 || u.Largest > 0)
}
