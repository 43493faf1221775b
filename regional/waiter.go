package regional

import (
	"context"
	"time"

	"github.com/quorate/quorate/regional/waitqueue"
)

// waiter is the waitqueue.Caller of a goroutine.
type waiter struct {
	agent *Agent
	ctx   context.Context
	name  string
	ask   func() (Decision, error)
	// stop ends the wait with ErrStopped when it is closed.
	stop  <-chan struct{}
	woken chan struct{}
}

// newWait returns a wait that lasts until ctx ends, or stop is closed.
func (a *Agent) newWait(
	ctx context.Context, name string, costs []uint64, ask func() (Decision, error), stop <-chan struct{},
) *waitqueue.Wait {
	caller := &waiter{agent: a, ctx: ctx, name: name, ask: ask, stop: stop, woken: make(chan struct{}, 1)}
	w := &waitqueue.Wait{Queues: &a.queues, Name: name, Costs: costs, Deadline: waitqueue.Forever, Caller: caller}
	if deadline, ok := ctx.Deadline(); ok {
		now := caller.Now()
		w.Deadline = now + min(time.Until(deadline), waitqueue.Forever-now)
	}
	return w
}

func (w *waiter) Now() time.Duration { return time.Since(w.agent.start) }

func (w *waiter) Ask() (Decision, error) { return w.ask() }

func (w *waiter) Claim(age, life time.Duration) (time.Duration, error) {
	return w.agent.claims.claim(w.name, age, life)
}

func (w *waiter) Sleep(pause time.Duration) error {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	return until(w, timer.C)
}

func (w *waiter) Await() error { return until(w, w.woken) }

func (w *waiter) Wake() { w.woken <- struct{}{} }

// Go starts a goroutine that ends within twice claimTimeout.
func (w *waiter) Go(look func()) {
	if w.agent.claims.store != nil {
		go look()
	}
}

// until returns an error if the wait ends before an event.
func until[T any](w *waiter, event <-chan T) error {
	select {
	case <-event:
		return nil
	case <-w.ctx.Done():
		return w.ctx.Err()
	case <-w.stop:
		return ErrStopped
	}
}
