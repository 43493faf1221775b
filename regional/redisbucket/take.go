package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

func (s *Store) bucketKey(k quota.Key) string { return s.names().bucket.of(k) }

// Take charges all buckets of t in one atomic step, together with other requests that wait at that
// moment: see lane. In a cluster it takes one step for each partition.
func (s *Store) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	asks := t.Asks
	var index []int // if some asks are for the same bucket
	if len(asks) > 1 {
		asks, index = bucket.Merge(asks)
	}
	for i := range asks {
		if err := asks[i].Valid(); err != nil {
			return enforce.TakeResult{}, fmt.Errorf("take from %q: %w", asks[i].Key, err)
		}
	}
	if err := ctx.Err(); err != nil {
		return enforce.TakeResult{}, fmt.Errorf("take in regional store: %w: %w", enforce.ErrStoreDown, err)
	}
	var res enforce.TakeResult
	var err error
	if s.cluster != nil {
		res, err = s.cluster.take(ctx, t, asks)
	} else {
		res, err = s.ask(ctx, &s.lanes[0], s.identity(asks), t, asks)
	}
	if err != nil {
		return enforce.TakeResult{Waited: res.Waited}, err
	}
	if index != nil {
		res.Verdicts = bucket.Spread(res.Verdicts, index)
	}
	return res, nil
}

// ask sends asks through one lane and waits for the answer.
func (s *Store) ask(ctx context.Context, l *lane, id uint64, t enforce.Take, asks []bucket.Ask) (enforce.TakeResult, error) {
	w, err := l.join(s, id, t, asks)
	if err != nil {
		return enforce.TakeResult{}, err
	}
	budget, more := s.cfg.Budget, time.Duration(0)
	if t.Patient {
		more = s.cfg.Patience - budget
	}
	a := s.await(ctx, l, w, budget, more)
	return a.result(asks)
}

// await returns the answer to a request that has joined a lane. It waits for budget, and for up to
// more beyond that if the server is slow but does not fail. If the caller cancels a request that was sent,
// it still learns whether tokens were taken.
func (s *Store) await(ctx context.Context, l *lane, w *waiter, budget, more time.Duration) answer {
	w.budget.Reset(budget)
	defer w.budget.Stop()
	late, ended := s.late, ctx.Done()
	for {
		select {
		case <-w.done:
			a := w.answer
			a.waited = budget
			w.asks, w.answer = nil, answer{}
			s.waiters.Put(w)
			return a
		case <-ended:
			if late = ctx.Err(); l.leave(w) && errors.Is(late, context.Canceled) {
				ended, more = nil, 0
				continue
			}
		case <-w.budget.C:
			if more > 0 && !s.failing(l) {
				if more = beforeDeadline(ctx, more); more > 0 {
					w.budget.Reset(more)
					budget, more, late = budget+more, 0, s.tooLate
					continue
				}
			}
		}
		// From here on the lane owns w and its asks.
		l.leave(w)
		s.metrics.failed("take", reason(late))
		return answer{err: fmt.Errorf("take in regional store: %w: %w", enforce.ErrStoreDown, late), waited: budget}
	}
}

// answerTime is how much of the caller's deadline a longer wait leaves free, for an answer without
// the store.
const answerTime = 10 * time.Millisecond

// beforeDeadline shortens d so that it ends answerTime before the deadline of ctx.
func beforeDeadline(ctx context.Context, d time.Duration) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return min(d, time.Until(deadline)-answerTime)
	}
	return d
}

// failing reports whether the last call to a lane's server has failed. Otherwise the server is only
// slow.
func (s *Store) failing(l *lane) bool {
	breaker := s.breaker
	if s.cluster != nil {
		breaker = s.cluster.parts[l.partition].breaker
	}
	return breaker.Counts().ConsecutiveFailures > 0
}

// identity returns a hash of a set of buckets. Other sets may have the same one.
func (s *Store) identity(asks []bucket.Ask) uint64 {
	id := uint64(len(asks))
	for i := range asks {
		// An odd factor, so that the order of the buckets counts.
		id = id*0x9e3779b97f4a7c15 ^ maphash.String(s.seed, string(asks[i].Key))
	}
	return id
}

// chargeBatch bounds the time one charge script blocks the server.
const chargeBatch = 100

// Charge charges what was admitted while the store was away. After an error the outcome of the
// failed script is unknown. Charge the same again then: too much is the safe side.
func (s *Store) Charge(ctx context.Context, incarnation string, charges []bucket.Charge) error {
	for _, c := range charges {
		if err := errors.Join(bucket.ValidAmount(c.Tokens), c.Standing.Valid()); err != nil {
			return fmt.Errorf("charge %q: %w", c.Key, err)
		}
	}
	if s.cluster != nil {
		return s.cluster.charge(ctx, incarnation, charges)
	}
	for len(charges) > 0 {
		n := min(len(charges), chargeBatch)
		keys := []string{s.names().state}
		argv := []any{incarnation}
		for _, c := range charges[:n] {
			keys = append(keys, s.bucketKey(c.Key))
			argv = appendShare(append(argv, int64(c.Tokens)), bucket.ModeStanding, c.Standing)
		}
		reply, err := s.run(ctx, s.scripts.charge, keys, argv...)
		if err != nil {
			return err
		}
		if reply[0] != 1 {
			return fmt.Errorf("charge in regional store: %w: %w", enforce.ErrStale, bucket.ErrIncarnation)
		}
		charges = charges[n:]
	}
	return nil
}
