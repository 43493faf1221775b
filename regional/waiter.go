package regional

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/waitqueue"
	"github.com/quorate/quorate/regional/internal/contract"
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
func (w *waiter) Go(look func()) { go look() }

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

const (
	// claimTimeout bounds a call for a claim.
	claimTimeout = 250 * time.Millisecond
	// maxClaimCalls is how many claims are sent at a time. Each takes a connection, which decisions need too.
	maxClaimCalls = 3
	// maxClaims bounds those that are sent or queued. A further one is left out, which only changes the order of waits.
	maxClaims = 64
)

var errManyClaims = errors.New("too many claims in progress")

// claims are an agent's dealings with other agents about the order of waits.
type claims struct {
	store         contract.Claims
	holder        string // this agent's name in a claim
	places, calls *semaphore.Weighted
}

func newClaims(store contract.Claims) *claims {
	return &claims{
		store:  store,
		holder: rand.Text(),
		places: semaphore.NewWeighted(maxClaims),
		calls:  semaphore.NewWeighted(maxClaimCalls),
	}
}

// claim is waitqueue.Caller.Claim.
func (c *claims) claim(name string, age, life time.Duration) (time.Duration, error) {
	if !c.places.TryAcquire(1) {
		return 0, errManyClaims
	}
	defer c.places.Release(1)

	came := time.Now()
	queued, stop := context.WithTimeout(context.Background(), claimTimeout)
	defer stop()
	if c.calls.Acquire(queued, 1) != nil {
		return 0, errManyClaims
	}
	defer c.calls.Release(1)

	// The call has its whole timeout, because the store takes a missed one for a failure of its server.
	ctx, cancel := context.WithTimeout(context.Background(), claimTimeout)
	defer cancel()
	return c.store.Claim(ctx, rules.Digest(name), c.holder, age+time.Since(came), life)
}
