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
	// beatEvery is how often the detector shows that the process runs. A gap of minPause between two beats is a pause.
	beatEvery = 100 * time.Millisecond
	minPause  = 250 * time.Millisecond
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
}

// beat is a moment at which the process ran, with the last pause before it.
type beat struct {
	at time.Duration
	// Checks that begin before backlogUntil wait for their cancellation, for so long.
	backlogUntil, wait time.Duration
}

// next returns the beat of a later moment.
func (b beat) next(now time.Duration) beat {
	if gap := now - b.at; gap >= minPause {
		wait := min(gap/partsOfPause, maxWait)
		b.wait = max(wait, b.waitAt(now))
		b.backlogUntil = max(b.backlogUntil, now+waitsPerBacklog*wait)
	}
	b.at = now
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
	tick := time.NewTicker(beatEvery)
	defer tick.Stop()
	last := beat{at: d.now()}
	for {
		d.lastBeat.Store(new(last))
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			last = last.next(d.now())
		}
	}
}

// AwaitCancellation returns at once, unless the process has just resumed. Then it waits a moment for ctx to end.
func (d *Detector) AwaitCancellation(ctx context.Context) {
	last := d.lastBeat.Load()
	if last == nil {
		return
	}
	now := d.now()
	wait := last.next(now).waitAt(now) // after a pause, a request can come before the next beat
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
