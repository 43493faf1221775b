package regional

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// decideInto makes one decision, and tells the observer. It uses the memory of an old decision.
func (a *Agent) decideInto(ctx context.Context, req enforce.Request, d *enforce.Decision) error {
	began := time.Since(a.start) // cheaper than time.Now
	err := a.enforcer.DecideInto(ctx, began, req, d)
	if errors.Is(err, enforce.ErrNoConfig) && a.region.awaitRules(ctx) {
		err = a.enforcer.DecideInto(ctx, time.Since(a.start), req, d)
	}
	a.noteDecided(ctx, &req, d, err, began)
	return err
}

// noteDecided tells the observer and the tracer of a decision that began at some time since the agent's start.
func (a *Agent) noteDecided(
	ctx context.Context, req *enforce.Request, d *enforce.Decision, err error, began time.Duration,
) {
	took := time.Duration(0)
	if !d.Prefetched { // such a decision takes about as long as reading the clock
		took = time.Since(a.start) - began
	}
	a.observer.Decided(req, d, err, took)
	if a.tracer != nil && err == nil {
		a.tracer.decided(ctx, req, d)
	}
}
