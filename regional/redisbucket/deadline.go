package redisbucket

import (
	"context"
	"fmt"
	"time"

	"github.com/sony/gobreaker/v2"

	"github.com/quorate/quorate/regional/enforce"
)

// A client can choose the deadline of their request, and an outage gives them tokens. So this file tells a deadline
// that was too short from a server that does not answer.

// unanswered returns enforce.TakeResult.Unanswered for a partition. The time after the deadline of ctx does not count:
// if the caller wakes late, this process was stalled, and the answer may have been there all along.
func (s *Store) unanswered(ctx context.Context, partition int) time.Duration {
	var silence time.Duration
	if sentAt := time.Duration(s.laneOf(partition).sentAt.Load()); sentAt != 0 {
		until := time.Since(s.start)
		if deadline, ok := ctx.Deadline(); ok {
			until = min(until, deadline.Sub(s.start))
		}
		silence = max(0, until-sentAt)
	}
	if s.failing(partition) || s.breakerOf(partition).State() != gobreaker.StateClosed {
		return max(silence, enforce.OutageAfter)
	}
	return silence
}

// leastWait returns the minimum time that a take waits for the server, even if its deadline is near.
func (s *Store) leastWait(t *enforce.Take) time.Duration {
	if t.Patient {
		return max(s.cfg.Budget, min(enforce.OutageAfter, s.cfg.Patience))
	}
	return s.cfg.Budget
}

// blameDeadline adds enforce.ErrOutOfTime to the error of a call if the deadline of ctx has ended it within
// enforce.OutageAfter. The circuit breaker ignores such a call.
func blameDeadline(ctx context.Context, began time.Time, err error) error {
	if err == nil {
		return nil
	}
	deadline, ok := ctx.Deadline()
	if !ok || time.Now().Before(deadline) || deadline.Sub(began) >= enforce.OutageAfter {
		return err
	}
	<-ctx.Done() // the socket's timer can fire before the context's, and callers go by the context
	return fmt.Errorf("%w: %w", enforce.ErrOutOfTime, err)
}
