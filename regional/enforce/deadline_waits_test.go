package enforce

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// distantStore takes some time for each call.
type distantStore struct {
	*world
	takes time.Duration
}

func (s distantStore) Take(ctx context.Context, t Take) (TakeResult, error) {
	s.now += s.takes
	return s.world.Take(ctx, t)
}

func TestAllWaitsEndByOneDeadline(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct {
		reason, options      string
		timeLeft, storeTakes time.Duration
		want                 time.Duration
	}{
		{"a payment", "", 500 * ms, 0, 400 * ms},
		{"a lease", "on_disconnect: hold", 500 * ms, 0, 400 * ms},
		{"a short deadline", "", 200 * ms, 0, 150 * ms},
		{"a long deadline", "", time.Minute, 0, 900 * ms},
		{"the rule's wait", "cold_start_wait: 200ms", time.Second, 0, 200 * ms},
		{"store calls count, and the last one is made", "cold_start_wait: 200ms", time.Second, 60 * ms, 220 * ms},
		{"the same under a deadline", "on_disconnect: hold", 500 * ms, 60 * ms, 460 * ms},
	} {
		w := newRemoteWorld(t, tt.options)
		w.decide(3, d("user=ann"))
		w.e.cfg.Store = distantStore{w.world, tt.storeTakes}
		w.timeLeft = tt.timeLeft
		began := w.now
		w.want(tt.reason, true, w.begin(d("user=ann")).finish())
		if have := w.now - began; have != tt.want {
			t.Errorf("%s: denied after %v, want %v", tt.reason, have, tt.want)
		}
	}
}

func TestABudgetWaitsAsLongAsARateLimitIfItsCallerAllows(t *testing.T) {
	for hasDeadline, want := range map[bool]time.Duration{true: 900 * time.Millisecond, false: 500 * time.Millisecond} {
		w := &remoteWorld{}
		newBudgetWorldWith(t, quota.NewestVersion, func(b *budgetWorld, c *Config) {
			w.configure(c)
			c.Clerk = b.clerk
			c.Store = jointStore{c.Store, b}
		})
		w.sync(1)
		r := &openRequest{w: w, ctx: context.WithoutCancel(t.Context())}
		if hasDeadline {
			r.ctx, r.cancel = context.WithTimeout(r.ctx, time.Hour) // timeLeft stands for this deadline
			t.Cleanup(r.cancel)
		}
		began := w.now
		r.note(w.e.Begin(r.ctx, w.now, Request{Domain: "api", Descriptors: []Descriptor{d("user=ann", 900)}}))
		w.want("no allowance comes", true, r.finish())
		if have := w.now - began; have != want {
			t.Errorf("with a deadline, %v: denied after %v, want %v", hasDeadline, have, want)
		}
	}
}
