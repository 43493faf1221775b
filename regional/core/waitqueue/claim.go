package waitqueue

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const (
	// grace is how long a claim outlives the moment at which its holder means to ask.
	grace = time.Second
	// shortestYield and longestYield bound the pause between two looks at the claim of another.
	shortestYield, longestYield = 2 * time.Millisecond, 250 * time.Millisecond
	// lookEvery is the least time between two looks of an agent in the background.
	lookEvery = 250 * time.Millisecond
)

// yield returns when no older wait at another agent claims the tokens.
func (w *Wait) yield(t *ticket) error {
	for {
		var left time.Duration
		switch {
		case w.holdsClaim:
			left = w.claim(w.askTakes)
		case t.hasRival(w.Caller.Now()):
			left = w.claim(0)
		}
		if left == 0 {
			return nil
		}
		due := left - grace // when the holder asks
		if due < 0 {
			due = -due / 2 // the later it is, the less often to look
		}
		if err := w.Caller.Sleep(min(due+shortestYield, longestYield)); err != nil {
			return err
		}
	}
}

// claimAfter claims the tokens that come during the pause after a denial.
func (w *Wait) claimAfter(d enforce.Decision, pause time.Duration) {
	switch {
	case d.Degraded: // the store is away, and the claim expires
		w.holdsClaim = false
	case slices.ContainsFunc(d.Statuses, awaitsNextWindow):
		w.release()
	default:
		w.askTakes = longestAsk(d)
		w.claim(pause + grace)
	}
}

// longestAsk returns how long the attempt after a denial may take. It can wait for a lease, and the claim must last
// meanwhile.
func longestAsk(d enforce.Decision) time.Duration {
	longest := grace
	for _, s := range d.Statuses {
		if s.Limit != nil {
			longest = max(longest, s.Limit.ColdStartWait+grace/2)
		}
	}
	return longest
}

// awaitsNextWindow reports whether no tokens come for a while, so that others may as well have what is left.
func awaitsNextWindow(s enforce.Status) bool {
	return s.Denies() && s.Limit != nil && s.Limit.Algorithm == rules.FixedWindow && s.Retry > grace
}

// release ends the claim, if there is one.
func (w *Wait) release() {
	if w.holdsClaim {
		w.claim(0)
	}
}

// claim is Caller.Claim. If the store fails, nobody is ahead.
func (w *Wait) claim(life time.Duration) time.Duration {
	left, err := w.Caller.Claim(w.Caller.Now()-w.began, life)
	w.holdsClaim = err == nil && left == 0 && life > 0
	if err != nil {
		return 0
	}
	if left > 0 {
		w.Queues.noteRival(w.Name, w.Caller.Now())
	}
	return left
}

// lookLater lets an agent learn of claims although none of its waits is denied: they may stay just below the limit, or
// get their tokens while they wait for a lease. The request does not wait for the look.
func (w *Wait) lookLater(d enforce.Decision) {
	if len(d.Statuses) == 0 || d.Degraded {
		return
	}
	now := w.Caller.Now()
	due := w.Queues.lookAt.Load()
	if int64(now) < due || !w.Queues.lookAt.CompareAndSwap(due, int64(now+lookEvery)) {
		return
	}
	look := Wait{Queues: w.Queues, Name: w.Name, Caller: w.Caller, began: now}
	w.Caller.Go(func() { look.claim(0) })
}
