package decider

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// backloggedStore has no time for any take.
type backloggedStore struct {
	enforce.Store
	unanswered time.Duration
	sendBy     time.Time // of the last take
}

func (s *backloggedStore) Take(_ context.Context, t enforce.Take) (enforce.TakeResult, error) {
	s.sendBy = t.SendBy
	return enforce.TakeResult{Unanswered: s.unanswered}, errors.Join(enforce.ErrStoreDown, enforce.ErrOutOfTime)
}

var someTime = time.Unix(1, 0)

func (w *world) decideOverloaded(descriptors ...enforce.Descriptor) (enforce.Decision, error) {
	req := enforce.Request{Domain: "api", Descriptors: descriptors}
	return w.e.Decide(WithSendBy(w.t.Context(), someTime), w.now, req)
}

func TestALateCheckIsShedAndBeginsNoOutage(t *testing.T) {
	for _, key := range []string{"user=a", "bucket=a"} {
		w := newWorld(t, localFullRules, func(c *Config) {
			c.Failed = func(err error) { t.Errorf("it has logged %v", err) }
		})
		healthy := w.e.cfg.Store
		store := &backloggedStore{Store: healthy}
		w.e.cfg.Store = store
		_, err := w.decideOverloaded(d(key))
		if !errors.Is(err, enforce.ErrOutOfTime) || w.e.outage.Down() || !store.sendBy.Equal(someTime) {
			t.Errorf("%s: have %v, outage %v, SendBy %v", key, err, w.e.outage.Down(), store.sendBy)
		}
		w.e.cfg.Store = healthy
		w.wantPassing("nothing was charged", 10, key)
	}
}

func TestALateCheckBeginsAnOutageIfTheStoreIsToBlame(t *testing.T) {
	w := newWorld(t, localFullRules, func(c *Config) {
		c.Store = &backloggedStore{Store: c.Store, unanswered: enforce.OutageAfter}
	})
	if decision, err := w.decideOverloaded(d("bucket=a")); err != nil || decision.Over || !w.e.outage.Down() {
		t.Errorf("have %+v, %v, outage %v", decision, err, w.e.outage.Down())
	}
}

func TestAnOverloadedAgentStillDecidesInAnOutage(t *testing.T) {
	w := newWorld(t, localFullRules, func(c *Config) { c.Store = &backloggedStore{Store: c.Store} })
	w.e.Lost(w.now, 0)
	if decision, err := w.decideOverloaded(d("bucket=a")); err != nil || decision.Over {
		t.Errorf("have %+v, %v", decision, err)
	}
}

func TestAnOverloadedAgentShedsNoLateCost(t *testing.T) {
	const doc = `domain: api
descriptors:
  - {key: answer, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, costs: after}}}
  - {key: upload, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, costs: before}}}
`
	w := newRetryWorld(t, doc, false)
	healthy := w.e.cfg.Store
	w.e.cfg.Store = &backloggedStore{Store: healthy}
	if _, err := w.decideOverloaded(d("answer=ann", 10), d("upload=ann")); err != nil {
		t.Fatal(err)
	}
	w.e.cfg.Store = healthy
	w.wantUsed("api|answer=ann", 10)
}
