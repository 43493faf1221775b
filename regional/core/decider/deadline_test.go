package decider

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// silentStore answers no take whose caller is out of time, and says that it has been silent for some time.
type silentStore struct {
	enforce.Store
	unanswered time.Duration
}

func (s silentStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if ctx.Err() != nil {
		return enforce.TakeResult{Unanswered: s.unanswered}, enforce.ErrStoreDown
	}
	return s.Store.Take(ctx, t)
}

// decideTooLate decides a request whose deadline has passed.
func (w *world) decideTooLate(req enforce.Request) enforce.Decision {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), 0)
	defer cancel()
	req.Domain = "api"
	dec, err := w.e.Decide(ctx, w.now, req)
	if err != nil {
		w.t.Fatal(err)
	}
	return dec
}

func TestOnlyASilentStoreBeginsAnOutage(t *testing.T) {
	timeOutOnSpentBuckets(t, 10)
}

// timeOutOnSpentBuckets checks which timeouts begin an outage. Before that, it sends some requests to a limit of 10.
func timeOutOnSpentBuckets(t *testing.T, requests int) {
	for unanswered, isOutage := range map[time.Duration]bool{
		0: false, enforce.OutageAfter - 1: false, enforce.OutageAfter: true,
	} {
		for _, key := range []string{"user=a", "bucket=a", "fixed=a", "sliding=a"} {
			logged := false
			w := newWorld(t, localFullRules, func(c *Config) {
				c.Store = silentStore{c.Store, unanswered}
				c.Failed = func(error) { logged = true }
			})
			if have := w.passing(requests, key); have != 10 {
				t.Errorf("with time, %d requests of %s pass, want 10", have, key)
			}
			admitted := !w.decideTooLate(enforce.Request{Descriptors: []enforce.Descriptor{d(key)}}).Over
			if down := w.e.outage.Down(); admitted != isOutage || down != isOutage || logged != isOutage {
				t.Errorf("%s after %v: admitted %v, outage %v, logged %v; want all %v",
					key, unanswered, admitted, down, logged, isOutage)
			}
		}
	}
}

func TestAShortDeadlineDeniesNobodyDuringAnOutage(t *testing.T) {
	w := newWorld(t, localFullRules, func(c *Config) { c.Store = silentStore{Store: c.Store} })
	w.e.Lost(w.now, 0)
	w.want("a new client", false, w.decideTooLate(enforce.Request{Descriptors: []enforce.Descriptor{d("bucket=a")}}))
}

func TestAShortDeadlineWaivesNoSettlement(t *testing.T) {
	w := newWorld(t, localFullRules, func(c *Config) { c.Store = silentStore{Store: c.Store} })
	w.decideTooLate(enforce.Request{Settle: true, Descriptors: []enforce.Descriptor{d("user=a", 7)}})
	w.comeBack(1)
	w.wantPassing("the rest", 3, "user=a")
}

func TestALateCostDoesNotBillAnotherBudgetAfterTheDeadline(t *testing.T) {
	const doc = `domain: api
descriptors:
  - {key: answer, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, costs: after}}}
  - {key: upload, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, costs: before}}}
`
	w := newRetryWorld(t, doc, false)
	store := w.e.cfg.Store
	w.e.cfg.Store = silentStore{store, enforce.OutageAfter}
	ctx, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	req := enforce.Request{Domain: "api", Hits: 10, Descriptors: []enforce.Descriptor{d("answer=ann"), d("upload=ann")}}
	decision, err := w.e.Decide(ctx, w.now, req)
	if err != nil {
		t.Fatal(err)
	}
	w.want("the caller has left", true, decision)
	w.e.cfg.Store = store
	w.wantUsed("api|answer=ann", 10)
	w.wantUsed("api|upload=ann", 0)
}

// distantStore takes some time for each call.
type distantStore struct {
	*world
	takes time.Duration
}

func (s distantStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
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
		newBudgetWorldWith(t, func(b *budgetWorld, c *Config) {
			w.configure(c)
			c.Reporter = b.reporter
			c.Store = jointStore{c.Store, b}
		})
		w.sync(1)
		r := &openRequest{w: w, ctx: context.WithoutCancel(t.Context())}
		if hasDeadline {
			r.ctx, r.cancel = context.WithTimeout(r.ctx, time.Hour) // timeLeft stands for this deadline
			t.Cleanup(r.cancel)
		}
		began := w.now
		r.note(w.e.Begin(r.ctx, w.now, enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=ann", 900)}}))
		w.want("no allowance comes", true, r.finish())
		if have := w.now - began; have != want {
			t.Errorf("with a deadline, %v: denied after %v, want %v", hasDeadline, have, want)
		}
	}
}
