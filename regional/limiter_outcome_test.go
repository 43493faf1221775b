package regional

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/memory"
)

// slowStore charges at once, and answers late unless the caller gives up.
type slowStore struct {
	*memory.Store
	takes time.Duration
}

func (s *slowStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	res, err := s.Store.Take(ctx, t)
	select {
	case <-time.After(s.takes):
		return res, err
	case <-ctx.Done():
		return enforce.TakeResult{}, fmt.Errorf("%w: %w", enforce.ErrStoreDown, ctx.Err())
	}
}

func aiLimiters(t *testing.T, a *Agent, key string) (*Limiter, *Keyed[string]) {
	l, err := a.Limiter("ai", Entry{Key: key, Value: "x"})
	k, err2 := NewKeyed(a, "ai", func(to []Entry, value string) []Entry { return append(to, Entry{Key: key, Value: value}) })
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	return l, k
}

func TestACallerThatGivesUpLearnsWhatWasTaken(t *testing.T) {
	for how, soon := range map[string]func(context.Context) (context.Context, context.CancelFunc){
		"cancelled": func(ctx context.Context) (context.Context, context.CancelFunc) {
			ctx, cancel := context.WithCancel(ctx)
			time.AfterFunc(20*time.Millisecond, cancel)
			return ctx, cancel
		},
		"out of time": func(ctx context.Context) (context.Context, context.CancelFunc) {
			return context.WithTimeout(ctx, 20*time.Millisecond)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			a := settlingAgent(t, &slowStore{settlingStore(t), 200 * time.Millisecond})
			l, k := aiLimiters(t, a, "rate")
			for name, take := range map[string]func(context.Context) bool{
				"ReserveN":       func(ctx context.Context) bool { r, _ := l.ReserveN(ctx, 40); return r.OK() },
				"Keyed.ReserveN": func(ctx context.Context) bool { r, _ := k.ReserveN(ctx, "x", 40); return r.OK() },
				"WaitN":          func(ctx context.Context) bool { return l.WaitN(ctx, 40) == nil },
				"Keyed.WaitN":    func(ctx context.Context) bool { return k.WaitN(ctx, "x", 40) == nil },
			} {
				before := left(t, a, "rate")
				ctx, cancel := soon(t.Context())
				told := take(ctx)
				cancel()
				if taken := before - left(t, a, "rate"); !told || taken != 40 {
					t.Errorf("%s, %s: it says %t, and has taken %d", name, how, told, taken)
				}
				if take(ctx) || left(t, a, "rate") != before-40 {
					t.Errorf("%s, %s before the call: it has taken something", name, how)
				}
			}
		})
	}
}

func TestACallerThatGivesUpDoesNotWaitForAStoreThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := aiLimiters(t, settlingAgent(t, &slowStore{settlingStore(t), time.Hour}), "rate")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		if r, _ := l.ReserveN(ctx, 40); r.OK() || time.Since(began) > 2*time.Second {
			t.Errorf("have %+v after %v", r, time.Since(began))
		}
	})
}

// Each way to settle, after each way to be admitted for nothing. 900 of 1000 are used before.
func TestSettleGivesBackOnlyWhatWasTaken(t *testing.T) {
	type later = func() (Decision, error)
	for way, admit := range map[string]func(ctx context.Context, l *Limiter, k *Keyed[string], n int) later{
		"ReserveN": func(ctx context.Context, l *Limiter, _ *Keyed[string], n int) later {
			r, _ := l.ReserveN(ctx, n)
			return func() (Decision, error) { return r.Settle(ctx, 10) }
		},
		"AllowN": func(ctx context.Context, l *Limiter, _ *Keyed[string], n int) later {
			_, _ = l.AllowN(ctx, n)
			return func() (Decision, error) { return l.Settle(ctx, n, 10) }
		},
		"Keyed.WaitN": func(ctx context.Context, _ *Limiter, k *Keyed[string], n int) later {
			_ = k.WaitN(ctx, "x", n)
			return func() (Decision, error) { return k.Settle(ctx, "x", n, 10) }
		},
	} {
		for _, c := range []struct {
			why, key         string
			shadowMode, away bool
		}{
			{"a shadow rule", "trial", false, false},
			{"a shadow rule without the store", "trial", false, true},
			{"an agent in shadow mode", "rate", true, false},
			{"on_store_failure: allow", "open", false, true},
		} {
			synctest.Test(t, func(t *testing.T) {
				store := settlingStore(t)
				a := openPatiently(t, Config{Region: "here", Alone: true, Store: store, ShadowMode: c.shadowMode, Exact: true, ClientToken: settlersToken})
				l, k := aiLimiters(t, a, c.key)
				paid := admit(t.Context(), l, k, 900)
				store.Stop(c.away)
				free := admit(t.Context(), l, k, 300)
				store.Stop(false)
				_, err := free()
				afterFree := left(t, a, c.key)
				_, err2 := paid()
				if err := errors.Join(err, err2); err != nil || afterFree != 100 || left(t, a, c.key) != 990 {
					t.Errorf("%s, %s: want 100 and then 990 left, have %d and %d, %v", way, c.why, afterFree, left(t, a, c.key), err)
				}
			})
		}
	}
}

// A region without its store says to come back in a second, because it cannot know better.
func TestWaitDoesNotFailOnAGuess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := settlingStore(t)
		l, _ := aiLimiters(t, settlingAgent(t, store), "rate")
		wait := func(errs chan<- error) {
			ctx, cancel := context.WithTimeout(t.Context(), 800*time.Millisecond)
			defer cancel()
			errs <- l.WaitN(ctx, 5)
		}
		errs, began := make(chan error), time.Now()
		store.Stop(true)
		go wait(errs)
		if err := <-errs; !errors.Is(err, ErrDeadline) || time.Since(began) < 750*time.Millisecond {
			t.Errorf("the store stays away: have %v after %v", err, time.Since(began))
		}
		go wait(errs)
		go wait(errs)
		time.AfterFunc(500*time.Millisecond, func() { store.Stop(false) })
		if err := errors.Join(<-errs, <-errs); err != nil {
			t.Errorf("the store is back in time: have %v", err)
		}
	})
}
