package regional

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/waitqueue"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/waiting"
)

// decideWithin is decideFor, but holds the request until it is admitted and its turn has come, for at
// most the time most. If that is not long enough, it returns the denial as soon as this is known.
// Requests for the same descriptors wait in one queue. If too many wait, it decides at once, and a denial comes with waiting.ErrFull.
// Once the agent drains, a request that would have to wait for tokens gets waiting.ErrStopping.
func (a *Agent) decideWithin(ctx context.Context, req enforce.Request, most time.Duration) (enforce.Decision, error) {
	if err := a.authorize(ctx, &req); err != nil { // before it joins a queue, whose denials it would see
		return enforce.Decision{}, err
	}
	within, cancel := context.WithTimeout(ctx, longestHold(ctx, most))
	defer cancel()
	req.Waits = true
	hasAsked := false
	ask := func() (d enforce.Decision, err error) {
		if hasAsked {
			a.admission.enterAgain(within, &req)
		}
		hasAsked = true
		req.MaxDelay = maxDelay(within)
		err = a.decideFor(ctx, req, &d)
		return d, err
	}
	var name []byte
	for i := range req.Descriptors {
		name = appendIdentity(name, req.Domain, a.queuedAs(&req, i), req.Descriptors[i].Override)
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
	if err := ctx.Err(); err != nil {
		return enforce.Decision{}, err
	}
	w := a.newWait(within, string(name), costsOf(&req), ask, a.draining)
	d, err := w.Run()
	switch {
	case errors.Is(err, ErrStopped):
		return enforce.Decision{}, waiting.ErrStopping
	case err != nil && !isDenial(err) && (ctx.Err() != nil || within.Err() == nil):
		return enforce.Decision{}, err
	}
	if len(d.Statuses) == 0 {
		return a.turnAway(w, &req)
	}
	d.Delay = a.holdBack(within, d.Delay)
	return d, ctx.Err()
}

// queuedAs returns the entries by which descriptor i joins a queue. The clients of an IPv6 network send equal entries,
// but one whose address has a rule of its own must not wait behind the others, or get their denial.
func (a *Agent) queuedAs(req *enforce.Request, i int) []rules.Entry {
	d := &req.Descriptors[i]
	current := a.enforcer.InForce()
	if current == nil || !rules.HasAddress(d.Sources) {
		return d.Entries
	}
	if req.AnyOrder {
		current.Set.ArrangeFrom(req.Domain, d.Entries, d.Sources)
	}
	return current.Set.Resolve(req.Domain, d.Entries, d.Sources)
}

// answerTime is the most that a held request leaves of its caller's timeout, for the last attempt and the answer.
const answerTime = 100 * time.Millisecond

// longestHold shortens a wait so that its answer arrives before the caller's deadline, because a gateway that fails
// open admits a request whose denial comes too late. Like a wait for a lease, it leaves a quarter of a short timeout.
func longestHold(ctx context.Context, most time.Duration) time.Duration {
	deadline, ok := ctx.Deadline()
	if !ok {
		return most
	}
	left := time.Until(deadline)
	return min(most, left-min(left/4, answerTime))
}

// turnAway answers a request that was behind others, and has never asked. If it asked now, it could get the tokens that
// they have been saving.
func (a *Agent) turnAway(w *waitqueue.Wait, req *enforce.Request) (enforce.Decision, error) {
	d, mayAsk := w.DenialAhead()
	switch {
	case mayAsk:
		return w.Caller.Ask()
	case !d.Over:
		return d, waiting.ErrBehind
	}
	d.Waited = false
	a.observer.Rejected(req, &d)
	return d, nil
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

// costsOf returns the hits of each descriptor.
func costsOf(req *enforce.Request) []uint64 {
	costs := make([]uint64, len(req.Descriptors))
	for i, d := range req.Descriptors {
		costs[i] = uint64(max(1, req.Hits))
		if d.Hits != nil {
			costs[i] = *d.Hits
		}
	}
	return costs
}
