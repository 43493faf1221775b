// Package pause keeps an agent from charging the checks that their callers have given up while it stood still, as under
// a VM migration, swapping or SIGSTOP.
//
// Meanwhile a gateway has timed out, and asked another agent. When this one resumes, each of those requests is in a
// socket's buffer, and looks new. Its cancellation is there too, as the end of an HTTP/1 connection or the reset of a
// stream, but further back, so the decision can overtake it. For a moment after a pause, a check therefore waits until
// the servers have read that far. The decider charges no check whose context is cancelled.
package pause

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// beatEvery is how often the detector shows that the process runs. A beat that is late by minDelay shows a pause.
	beatEvery = 100 * time.Millisecond
	minDelay  = 150 * time.Millisecond
	// After idleAfter without a check, the detector beats rarely, so that an idle agent can sleep.
	idleAfter     = 10 * time.Second
	idleBeatEvery = time.Second
	// The backlog grows with the pause, and so does the wait for a cancellation: by 250 ms for a pause of 2 s.
	partsOfPause = 8
	maxWait      = 250 * time.Millisecond
	// A caller with a short timeout has cancelled soon after their request. So a check also waits for at most a part
	// of its timeout, which leaves a live caller the rest.
	partsOfTimeout = 4
	// waitsPerBacklog is for how many such waits the servers may still read requests from the pause.
	waitsPerBacklog = 4
)

// Detector notices pauses of the process. It is safe for concurrent use.
type Detector struct {
	now func() time.Duration
	// lastBeat is nil while Run does not run.
	lastBeat atomic.Pointer[beat]
	// checked says that a check has come since the last beat.
	checked atomic.Bool
}

// beat says when the process should next show that it runs, and has the last pause.
type beat struct {
	due time.Duration
	// Checks that begin before backlogUntil wait for their cancellation, for so long.
	backlogUntil, wait time.Duration
}

// seenAt adds the pause that a later moment shows, if any.
func (b beat) seenAt(now time.Duration) beat {
	if delay := now - b.due; delay >= minDelay {
		wait := min((beatEvery+delay)/partsOfPause, maxWait)
		b.wait = max(wait, b.waitAt(now))
		b.backlogUntil = max(b.backlogUntil, now+waitsPerBacklog*wait)
	}
	return b
}

func (b beat) waitAt(now time.Duration) time.Duration {
	if now >= b.backlogUntil {
		return 0
	}
	return b.wait
}

// NewDetector returns a detector on a monotonic clock.
func NewDetector(now func() time.Duration) *Detector { return &Detector{now: now} }

// Run beats until ctx ends.
func (d *Detector) Run(ctx context.Context) {
	defer d.lastBeat.Store(nil)
	began := d.now()
	last := beat{due: began}
	var busyUntil time.Duration
	for {
		now := d.now()
		if d.checked.Swap(false) {
			busyUntil = now + idleAfter
		}
		every := idleBeatEvery
		if now < busyUntil {
			every = beatEvery
		}
		// Beats keep their phase, and so share a wake-up with the agent's other timers.
		sleep := every - (now-began)%every
		last = last.seenAt(now)
		last.due = now + sleep
		d.lastBeat.Store(new(last))
		select {
		case <-ctx.Done():
			return
		case <-time.After(sleep):
		}
	}
}

// AwaitCancellation returns at once, unless the process has just resumed. Then it waits a moment for ctx to end.
func (d *Detector) AwaitCancellation(ctx context.Context) {
	last := d.lastBeat.Load()
	if last == nil {
		return
	}
	if !d.checked.Load() {
		d.checked.Store(true)
	}
	now := d.now()
	wait := last.seenAt(now).waitAt(now) // after a pause, a request can come before the next beat
	if wait == 0 {
		return
	}
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)/partsOfTimeout)
	}
	select {
	case <-ctx.Done():
	case <-time.After(wait):
	}
}
