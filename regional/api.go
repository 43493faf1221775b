package regional

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Types of a decision, for applications that decide in their own process.
type (
	// Entry is one key and value of a descriptor. A rule matches the keys in
	// their order, and values where it names them.
	Entry = rules.Entry
	// Descriptor is a list of entries to be counted. It may have its own cost.
	Descriptor = enforce.Descriptor
	// Override is a request's own limit for a descriptor. It replaces the rule's limits of its kind, and is
	// served from leases only. So an agent denies it if it is Alone, or without a coordinator for
	// longer than leases last, unless the rule says otherwise.
	Override = rules.Override
	// Request is one decision over one or more descriptors: all are charged or none.
	Request = enforce.Request
	// Decision is the answer. If it is Over, deny the request; it may be served after Retry. If a
	// shaped limit admits it, hold it back for Delay.
	Decision = enforce.Decision
)

// Errors of decisions in this process. Each means that nothing was decided. A denial is no error, but
// a Decision that is Over.
var (
	// ErrNotReady: there are no rules yet. See Agent.AwaitReady.
	ErrNotReady = enforce.ErrNoConfig
	// ErrStopped: the agent was stopped.
	ErrStopped = errors.New("the rate limit agent has stopped")
	// ErrNoRule: no rule matches, and the limiter is strict.
	ErrNoRule = errors.New("no rate limit rule matches")
	// ErrArgument: the limiter has a wrong argument, or the cost is negative or too large; the text says which.
	ErrArgument = errors.New("invalid rate limiter usage")
)

// ParseOverride reads an override as "10/minute": a whole number of requests, and second,
// minute, hour, day, week, month (30 days) or year (365 days). The error says what is wrong.
func ParseOverride(text string) (Override, error) { return rules.ParseOverride(text) }

// Open starts an agent inside an application. It is the agent that quorate-agent runs, with ports
// only for the addresses in cfg. Open returns when the agent can decide: its region's store has
// answered, and there are rules. It fails if ctx ends before; later ctx has no effect. Close the
// agent at the end. The error is ErrConfig, a port's error, or says what is missing.
//
// If an application should start without waiting for its limits, it calls Start. Until the agent is
// ready, every decision is ErrNotReady, and the application (or OnFailure of the middleware) decides
// what to do.
func Open(ctx context.Context, cfg Config) (*Agent, error) {
	a, err := Start(cfg)
	if err != nil {
		return nil, err
	}
	if err := a.AwaitReady(ctx); err != nil {
		return nil, errors.Join(err, a.Close())
	}
	return a, nil
}

// Start is Open without waiting. It calls New, and Run in a goroutine that Close ends.
func Start(cfg Config) (*Agent, error) {
	a, err := New(cfg)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	a.cancel, a.ended = cancel, make(chan struct{})
	go func() {
		defer close(a.ended)
		a.result = a.Run(ctx)
	}()
	return a, nil
}

// AwaitReady returns nil as soon as the agent can decide. Run must be running. If ctx ends before,
// the error says what is missing. After Run has ended the error is ErrStopped.
func (a *Agent) AwaitReady(ctx context.Context) error {
	select {
	case <-a.region.ready:
		return nil
	case <-a.stopped:
		return ErrStopped
	case <-ctx.Done():
		return fmt.Errorf("rate limit agent is not ready: %s: %w", strings.Join(a.NotReady(), "; "), ctx.Err())
	}
}

// Decide makes one decision in this process, as the front ends do. The errors are ErrNotReady,
// ErrStopped, those of package enforce for an invalid request, and ctx's if it has ended before the
// call. It is no error if the store or the coordinator does not answer, or if the deadline of ctx
// passes while the store is asked: then the policies of the rule decide. Under `costs: after`, a late
// cost is charged and answered even if ctx has ended.
//
// Decide keeps no reference to req.
func (a *Agent) Decide(ctx context.Context, req Request) (Decision, error) {
	var d Decision
	err := a.DecideInto(ctx, req, &d)
	return d, err
}

// DecideInto is Decide for callers that count allocations. It overwrites an old decision and uses its
// memory again. After an error d is empty.
func (a *Agent) DecideInto(ctx context.Context, req Request, d *Decision) error {
	if err := ctx.Err(); err != nil && !a.enforcer.HasLateCost(time.Since(a.start), req) {
		*d = Decision{}
		return fmt.Errorf("decide: %w", err)
	}
	select {
	case <-a.stopped:
		*d = Decision{}
		return ErrStopped
	default:
		return a.decideInto(ctx, req, d)
	}
}

// valid returns an error if a limiter cannot use these entries.
func valid(domain string, entries []Entry) error {
	if domain == "" {
		return fmt.Errorf("%w: %w", ErrArgument, enforce.ErrEmptyDomain)
	}
	if len(entries) == 0 {
		return fmt.Errorf("%w: no entries; provide at least one key and value", ErrArgument)
	}
	for i, e := range entries {
		if e.Key == "" {
			return fmt.Errorf("%w: entry %d has no key", ErrArgument, i+1)
		}
	}
	return nil
}
