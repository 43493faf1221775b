package agentloop

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

const (
	// applyBatch bounds how long one call keeps the store busy, because decisions wait for it.
	applyBatch = 100
	// repeatAfter is when to ask again for assignments that could not be applied: by then the
	// coordinator repeats them.
	repeatAfter = 300 * quota.Second / 1000
)

// applyAll writes assignments to the store, in batches. An assignment is the coordinator's order to change the region's
// lease of one key, and is resent until the agent confirms it. So if the store is slow, applyAll can skip the rest, and
// the session is still renewed in time.
func (l *Loop) applyAll(ctx context.Context, incarnation string, all []quota.Assignment) {
	var left []quota.Assignment
	for _, a := range all {
		if done, ok := l.outbox.applied[a.Key]; ok && done.Session == a.Session && done.Epoch == a.Epoch {
			l.applied(done) // the coordinator has not received the confirmation yet
			continue
		}
		left = append(left, a)
	}
	until := l.now() + quota.MicrosOf(l.cfg.StoreTimeout)
	for batch := range slices.Chunk(left, applyBatch) {
		if l.now() >= until || !l.apply(ctx, incarnation, batch) {
			l.outbox.dueBy(l.now() + repeatAfter)
			return
		}
	}
}

// apply applies one batch. It reports whether the store has answered.
func (l *Loop) apply(ctx context.Context, incarnation string, batch []quota.Assignment) bool {
	asks := make([]bucket.ApplyAsk, len(batch))
	for i, a := range batch {
		asks[i] = bucket.ApplyAsk{Assignment: a, Standing: l.cfg.Local.Standing(incarnation, a.Key, l.seen.Now)}
	}
	var done []quota.Applied
	err := l.timed(ctx, "apply assignments", func(ctx context.Context) (err error) {
		done, err = l.cfg.Store.Apply(ctx, incarnation, asks)
		return err
	})
	if rest := len(batch) - len(done); refused(err) {
		l.cfg.Events.Applied(len(done), rest, 0)
	} else {
		l.cfg.Events.Applied(len(done), 0, rest)
	}
	if err != nil && !refused(err) {
		// The coordinator repeats them until they are confirmed.
		l.problem(err)
	}
	if errors.Is(err, bucket.ErrSettling) {
		l.outbox.dueBy(l.now() + prefetchExpiry)
	}
	for _, a := range done {
		l.applied(a)
	}
	return !errors.Is(err, enforce.ErrStoreDown)
}

// applied queues the confirmation of a stored assignment, and wakes the requests that wait for it.
func (l *Loop) applied(a quota.Applied) {
	l.outbox.add(a)
	l.cfg.Events.Assigned(a.Key)
}

// refused reports whether the store answered and refused an assignment. This is normal: the
// assignment is old, or belongs to a session that has ended.
func refused(err error) bool {
	return !errors.Is(err, enforce.ErrStoreDown) &&
		(errors.Is(err, bucket.ErrOldSession) || errors.Is(err, bucket.ErrStaleEpoch) ||
			errors.Is(err, bucket.ErrExpired) || errors.Is(err, bucket.ErrOldConfig) || errors.Is(err, bucket.ErrIncarnation) || errors.Is(err, bucket.ErrSettling))
}
