package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

func (s *Store) bucketKey(k quota.Key) string { return s.names().bucket.of(k) }

// maxBudgetAsks bounds the budgets of a request. A script could not pass many more to one command.
const maxBudgetAsks = 2000

// Take charges all buckets and budgets of t in one atomic step, together with other requests that wait at that
// moment: see batchQueue. In a cluster it takes one step for each partition.
func (s *Store) Take(ctx context.Context, t enforce.Take) (res enforce.TakeResult, err error) {
	var index []int // if some asks are for the same bucket
	if len(t.Asks) > 1 {
		t.Asks, index = bucket.Merge(t.Asks)
	}
	for i := range t.Asks {
		if err := t.Asks[i].Valid(); err != nil {
			return res, fmt.Errorf("take from %q: %w", t.Asks[i].Key, err)
		}
	}
	if n := len(t.Budgets); n > maxBudgetAsks {
		return res, fmt.Errorf("take in regional store: a request has %d budgets, but at most %d are allowed", n,
			maxBudgetAsks)
	}
	if err := ctx.Err(); err != nil {
		res.Unanswered = s.unanswered(ctx, s.destinationOf(&t).partition, t.SendBy)
		return res, takeFailed(err)
	}
	if s.cluster != nil {
		res, err = s.cluster.take(ctx, &t)
	} else {
		res, err = s.ask(ctx, &t)
	}
	if err != nil {
		awaitPassedDeadline(ctx)
		return enforce.TakeResult{Waited: res.Waited, Unanswered: res.Unanswered, Strays: res.Strays}, err
	}
	if index != nil {
		res.Verdicts = bucket.Spread(res.Verdicts, index)
	}
	return res, nil
}

func takeFailed(why error) error {
	return fmt.Errorf("take in regional store: %w: %w", enforce.ErrStoreDown, why)
}

// ask is Take for a request whose keys are in one place.
func (s *Store) ask(ctx context.Context, t *enforce.Take) (enforce.TakeResult, error) {
	timeout := s.minWait(t)
	var more time.Duration
	if t.Patient {
		more = s.cfg.Patience - timeout
	}
	a := s.send(ctx, t, timeout, more)
	err := a.err
	if a.admitted() {
		err = tooLateForBudgets(ctx, t)
	}
	if err != nil {
		return enforce.TakeResult{Waited: a.waited, Unanswered: a.unanswered, Strays: s.undo(t, &a)}, err
	}
	return a.result(t.Asks), nil
}

// awaitPassedDeadline lets a context end if its deadline has passed. In a process that was stalled, its timer can be
// the last to fire. The enforcer goes by the context, and would bill from memory an answer that nobody hears.
func awaitPassedDeadline(ctx context.Context) {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) <= 0 {
		<-ctx.Done()
	}
}

// tooLateForBudgets returns an error if a take has budgets, and its caller would not hear any more that it is admitted.
func tooLateForBudgets(ctx context.Context, t *enforce.Take) error {
	if len(t.Budgets) == 0 {
		return nil
	}
	if err := ctx.Err(); err != nil {
		return takeFailed(err)
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) <= 0 {
		return takeFailed(enforce.ErrOutOfTime)
	}
	return nil
}

// send lets a take join its batch queue, and waits for the answer.
func (s *Store) send(ctx context.Context, t *enforce.Take, timeout, more time.Duration) answer {
	w, err := s.join(t)
	if err != nil {
		return answer{err: err}
	}
	partition := w.partition
	a := s.await(ctx, w, timeout, more)
	if a.err != nil {
		a.unanswered = s.unanswered(ctx, partition, t.SendBy)
	} else if !t.SendBy.IsZero() {
		s.queueOf(partition).slowFor.Store(0)
	}
	return a
}

// isSentWithin waits some time for a request's answer, and reports whether a flush has taken the request by then. If
// not, none will.
func (w *waiter) isSentWithin(ctx context.Context, wait time.Duration) bool {
	w.budget.Reset(wait)
	select {
	case <-w.done:
		w.done <- struct{}{} // for await
		return true
	case <-w.budget.C:
	case <-ctx.Done():
	}
	return w.queue.leave(w)
}

// await returns the answer to a request that has joined a batch queue. It waits for timeout, and for up to
// more beyond that if the server is slow but does not fail. If the caller cancels a request that was sent,
// it still learns whether tokens were taken.
func (s *Store) await(ctx context.Context, w *waiter, timeout, more time.Duration) answer {
	late, ended := s.late, ctx.Done()
	hopeless := len(w.budgets) > 0 && more == 0 && s.unanswered(ctx, w.partition, w.sendBy) >= enforce.OutageAfter
	if left, ok := timeForBudgets(ctx, w, hopeless); ok && left < timeout {
		timeout = left
		more = 0
		late = enforce.ErrOutOfTime
	}
	left := timeout
	if !w.sendBy.IsZero() {
		began := time.Now()
		if !w.isSentWithin(ctx, min(w.sendBy.Sub(began), timeout)) {
			return s.giveUp(w, enforce.ErrOutOfTime, timeout)
		}
		left -= time.Since(began)
	}
	w.budget.Reset(left)
	for {
		select {
		case <-w.done:
			return s.release(w, timeout)
		case <-ended:
			late = ctx.Err()
			if sent := w.queue.leave(w); sent && errors.Is(late, context.Canceled) {
				ended, more = nil, 0
				continue
			}
		case <-w.budget.C:
			if more > 0 && !s.failing(w.partition) {
				if more = beforeDeadline(ctx, more); more > 0 {
					w.budget.Reset(more)
					timeout += more
					more = 0
					late = s.tooLate
					continue
				}
			}
		}
		return s.giveUp(w, late, timeout)
	}
}

// timeForBudgets returns how long a request with budgets may wait for the store, if its caller has a deadline. The rest
// is for the way back, because a gateway that has given up would not serve what the customer is charged for. If
// the server is already silent, the wait is hopeless and ends sooner: after a quarter, if no budget is strict.
func timeForBudgets(ctx context.Context, w *waiter, hopeless bool) (time.Duration, bool) {
	if len(w.budgets) == 0 {
		return 0, false
	}
	deadline, ok := ctx.Deadline()
	if !ok {
		return 0, false
	}
	left := time.Until(deadline)
	needsStore := func(a usage.Check) bool { return !a.Fallback.LocalFirst }
	switch {
	case !hopeless:
		return left - min(left/5, answerTime), true
	case slices.ContainsFunc(w.budgets, needsStore):
		return left - min(left/2, answerTime), true
	}
	return left / 4, true
}

// release returns the answer that a waiter has got. The waiter must not be used afterwards.
func (s *Store) release(w *waiter, waited time.Duration) answer {
	a := w.answer
	a.waited = waited
	w.budget.Stop()
	w.asks = nil
	w.budgets = nil
	w.answer = answer{}
	s.waiters.Put(w)
	return a
}

// giveUp ends the wait of a request. From then on the batch queue owns w and its asks, and undoes a late answer.
func (s *Store) giveUp(w *waiter, why error, waited time.Duration) answer {
	sent := w.queue.leave(w)
	if answered := w.over.Swap(true); answered {
		<-w.done
		return s.release(w, waited)
	}
	s.metrics.failed("take", reason(why))
	w.budget.Stop()
	a := answer{err: takeFailed(why), waited: waited}
	if sent {
		a.pending = w
	}
	return a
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

// failing reports whether the last call to a partition's server has failed. Otherwise the server is only
// slow.
func (s *Store) failing(partition int) bool {
	return s.breakerOf(partition).Counts().ConsecutiveFailures > 0
}

// identity returns a hash of the keys of a take. Other takes may have the same one.
func (s *Store) identity(t *enforce.Take) uint64 {
	const odd = 0x9e3779b97f4a7c15 // so that the order of the keys counts
	id := uint64(len(t.Asks))
	if !t.Mark.IsZero() { // it must not displace a group that others can join
		return maphash.String(s.seed, t.Mark.Name)
	}
	for i := range t.Asks {
		id = id*odd ^ maphash.String(s.seed, string(t.Asks[i].Key))
	}
	for i := range t.Budgets {
		id = id*odd ^ maphash.String(s.seed, string(t.Budgets[i].Key))
	}
	return id
}

// chargeBatch bounds the time one charge script blocks the server.
const chargeBatch = 100

// Charge charges what was admitted while the store was away. After an error the outcome of the
// failed script is unknown. Charge the same again then: too much is the safe side.
func (s *Store) Charge(ctx context.Context, incarnation string, charges []bucket.Charge) error {
	for _, c := range charges {
		amount := c.Tokens
		if c.Ceiling.At != 0 {
			amount = max(amount, -amount) // it may be a refund
		}
		if err := errors.Join(bucket.ValidAmount(amount), c.Standing.Valid()); err != nil {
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
			argv = appendCharge(argv, c)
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
