package regional

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/quorate/quorate/regional/enforce"
)

// Limiter asks for one descriptor, in the manner of golang.org/x/time/rate:
//
//	logins, err := agent.Limiter("shop", regional.Entry{Key: "action", Value: "login"})
//	…
//	d, err := logins.Allow(ctx)
//	switch {
//	case err != nil: // nothing was decided: not ready, stopped, cancelled
//	case d.Over: // denied: come back after d.Retry
//	default: // admitted, to be served after d.Delay where a limit is shaped
//	}
//
// The rule that matches its descriptor sets the limit, which is shared with everybody who asks for
// the same descriptor. A Limiter is safe for concurrent use and cheap to create. Create one for
// each descriptor and keep it, or use Keyed if the descriptor depends on the call.
type Limiter struct {
	asker
	domain   string
	entries  []Descriptor // one, at the cost of the request
	looking  []Descriptor // the same, at a cost of zero
	identity string
}

// Limiter returns a limiter for one descriptor of a domain. Entries are matched in their order. The
// error is ErrArgument: no domain, no entries, or an entry without a key. It does not check whether a
// rule matches, because rules change: see Strict.
func (a *Agent) Limiter(domain string, entries ...Entry) (*Limiter, error) {
	if err := valid(domain, entries); err != nil {
		return nil, err
	}
	entries = slices.Clone(entries)
	return &Limiter{
		asker: asker{agent: a}, domain: domain,
		entries:  []Descriptor{{Entries: entries}},
		looking:  []Descriptor{{Entries: entries, Hits: new(uint64)}},
		identity: string(appendIdentity(nil, domain, entries, Override{})),
	}, nil
}

// Strict returns the same limiter, but if no rule matches, it returns the error ErrNoRule instead of
// admitting. A limiter that limits nothing is usually a mistake.
func (l *Limiter) Strict() *Limiter {
	strict := *l
	strict.strict = true
	return &strict
}

// Override returns the same limiter with its own limit, which replaces the rule's of its kind. Each such
// limit has its own bucket. The zero Override removes it. Rules can forbid overrides
// (allow_override).
func (l *Limiter) Override(o Override) *Limiter {
	other := *l
	other.entries, other.looking = slices.Clone(l.entries), slices.Clone(l.looking)
	other.entries[0].Override, other.looking[0].Override = o, o
	other.identity = string(appendIdentity(nil, l.domain, l.entries[0].Entries, o))
	return &other
}

// Allow is AllowN with a cost of 1.
func (l *Limiter) Allow(ctx context.Context) (Decision, error) { return l.AllowN(ctx, 1) }

// AllowN takes n tokens now or none. n is the cost in requests. 0 takes nothing, and is denied while nothing is left.
// More than the limit's burst is always denied. It waits only for the region's store and, once per key, at most the
// rule's cold_start_wait. An error means that nothing was decided: see Agent.Decide. It can also be ErrNoRule (of a
// strict limiter), or ErrArgument for a cost that is negative or above enforce.MaxCost.
//
// It does not wait for the turn in a shaped limit. If the decision is not Over, hold the work back
// for its Delay. Wait does that.
func (l *Limiter) AllowN(ctx context.Context, n int) (d Decision, err error) {
	err = l.AllowInto(ctx, n, &d)
	return d, err
}

// AllowInto is AllowN with the memory of an old decision, like Agent.DecideInto. With prefetched
// tokens it allocates nothing.
func (l *Limiter) AllowInto(ctx context.Context, n int, d *Decision) error {
	if err := checkCost(n); err != nil {
		*d = Decision{}
		return err
	}
	return l.allow(ctx, l.request(n), d)
}

// request returns the request for a cost that is not negative.
func (l *Limiter) request(n int) Request {
	req := Request{Domain: l.domain, Descriptors: l.entries}
	switch {
	case n == 0:
		req.Descriptors = l.looking
	case uint64(n) <= math.MaxUint32:
		req.Hits = uint32(n)
	default:
		hits := uint64(n)
		req.Descriptors = []Descriptor{{Entries: l.entries[0].Entries, Hits: &hits, Override: l.entries[0].Override}}
	}
	return req
}

// Wait is WaitN with a cost of 1.
func (l *Limiter) Wait(ctx context.Context) error { return l.WaitN(ctx, 1) }

// WaitN blocks until n tokens are taken and their turn in a shaped limit has come, and returns nil.
// These errors mean that nothing was taken:
//
//   - a *DeniedError with ErrDeadline, at once, if the whole limit cannot serve it and the waits before it by the deadline of ctx;
//     or just before the deadline, if only this region lacks the tokens, because it may get them at any moment;
//   - a *DeniedError with ErrNever, at once, if waiting does not help: the cost is above the burst, or
//     the limit is zero;
//   - ctx's error, if it ended first;
//   - an error of AllowN: WaitN does not wait for an agent to become ready.
//
// Two errors can come after the tokens were taken. The tokens then stay taken:
//
//   - ctx's error, if it ends while a shaped limit holds the caller back;
//   - ErrDeadline without a *DeniedError, at once, if others were admitted between reading a shaped
//     limit and charging it, so that the turn comes after the deadline (see Decision.Delay).
//
// Waits for the same descriptor in one process are served in their order, and only the first of them
// asks. It can outlast ctx as ReserveN does.
func (l *Limiter) WaitN(ctx context.Context, n int) error {
	if err := checkCost(n); err != nil {
		return err
	}
	return l.wait(ctx, l.identity, l.request(n), n)
}

// Reserve is ReserveN with a cost of 1.
func (l *Limiter) Reserve(ctx context.Context) (Reservation, error) { return l.ReserveN(ctx, 1) }

// ReserveN takes n tokens now or none, as AllowN does and with its errors. It returns the result as a
// Reservation.
//
// If ctx ends while the store is asked, ReserveN waits up to a second longer for the answer. So it has taken tokens exactly if the
// reservation is OK, unless the store fails or the rule counts denied costs.
func (l *Limiter) ReserveN(ctx context.Context, n int) (Reservation, error) {
	if err := checkCost(n); err != nil {
		return Reservation{cost: n}, err
	}
	return l.reserve(ctx, l.request(n), n)
}

// Settle corrects an estimate: AllowN or WaitN was called with the cost estimate, and the
// real cost is actual. See Reservation.Settle. Call it once: Limiter.Settle does not check that.
//
// It cannot tell which call it corrects. If this agent has admitted calls for the descriptor without a charge in the last ten minutes,
// the next settlements give back so much less. A Reservation is exact.
func (l *Limiter) Settle(ctx context.Context, estimate, actual int) (Decision, error) {
	return l.settleEstimate(ctx, l.domain, l.entries, estimate, actual)
}

// asker is the common part of all limiters.
type asker struct {
	agent  *Agent
	strict bool
}

func (a *asker) ask(ctx context.Context, req Request, d *Decision) error {
	err := a.agent.DecideInto(ctx, req, d)
	if err == nil && a.strict && d.Statuses[0].Reason == enforce.NoRule {
		*d = Decision{}
		return fmt.Errorf("%w: domain %q; see /v1/explain on the admin port for details", ErrNoRule, req.Domain)
	}
	return err
}

// allow is ask for a request that Settle may correct.
func (a *asker) allow(ctx context.Context, req Request, d *Decision) error {
	err := a.ask(ctx, req, d)
	a.agent.waivers.note(&req, d)
	return err
}

// askToTheEnd is ask for a caller that must learn whether tokens were taken.
func (a *asker) askToTheEnd(ctx *lingering, req Request, d *Decision) error {
	if ctx.caller.Err() != nil {
		return a.ask(ctx.caller, req, d) // it refuses
	}
	defer ctx.release()
	return a.ask(ctx, req, d)
}

// checkCost returns ErrArgument if a cost is negative, or above enforce.MaxCost.
func checkCost(n int) error {
	if n < 0 {
		return fmt.Errorf("%w: a cost of %d", ErrArgument, n)
	}
	if err := enforce.CheckCost(uint64(n)); err != nil {
		return fmt.Errorf("%w: %w", ErrArgument, err)
	}
	return nil
}
