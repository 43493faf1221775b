package decider

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

const hundredADay = "domain: api\ndescriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 100}}]\n"

// afterLoss returns a world whose store has just begun a new incarnation, with or without its rules.
func afterLoss(t *testing.T, doc string, keepsRules bool) (w *world) {
	w = newWorld(t, doc, func(c *Config) {
		c.Refresh = func(context.Context) error {
			st := w.store.State(w.time())
			if w.e.SetView(View{Region: st.Region, Now: st.Now, At: w.now}); st.Config == 0 {
				return lease.ErrNotAdopted
			}
			w.read()
			return nil
		}
	})
	if !keepsRules {
		w.store = bucket.NewStore(60 * quota.Second)
	}
	w.store.Incarnate(w.time(), "i2")
	return w
}

func TestRequestsWaitForTheSessionOfANewStore(t *testing.T) {
	for _, keepsRules := range []bool{false, true} {
		w := afterLoss(t, hundredADay, keepsRules)
		began, session := w.now, false
		w.onAwait = func(k quota.Key) error {
			switch {
			case w.now-began < 200*time.Millisecond:
			case !session:
				session = true
				w.connect(2)
				w.adopt(hundredADay)
			default:
				w.now += 50 * time.Millisecond
				w.grant(k, 1, 100, 100, 10*quota.Token)
				return nil
			}
			return enforce.ErrStoreDown
		}
		dec := w.want("the first request", false, w.decide(1, d("user=a")))
		if !dec.Waited || dec.Degraded || w.wakes.Load() == 0 {
			t.Errorf("with rules %v: have %+v after %d wakes, want a wait for the coordinators", keepsRules, dec, w.wakes.Load())
		}
	}
}

func TestRequestsDoNotWaitLongForASessionThatDoesNotCome(t *testing.T) {
	for _, keepsRules := range []bool{false, true} {
		w := afterLoss(t, hundredADay, keepsRules)
		for _, c := range []struct{ after, waits time.Duration }{{0, 500 * time.Millisecond}, {firstMoments, 0}} {
			w.now += c.after
			began := w.now
			if w.want("without coordinators", true, w.decide(1, d("user=a"))); w.now-began != c.waits {
				t.Errorf("with rules %v: a request has waited %v, want %v", keepsRules, w.now-began, c.waits)
			}
		}
	}
}

func TestRequestsThatPassWithoutTheStoreDoNotWaitForASession(t *testing.T) {
	w := afterLoss(t, "domain: api\ndescriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {on_store_failure: allow}}}]\n", false)
	if w.want("allowed", false, w.decide(1, d("user=a"))); len(w.waited) > 0 {
		t.Error("the request has waited")
	}
}

// The store may have charged the request before it failed, so it is not asked again.
func TestRequestsWaitForTheFirstTokensWithoutTheStore(t *testing.T) {
	for _, c := range []struct {
		unit        string
		after, wait time.Duration // since the outage began
		over        bool
	}{{"second", 0, 10 * time.Millisecond, false}, {"day", 0, 0, true}, {"minute", 0, 0, true}, {"minute", firstMoments, 0, false}} {
		w := newWorld(t, "domain: api\ndescriptors: [{key: user, rate_limit: {unit: "+c.unit+
			", requests_per_unit: 100, quota: {standing_share: 1, on_store_failure: local}}}]\n")
		w.fail, w.waitsWithoutStore = enforce.ErrStoreDown, true
		w.decide(1, d("user=other", 0))
		w.now += c.after
		began, takes := w.now, w.takes
		if w.want(c.unit, c.over, w.decide(1, d("user=a"))); w.now-began != c.wait || w.takes != takes+1 {
			t.Errorf("100 a %s: a request has waited %v and asked the store %d times, want %v and once", c.unit, w.now-began, w.takes-takes, c.wait)
		}
	}
}
