package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// applyTimeout is the least timeout for assignments. It is longer than a decision's, because no
// request waits for assignments, and one pipeline carries many.
const applyTimeout = time.Second

// forLongCalls returns c with at least applyTimeout.
func forLongCalls(c *redis.Client) *redis.Client {
	return c.WithTimeout(max(applyTimeout, c.Options().ReadTimeout))
}

// Apply applies assignments in one flush and returns an answer for each one that is applied, now or
// before. The error joins the reasons why others are not: enforce.ErrStale, bucket.ErrOldSession,
// bucket.ErrExpired, bucket.ErrStaleEpoch or enforce.ErrStoreDown. Applying an assignment again
// changes nothing.
//
// It does not use the circuit breaker, so that assignments and decisions fail independently.
func (s *Store) Apply(ctx context.Context, incarnation string, asks []bucket.ApplyAsk) ([]quota.Applied, error) {
	if len(asks) == 0 {
		return nil, nil
	}
	for i := range asks {
		if err := validApply(&asks[i]); err != nil {
			return nil, err
		}
	}
	if s.cluster != nil {
		cmds, err := s.cluster.apply(ctx, incarnation, asks)
		if err != nil {
			return nil, err
		}
		return s.applications(asks, cmds, nil)
	}
	cmds := make([]redis.Cmder, len(asks))
	for i := range asks {
		a := &asks[i]
		cmds[i] = newInts(ctx, evalsha(s.scripts.apply, []string{s.names().state, s.bucketKey(a.Assignment.Key), s.names().leased}, applyArgs(incarnation, a)))
	}
	down := s.call(ctx, "apply", func(c *redis.Client) error {
		return s.flush(ctx, forLongCalls(c), s.scripts.apply, cmds, 0)
	})
	return s.applications(asks, cmds, down)
}

// The codes of apply.lua.
const (
	applyOtherIncarnation = iota
	applyDone
	applyOverUnreadable // done, in the place of an unreadable record
	applySettling
	applyOtherSession
	applyDeadlinePassed
	applyOlderEpoch
	applyOtherConfig
)

// applications reads the replies to asks; down is the error if all calls failed.
func (s *Store) applications(asks []bucket.ApplyAsk, cmds []redis.Cmder, down error) ([]quota.Applied, error) {
	applied := make([]quota.Applied, 0, len(asks))
	var problems []error
	for i := range asks {
		a := &asks[i].Assignment
		reply, err := cmds[i].(ints).Result()
		switch {
		case errors.Is(err, enforce.ErrStale), errors.Is(err, enforce.ErrStoreDown):
			problems = append(problems, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, err))
		case err != nil:
			if down == nil {
				problems = append(problems, fmt.Errorf("apply assignment %d of %q: %w: %w", a.Epoch, a.Key, enforce.ErrStoreDown, err))
			}
		case len(reply) == 0:
			// Never sent.
		case reply[0] != applyDone && reply[0] != applyOverUnreadable:
			problems = append(problems, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, refusal(reply[0])))
		default:
			if reply[0] == applyOverUnreadable {
				s.noteUnreadable(a.Key)
			}
			answer := quota.Applied{Key: a.Key, Session: a.Session, Epoch: a.Epoch}
			if asks[i].Standing.Sliding {
				answer.InUse, answer.NextFree = quota.Tokens(reply[1]), quota.Micros(reply[2]).Duration()
			} else {
				answer.Surrendered = quota.Tokens(reply[1])
			}
			applied = append(applied, answer)
		}
	}
	return applied, errors.Join(append(problems, down)...)
}

func refusal(code int64) error {
	switch code {
	case applyOtherIncarnation:
		return fmt.Errorf("%w: %w", enforce.ErrStale, bucket.ErrIncarnation)
	case applyOtherSession:
		return bucket.ErrOldSession
	case applyDeadlinePassed:
		return bucket.ErrExpired
	case applyOlderEpoch:
		return bucket.ErrStaleEpoch
	case applySettling:
		return bucket.ErrSettling
	case applyOtherConfig:
		return bucket.ErrOldConfig
	}
	return fmt.Errorf("unknown answer %d: %w", code, enforce.ErrStoreDown)
}

func validApply(ask *bucket.ApplyAsk) error {
	a := &ask.Assignment
	if err := errors.Join(bucket.Standing{Capacity: a.Lease}.Valid(), bucket.ValidAmount(a.Credit), ask.Standing.Valid()); err != nil {
		return fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, err)
	}
	return nil
}

// applyArgs returns the arguments in the order in which apply.lua names them.
func applyArgs(incarnation string, ask *bucket.ApplyAsk) []any {
	a, st := &ask.Assignment, ask.Standing
	return appendShare([]any{
		incarnation, uint64(a.Session), uint64(a.Epoch),
		int64(a.Lease.Rate.Tokens), int64(a.Lease.Rate.Per), int64(a.Lease.Burst), int64(a.Credit), flag(a.Release),
		st.Config, string(a.Key),
	}, st)
}

// flag encodes a bool for the scripts.
func flag(yes bool) int64 {
	if yes {
		return 1
	}
	return 0
}
