package enforce

import (
	"context"
	"errors"
	"fmt"
)

// failed decides a request after the store's error err on its enforced rules. If the view was
// stale, nothing was charged, and the request starts again. After any other error it is unknown
// whether the last call charged anything.
func (e *Enforcer) failed(ctx context.Context, t *task, err error, into *Decision) (*Wait, error) {
	if errors.Is(err, ErrStale) && !t.refreshed && e.refresh(ctx, t.now, t.s) == nil {
		t.s, t.refreshed = e.snap.Load(), true
		t.p = e.plan(t.s, t.now, &t.req, t.p.plannedAt)
		t.p.late, t.p.waited = true, t.waited > 0
		return e.run(ctx, t, into)
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		*into = Decision{}
		return nil, fmt.Errorf("decide: %w", ctx.Err())
	}
	if errors.Is(err, ErrStale) && e.patient(t.now, t.p) {
		if w := e.waitForSession(t); w != nil {
			return w, nil
		}
	}
	t.p.outOfTime = errors.Is(ctx.Err(), context.DeadlineExceeded)
	if t.p.notAsked = errors.Is(err, errOwing); !t.p.notAsked {
		e.cfg.Failed(err)
		e.local.fail(t.now, t.p.blocked, e.noneAsleep(t.now))
	}
	return e.waitOrDecideAway(ctx, t, into), nil
}

// waitOrDecideAway is decideAway for a request that may wait for the agent's own buckets.
func (e *Enforcer) waitOrDecideAway(ctx context.Context, t *task, into *Decision) *Wait {
	if ctx.Err() == nil {
		if w := e.waitForRefill(t); w != nil {
			return w
		}
	}
	e.decideAway(t, into)
	return nil
}

// decideAway answers a request without the store, by the newest rules.
func (e *Enforcer) decideAway(t *task, into *Decision) {
	if newer := e.newerRules(); newer != nil {
		notAsked, outOfTime := t.p.notAsked, t.p.outOfTime
		t.s, t.p = newer, e.plan(newer, t.now, &t.req, t.p.plannedAt)
		t.p.notAsked, t.p.outOfTime = notAsked, outOfTime
	}
	e.degrade(t.now, t.p)
	e.local.countDenied(t.now, t.p, e.agents())
	e.answer(t.s, t.p, &t.req, into)
}
