package redisbucket

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func withShortDeadline(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Millisecond)
	t.Cleanup(cancel)
	return ctx
}

func TestACallStaysUnansweredAfterItsCallerHasLeft(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	if err := r.Pause(); err != nil {
		t.Fatal(err)
	}
	isOutage := func() bool {
		res, _ := s.Take(withShortDeadline(t), of(st, ask("k", 1, tenADay)))
		return res.Unanswered >= enforce.OutageAfter
	}
	if isOutage() {
		t.Error("one short wait counts as an outage")
	}
	eventually(t, "later callers see that the first call has no answer", isOutage)
	if err := r.Resume(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the answer ends that", func() bool { return !isOutage() })
}

// takeOrShed makes a take that may go without a decision, and returns TakeResult.Unanswered.
func takeOrShed(t *testing.T, s *Store, take enforce.Take) time.Duration {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*enforce.OutageAfter)
	defer cancel()
	take.SendBy = time.Now().Add(enforce.OutageAfter)
	res, _ := s.Take(ctx, take)
	return res.Unanswered
}

func TestAPauseIsNoOutageForATakeThatMayBeShed(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	take := of(connected(t, s), ask("k", 1, tenADay))
	if err := r.Pause(); err != nil {
		t.Fatal(err)
	}
	for range 5 {
		if unanswered := takeOrShed(t, s, take); unanswered != 0 {
			t.Fatalf("have %v, want 0 within a patience of %v", unanswered, s.cfg.Patience)
		}
	}
	if err := r.Resume(); err != nil {
		t.Fatal(err)
	}
}

func TestAServerThatAlwaysAnswersTooLateIsAnOutage(t *testing.T) {
	t.Parallel()
	const delay = 4 * enforce.OutageAfter
	p := newProxy(t, shared.Addr())
	s := openAt(t, p.url(), func(c *Config) {
		c.Budget = 10 * delay
		c.Timeout = patient
	})
	take := of(connected(t, s), ask("k", 1, tenADay))
	p.delay.Store(int64(delay))
	eventually(t, "the slow calls add up", func() bool { return takeOrShed(t, s, take) >= s.cfg.Patience })
	p.delay.Store(0)
	eventually(t, "a prompt answer ends that", func() bool {
		takeOrShed(t, s, take)
		return s.queueOf(0).slowFor.Load() == 0
	})
}

func TestShortDeadlinesDoNotOpenTheBreaker(t *testing.T) {
	t.Parallel()
	p := newProxy(t, shared.Addr())
	s := openAt(t, p.url(), func(c *Config) { c.Probe = patient })
	st := connected(t, s)
	p.delay.Store(int64(patient))
	for range 3 * tripAfter {
		if _, _, err := s.DeniedCost(withShortDeadline(t), "name"); !errors.Is(err, enforce.ErrStoreDown) {
			t.Fatalf("have %v", err)
		}
	}
	p.delay.Store(0)
	if _, err := s.Take(t.Context(), of(st, ask("k", 1, tenADay))); err != nil {
		t.Error(err)
	}
}

func TestOnlyALocalFirstBudgetGivesUpEarlyOnASilentServer(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	for _, tc := range []struct{ localFirst, hopeless, early bool }{
		{localFirst: true, hopeless: true, early: true}, {localFirst: true}, {hopeless: true},
	} {
		w := &waiter{budgets: []usage.Check{{Fallback: usage.Fallback{LocalFirst: tc.localFirst}}}}
		if wait, _ := timeForBudgets(ctx, w, tc.hopeless); (wait < time.Hour/2) != tc.early {
			t.Errorf("%+v: it waits %v of an hour", tc, wait)
		}
	}
}

// lateTimer is a context whose deadline has passed before its timer fires.
type lateTimer struct{ context.Context }

func (lateTimer) Deadline() (time.Time, bool) { return time.Unix(1, 0), true }

func TestATakeThatFailsAfterItsDeadlineLeavesTheContextEnded(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	if err := r.Kill(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if _, err := s.Take(lateTimer{ctx}, of(st, ask("k", 1, tenADay))); err == nil || ctx.Err() == nil {
		t.Errorf("the take ends with %v, and its context with %v", err, ctx.Err())
	}
}
