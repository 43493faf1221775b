package regional

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/waiting"
)

// decideWithin is decideFor, but holds the request until it is admitted and its turn has come, for at
// most the time most. If that is not long enough, it returns the denial as soon as this is known.
// Requests for the same descriptors wait in one queue. If too many wait, it decides at once, and a denial comes with waiting.ErrFull.
// Once the agent drains, a request that would have to wait for tokens gets waiting.ErrHandedBack.
func (a *Agent) decideWithin(ctx context.Context, req enforce.Request, most time.Duration) (enforce.Decision, error) {
	within, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	ask := func() (d enforce.Decision, err error) {
		req.MaxDelay = maxDelay(within)
		err = a.decideFor(ctx, req, &d)
		return d, err
	}
	var name []byte
	for i := range req.Descriptors {
		name = appendIdentity(name, req.Domain, req.Descriptors[i].Entries, req.Descriptors[i].Override)
	}
	leave, full := a.room.Enter(string(name))
	if full != nil {
		req.MaxDelay = time.Nanosecond // nobody would hold it back
		var d enforce.Decision
		if err := a.decideFor(ctx, req, &d); err != nil || !d.Over {
			return d, err
		}
		return d, full
	}
	defer leave()
	w := waiter{agent: a, name: string(name), cost: leastCost(req.Descriptors), ask: ask, stop: a.draining}
	d, err := w.admission(within)
	denied := new(DeniedError)
	switch {
	case errors.Is(err, ErrStopped):
		return enforce.Decision{}, waiting.ErrHandedBack
	case errors.As(err, &denied):
		d = denied.Decision
	case err != nil && (ctx.Err() != nil || within.Err() == nil):
		return enforce.Decision{}, err
	}
	if len(d.Statuses) == 0 { // it was behind others and never asked
		return ask()
	}
	d.Delay = a.holdBack(within, d.Delay)
	return d, ctx.Err()
}

// holdBack waits for the turn of an admitted request, and returns the delay that is left to the caller. That is all of
// it if ctx ends too soon, and the rest of it if the agent would stop before the turn.
func (a *Agent) holdBack(ctx context.Context, delay time.Duration) time.Duration {
	if delay <= 0 {
		return 0
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < delay {
		return delay
	}
	turn := time.Now().Add(delay)
	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	case <-a.draining:
		if rest := time.Until(turn); rest < a.cfg.Drain/2 {
			_ = hold(ctx, rest) // what is left after an error is returned
		}
	}
	return max(0, time.Until(turn))
}

// leastCost is what a waiting request counts as. Any of its limits may be the one that it waits for, and a higher
// cost could make it give up although its turn would come in time.
func leastCost(descriptors []enforce.Descriptor) uint64 {
	least := uint64(math.MaxUint64)
	for _, d := range descriptors {
		cost := uint64(1)
		if d.Hits != nil {
			cost = *d.Hits
		}
		least = min(least, cost)
	}
	return least
}
