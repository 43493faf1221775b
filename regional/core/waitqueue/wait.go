package waitqueue

import (
	"errors"
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// The reasons why a wait ends with a denial. Nothing was taken.
var (
	ErrNever    = errors.New("the limit never admits this cost")
	ErrDeadline = errors.New("the wait would exceed the context's deadline")
)

// Forever is the deadline of a wait that has none.
const Forever = time.Duration(math.MaxInt64)

const (
	// shortestPause keeps a wait from spinning, whatever the decision says.
	shortestPause = time.Millisecond
	// longestPause is how long a wait trusts the decision's Retry. A larger lease, a new rule or a store that comes
	// back can make the wait shorter.
	longestPause = time.Second
	// lastMoment is how long before its deadline a wait gives up that may be admitted at any moment.
	lastMoment = 20 * time.Millisecond
)

// Caller is what one wait needs of its agent. Wake, and the work that Go gets, run beside the other methods.
type Caller interface {
	Now() time.Duration
	// Ask decides the request once.
	Ask() (enforce.Decision, error)
	// Claim returns the rest of the life of another agent's claim on the name, if its wait is at least as old as age.
	// Otherwise it returns 0, and the name is this agent's for life. A life of 0 ends this agent's claim. Claim also
	// works after the wait has ended.
	Claim(age, life time.Duration) (left time.Duration, err error)
	// Sleep returns after a pause, and Await after one call of Wake. Both return an error if the wait ends before: at
	// its deadline, when its caller leaves, or when the agent stops.
	Sleep(pause time.Duration) error
	Await() error
	// Wake must not block, or call this package. It may come before Await.
	Wake()
	// Go does work in the background.
	Go(work func())
}

// Wait is one request that waits for tokens.
type Wait struct {
	Queues *Queues
	// Name is the same for all requests with the same descriptors.
	Name string
	// Costs has the hits of each descriptor.
	Costs    []uint64
	Deadline time.Duration
	Caller   Caller

	began      time.Duration
	holdsClaim bool
	// askTakes is the life of its claim while it asks.
	askTakes time.Duration
	// wasHead says that it has left the head of its queue, and so came before all who are in that.
	wasHead bool
	// denialAhead is the last denial in its queue when it left.
	denialAhead enforce.Decision
}

// Run returns when the request is admitted. With an error, the decision is the last denial, or empty if the request has
// not asked. The error is ErrNever, ErrDeadline, or one of the Caller.
func (w *Wait) Run() (d enforce.Decision, err error) {
	w.began = w.Caller.Now()
	if !w.Queues.isContested(w.Name, w.began) {
		d, err = w.try()
		if err != nil || !d.Over {
			w.lookLater(d)
			return d, err
		}
	}
	for {
		d, err = w.queue(d)
		if err == nil && d.Over {
			d, err = w.standAside(d)
		}
		if err != nil || !d.Over {
			w.lookLater(d)
			return d, err
		}
	}
}

// standAside is for a head whose cost the region cannot hold now. Until it can, others need not wait. The request goes
// on asking, because the coordinators make room only for one that they hear of.
func (w *Wait) standAside(d enforce.Decision) (_ enforce.Decision, err error) {
	w.wasHead = true
	for err == nil && d.Over && denies(d, isTooLarge) {
		if err := w.Caller.Sleep(w.pauseAfter(d)); err != nil {
			return d, err
		}
		d, err = w.try()
	}
	return d, err
}

// queue waits for the head of the queue. There it asks until the request is admitted, or too large for the region's
// part of the limit. d is the denial of a moment ago, or empty.
func (w *Wait) queue(d enforce.Decision) (enforce.Decision, error) {
	enter := w.Queues.enter
	if w.wasHead {
		enter = w.Queues.comeBack
	}
	t, isHead := enter(w.Name, w.cost(), w.Deadline, w.Caller.Wake)
	defer func() {
		w.release()
		w.denialAhead = t.leave(w.Caller.Now())
	}()
	if !isHead {
		if err := w.Caller.Await(); err != nil {
			return d, err
		}
		if t.isSentAway() {
			return enforce.Decision{}, ErrDeadline
		}
	}
	return w.lead(t, d, isHead && d.Over)
}

// lead is the part of the head. hasAsked says that d is a denial of a moment ago.
func (w *Wait) lead(t *ticket, d enforce.Decision, hasAsked bool) (_ enforce.Decision, err error) {
	for ; ; hasAsked = false {
		if !hasAsked {
			if err := w.yield(t); err != nil {
				return d, err
			}
			d, err = w.try()
		}
		if err != nil || !d.Over || denies(d, isTooLarge) {
			return d, err
		}
		if err := w.rest(t, d); err != nil {
			return d, err
		}
	}
}

// rest returns when a head may ask again after the denial d. If its tokens are far off, it gives way to a wait that has
// come back. That one does not ask behind a head, and the coordinators would take its room away again.
func (w *Wait) rest(t *ticket, d enforce.Decision) error {
	now := w.Caller.Now()
	t.denied(d, now)
	if d.Retry > longestPause && t.hasElder() {
		w.release()
		if t.giveWay() {
			return w.Caller.Await()
		}
	}
	pause := w.pauseAfter(d)
	w.claimAfter(d, pause)
	return w.Caller.Sleep(now + pause - w.Caller.Now())
}

// try asks once. A denial is an error only if it ends the wait.
func (w *Wait) try() (enforce.Decision, error) {
	d, err := w.Caller.Ask()
	switch {
	case err != nil || !d.Over:
		return d, err
	case denies(d, isNever):
		return d, ErrNever
	case w.Deadline == Forever:
		return d, nil
	}
	needed := max(soonest(d, w.cost()), min(d.Retry, lastMoment))
	if denies(d, isDelayedTooLong) || w.Deadline-w.Caller.Now() < needed {
		return d, ErrDeadline
	}
	return d, nil
}

// pauseAfter returns the time until the attempt after the denial d. If its Retry is too late and may be wrong, that is
// half of the time that is left.
func (w *Wait) pauseAfter(d enforce.Decision) time.Duration {
	retry := d.Retry
	if left := w.Deadline - w.Caller.Now(); left < retry {
		retry = left / 2
	}
	return min(max(retry, shortestPause), longestPause)
}

// cost is what the request counts as in its queue. Any of its limits may be the one that it waits for, and a higher
// cost could make it give up although its turn would come in time.
func (w *Wait) cost() uint64 {
	if len(w.Costs) == 0 {
		return 0
	}
	return slices.Min(w.Costs)
}

// DenialAhead returns the last denial of those behind whom the request has waited in vain. It is empty if there is
// none. mayAsk says that the request can ask for itself instead, because it would not get their tokens.
func (w *Wait) DenialAhead() (d enforce.Decision, mayAsk bool) {
	d = clone(w.denialAhead)
	isFree := true
	for i, cost := range w.Costs {
		isFree = isFree && cost == 0
		if i < len(d.Statuses) && neverFits(&d.Statuses[i], cost) {
			return d, true
		}
	}
	return d, isFree
}

// neverFits reports whether a cost is too large for the limit that denies another.
func neverFits(s *enforce.Status, cost uint64) bool {
	l := s.Limit
	return s.Denies() && l != nil && l.Cost(quota.Whole(min(cost, maxCost))) > l.Burst+l.MaxDebt
}

// denies reports whether one of the statuses that deny has a property.
func denies(d enforce.Decision, has func(*enforce.Status) bool) bool {
	for i := range d.Statuses {
		if s := &d.Statuses[i]; s.Denies() && has(s) {
			return true
		}
	}
	return false
}

func isNever(s *enforce.Status) bool { return s.Never }

func isTooLarge(s *enforce.Status) bool { return s.TooLarge }

func isDelayedTooLong(s *enforce.Status) bool { return s.Reason == enforce.DelayTooLong }

func clone(d enforce.Decision) enforce.Decision {
	d.Statuses = slices.Clone(d.Statuses)
	d.Limits = slices.Clone(d.Limits)
	return d
}
