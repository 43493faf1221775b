package telemetry

import (
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/internal/hitters"
)

// hittersWait is how long counts wait for a sync before they ask for one. Local-first use causes one after a second.
const hittersWait = activityEvery + 100*time.Millisecond

// heavyHitters finds the keys that this agent admits and denies most. It is safe for concurrent use.
type heavyHitters struct {
	sketch *hitters.Sketch
	start  time.Time // decisions count time from here
	// pending says that there are counts to report. Then due asks for a sync: without demand they are seconds apart.
	pending atomic.Bool
	due     *time.Timer
}

func newHeavyHitters(start time.Time, askForSync func()) *heavyHitters {
	h := &heavyHitters{sketch: hitters.New(), start: start, due: time.AfterFunc(time.Hour, askForSync)}
	h.due.Stop()
	return h
}

// add counts what a request has taken of a key, or was denied.
func (h *heavyHitters) add(now time.Duration, u quota.Usage) {
	h.sketch.Add(now, &u)
	if !h.pending.Load() {
		h.pending.Store(true)
		h.due.Reset(hittersWait)
	}
}

// postpone is for a sync that comes too early to carry the counts. It asks for another one after a time. h may be nil.
func (h *heavyHitters) postpone(by time.Duration) {
	if h != nil && h.pending.Load() {
		h.due.Reset(by)
	}
}

// take returns the counts since its last call. They are lost with their message. h may be nil.
func (h *heavyHitters) take(now time.Time) []quota.Usage {
	if h == nil {
		return nil
	}
	h.due.Stop()
	h.pending.Store(false)
	return h.sketch.Report(now.Sub(h.start))
}
