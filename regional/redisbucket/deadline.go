package redisbucket

import (
	"context"
	"fmt"
	"time"

	"github.com/sony/gobreaker/v2"

	"github.com/quorate/quorate/regional/enforce"
)

// This file tells a request deadline that was too short from a Redis that does not answer. Clients choose their
// deadlines, and in an outage requests are admitted from the in-memory fallback. If every timeout counted as an outage,
// a client could get extra tokens by sending deadlines of 1 ms.

// unanswered returns how long a partition's server has left the call in flight unanswered, for
// enforce.TakeResult.Unanswered. It is at least enforce.OutageAfter if the server is known to be failing. Time after
// the deadline of ctx does not count: if the caller wakes late, this process was stalled, and the answer may have been
// there all along.
//
// A take with a SendBy can go without a decision, so it need not take a pause for an outage. It gets 0 until the server
// has been silent, or too slow for all such takes, for Config.Patience.
func (s *Store) unanswered(ctx context.Context, partition int, sendBy time.Time) time.Duration {
	l := s.queueOf(partition)
	var silence time.Duration
	if sentAt := time.Duration(l.sentAt.Load()); sentAt != 0 {
		until := time.Since(s.start)
		if deadline, ok := ctx.Deadline(); ok {
			until = min(until, deadline.Sub(s.start))
		}
		silence = max(0, until-sentAt)
	}
	if s.failing(partition) || s.breakerOf(partition).State() != gobreaker.StateClosed {
		return max(silence, enforce.OutageAfter)
	}
	if sendBy.IsZero() {
		return silence
	}
	if slowFor := silence + time.Duration(l.slowFor.Load()); slowFor >= s.cfg.Patience {
		return slowFor
	}
	return 0
}

// noteDuration updates slowFor after a flush.
func (l *batchQueue) noteDuration(took time.Duration) {
	if took < enforce.OutageAfter {
		l.slowFor.Store(0)
	} else {
		l.slowFor.Add(int64(took))
	}
}

// minWait returns the minimum time that a take waits for the server, even if its deadline is near. Config.Budget is the
// usual time limit of a take, and Config.Patience the longer one for a Patient take.
func (s *Store) minWait(t *enforce.Take) time.Duration {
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
