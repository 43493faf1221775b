package regional

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/internal/waiting"
)

// The reasons why a wait is denied; see DeniedError.
var (
	// ErrNever: the cost can never fit the limit, however long one waits.
	ErrNever = errors.New("the limit never admits this cost")
	// ErrDeadline: the tokens, or the turn in a shaped limit, come after the deadline of
	// the context.
	ErrDeadline = errors.New("the wait would exceed the context's deadline")
)

// DeniedError is a wait that ended with a denial. Nothing was taken.
type DeniedError struct {
	// Decision is the denial. It is empty if others wait for the same descriptor, and the limit cannot serve
	// them and this wait before the deadline.
	Decision Decision
	// Err is ErrNever or ErrDeadline.
	Err error
}

// Error names the rule and the reason, never a value of the descriptor.
func (e *DeniedError) Error() string {
	if s := headers.Binding(e.Decision); s != nil && s.Rule != nil {
		return fmt.Sprintf("rate limit %s: %s: %v", s.Rule.ID, s.Reason, e.Err)
	}
	return "rate limit: " + e.Err.Error()
}

// Unwrap returns Err.
func (e *DeniedError) Unwrap() error { return e.Err }

const (
	// shortestPause keeps a wait from spinning, whatever the decision says.
	shortestPause = time.Millisecond
	// longestPause is how long a wait trusts the decision's Retry. A larger lease, a new rule
	// or a store that comes back can make the wait shorter.
	longestPause = time.Second
	// lastMoment is how long before its deadline a wait gives up that may be admitted at any moment.
	lastMoment = 20 * time.Millisecond
)

// waiter is one wait for tokens.
type waiter struct {
	agent *Agent
	name  string // of its queue
	cost  uint64 // in hits
	ask   func() (Decision, error)
	// stop ends the wait with ErrStopped when it is closed.
	stop <-chan struct{}
}

// wait waits until req is admitted, and then for as long as shaped limits hold it back.
func (a *asker) wait(ctx context.Context, name string, req Request, n int) error {
	w := waiter{agent: a.agent, name: name, cost: uint64(n), stop: a.agent.stopped, ask: func() (d Decision, err error) {
		req.MaxDelay = maxDelay(ctx)
		err = a.askToTheEnd(&lingering{caller: ctx}, req, &d)
		a.agent.waivers.note(&req, &d)
		return d, err
	}}
	d, err := w.admission(ctx)
	if err != nil {
		return err
	}
	return hold(ctx, d.Delay)
}

// admission waits in the queue and asks until it is admitted.
func (w *waiter) admission(ctx context.Context) (d Decision, err error) {
	if err := ctx.Err(); err != nil {
		return d, err
	}
	queues := &w.agent.queues
	if queues.Len() == 0 && !queues.Rivalries.Has(w.name) { // nobody waits, as far as this agent knows
		if d, err = w.try(ctx); err != nil || !d.Over {
			return d, err
		}
	}
	store, _ := w.agent.store.(waiting.Claims)
	claimant := waiting.Claimant{Store: store, Rivalries: &queues.Rivalries, Name: w.name, Since: time.Now()}
	for {
		if d, err = w.queue(ctx, &claimant, d); err != nil || !d.Over {
			return d, err
		}
		// The region cannot hold so many tokens now. Until it can, others need not wait.
		if err := w.sleep(ctx, pauseAfter(ctx, d)); err != nil {
			return d, err
		}
		d = Decision{}
	}
}

// queue waits for the head of the queue. There it asks until the request is admitted, or too large for the region's part of the limit.
// d is the denial of a moment ago, or empty.
func (w *waiter) queue(ctx context.Context, claimant *waiting.Claimant, d Decision) (_ Decision, err error) {
	deadline, _ := ctx.Deadline()
	ticket := w.agent.queues.Enter(w.name, w.cost, deadline)
	defer ticket.Leave()
	defer claimant.Release(ctx)
	asked := d.Over && len(ticket.Turn) > 0 // else the denial is old when its turn comes
	select {
	case head := <-ticket.Turn:
		if !head {
			return d, &DeniedError{Err: ErrDeadline}
		}
	case <-ctx.Done():
		return d, ctx.Err()
	case <-w.stop:
		return d, ErrStopped
	}
	for ; ; asked = false {
		if !asked {
			if err := w.yield(ctx, claimant); err != nil {
				return d, err
			}
			if d, err = w.try(ctx); err != nil || !d.Over {
				return d, err
			}
		}
		if tooLarge(d) {
			return d, nil
		}
		ticket.Denied(d)
		pause := pauseAfter(ctx, d)
		again := time.Now().Add(pause)
		claimant.Denied(ctx, d, pause)
		if err := w.sleep(ctx, time.Until(again)); err != nil {
			return d, err
		}
	}
}

// yield returns when no older wait at another agent claims the tokens.
func (w *waiter) yield(ctx context.Context, claimant *waiting.Claimant) error {
	for {
		pause := claimant.Yield(ctx)
		if pause == 0 {
			return nil
		}
		if err := w.sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// try asks once. A denial is an error only if it ends the wait.
func (w *waiter) try(ctx context.Context) (Decision, error) {
	d, err := w.ask()
	if err != nil || !d.Over {
		return d, err
	}
	if never(d) {
		return d, &DeniedError{Decision: d, Err: ErrNever}
	}
	if deadline, ok := ctx.Deadline(); ok && (tooLate(d) || time.Until(deadline) < max(waiting.Soonest(d, w.cost), min(d.Retry, lastMoment))) {
		return d, &DeniedError{Decision: d, Err: ErrDeadline}
	}
	return d, nil
}

// pauseAfter returns the time until the attempt after the denial d. If its Retry is too late and may be wrong, that is
// half of the time that is left.
func pauseAfter(ctx context.Context, d Decision) time.Duration {
	retry := d.Retry
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < retry {
		retry = time.Until(deadline) / 2
	}
	return min(max(retry, shortestPause), longestPause)
}

// sleep returns an error if the wait ends before the pause.
func (w *waiter) sleep(ctx context.Context, pause time.Duration) error {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-w.stop:
		return ErrStopped
	}
}

// never reports whether d denies because its cost can never be admitted.
func never(d Decision) bool {
	return d.Over && slices.ContainsFunc(d.Statuses, func(s enforce.Status) bool { return s.Denies() && s.Never })
}

// tooLarge reports whether the region's part of a limit cannot hold the cost now.
func tooLarge(d Decision) bool {
	return d.Over && slices.ContainsFunc(d.Statuses, func(s enforce.Status) bool { return s.Denies() && s.TooLarge })
}

// appendIdentity appends a unique name of a descriptor.
func appendIdentity(dst []byte, domain string, entries []Entry, o Override) []byte {
	dst = append(append(dst, o.String()...), 0)
	add := func(s string) {
		dst = binary.AppendUvarint(dst, uint64(len(s)))
		dst = append(dst, s...)
	}
	add(domain)
	for _, e := range entries {
		add(e.Key)
		add(e.Value)
	}
	return dst
}
