package regional

import (
	"context"
	"errors"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
	"github.com/quorate/quorate/regional/redisbucket"
)

var _ once.Marks = (*redisbucket.Store)(nil)

// newSettler returns what settles each id once: in the region if its store has marks, and otherwise at this agent.
func (a *Agent) newSettler() *once.Settler {
	marks, _ := a.store.(once.Marks)
	return once.New(once.Config{
		Marks: marks, Logger: a.log, Registerer: a.registry,
		Apply: func(ctx context.Context, req enforce.Request) (d enforce.Decision, err error) {
			err = a.decideInto(ctx, req, &d)
			return d, err
		},
	})
}

// settleOnce is decideFor for a settlement with an id. Whatever can refuse it comes first, so that a refusal does not use up the id.
func (a *Agent) settleOnce(ctx context.Context, id string, req enforce.Request) (enforce.Decision, error) {
	if !a.proven(ctx) {
		return enforce.Decision{}, enforce.ErrGiveBack
	}
	err := a.enforcer.Validate(req)
	if errors.Is(err, enforce.ErrNoConfig) && a.region.awaitRules(ctx) {
		err = a.enforcer.Validate(req)
	}
	if err != nil {
		return enforce.Decision{}, err
	}
	return a.settler.Settle(ctx, id, req)
}
