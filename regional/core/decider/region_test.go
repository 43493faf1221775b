package decider

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// leaseRules have small standing shares, so that a region soon needs more.
const leaseRules = `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: minute, requests_per_unit: 100, quota: {standing_share: 0.1}}
  - key: tiny
    rate_limit: {unit: minute, requests_per_unit: 5, quota: {standing_share: 0.1}}
  - key: patient
    rate_limit: {unit: minute, requests_per_unit: 5, quota: {standing_share: 0.1, cold_start_wait: 0s}}
  - key: hold
    rate_limit: {unit: minute, requests_per_unit: 100, quota: {standing_share: 0.1, on_disconnect: hold}}
  - key: deny
    rate_limit: {unit: minute, requests_per_unit: 100, quota: {standing_share: 0.1, on_disconnect: deny}}
  - key: allow
    rate_limit: {unit: minute, requests_per_unit: 100, quota: {standing_share: 0.1, on_disconnect: allow}}
`

// The region "eu" has half of what the rules give to standing shares: 5 of 100.
func twoRegions(w *world) {
	w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	w.adopt(leaseRules)
}

func TestReasons(t *testing.T) {
	for _, c := range []struct {
		name string
		key  string
		play func(w *world, k quota.Key)
		hits uint32
		over bool
		want enforce.Reason
	}{
		{"a lease has it", "user", func(w *world, k quota.Key) {
			w.grant(k, 1, 1, 2, 20*quota.Token)
		}, 10, false, enforce.WithinLease},
		{"the lease is empty", "user", func(w *world, k quota.Key) { w.grant(k, 1, 1, 2, 0) }, 10, true, enforce.LeaseEmpty},
		{"the lease is nearly all that can be had, and empty", "user",
			func(w *world, k quota.Key) { w.grant(k, 1, 90, 100, 0) }, 10, true, enforce.GlobalExhausted},
		{"the standing share has it", "user", func(*world, quota.Key) {}, 5, false, enforce.StandingShare},
		{"the standing share is too small, connected", "user", func(*world, quota.Key) {}, 6, true, enforce.LeaseEmpty},
		{"no standing share, connected", "patient", func(*world, quota.Key) {}, 1, true, enforce.LeaseEmpty},
		{"standing share, cut off", "user", func(w *world, k quota.Key) {
			w.now += 11 * time.Second
		}, 5, false, enforce.StandingShare},
		{"standing share too small, cut off", "user", func(w *world, k quota.Key) {
			w.now += 11 * time.Second
		}, 6, true, enforce.CoordinatorUnreachable},
		{"no standing share, cut off", "tiny", func(w *world, k quota.Key) {
			w.now += 11 * time.Second
		}, 1, true, enforce.CoordinatorUnreachable},
		{"hold, cut off", "hold", func(w *world, k quota.Key) {
			w.grant(k, 1, 1, 2, 20*quota.Token)
			w.now += 11 * time.Second
		}, 10, false, enforce.CoordinatorUnreachable},
		{"hold, cut off and spent", "hold", func(w *world, k quota.Key) {
			w.grant(k, 1, 1, 2, 0)
			w.now += 11 * time.Second
		}, 40, true, enforce.CoordinatorUnreachable},
		{"deny, cut off", "deny", func(w *world, k quota.Key) {
			w.now += 11 * time.Second
		}, 1, true, enforce.CoordinatorUnreachable},
		{"allow, cut off", "allow", func(w *world, k quota.Key) {
			w.now += 11 * time.Second
		}, 100, false, enforce.CoordinatorUnreachable},
		{"deny, connected", "deny", func(*world, quota.Key) {}, 1, false, enforce.StandingShare},
		{
			"store away", "user", func(w *world, k quota.Key) { w.fail = enforce.ErrStoreDown }, 1, false, enforce.StoreDegraded,
		},
		{"store away, nothing accrued yet", "user", func(w *world, k quota.Key) {
			w.adopt(withLocalFallback(leaseRules))
			w.fail = enforce.ErrStoreDown
		}, 1, true, enforce.StoreDegraded},
		{"larger than the limit", "user", func(*world, quota.Key) {}, 101, true, enforce.BurstExceeded},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, leaseRules)
			twoRegions(w)
			req := d(c.key + "=x")
			c.play(w, key(w, req))
			dec := w.want(c.name, c.over, w.decide(c.hits, req))
			s := dec.Statuses[0]
			if s.Reason != c.want {
				t.Errorf("reason: have %q, want %q", s.Reason, c.want)
			}
			if c.over && dec.Retry <= 0 {
				t.Errorf("a denial must say how long to wait")
			}
		})
	}
}

func TestRetryIsWhenTheCostFits(t *testing.T) {
	w := newWorld(t, standingRules)
	w.decide(8, d("user=a"))
	dec := w.want("ask 5", true, w.decide(5, d("user=a")))
	if want := 18 * time.Second; dec.Retry != want {
		t.Fatalf("have %v, want %v", dec.Retry, want)
	}
	w.now += dec.Retry - time.Microsecond
	w.connect(2)
	w.want("a microsecond early", true, w.decide(5, d("user=a")))
	w.now += time.Microsecond
	w.want("at the time", false, w.decide(5, d("user=a")))
}

// K82: waiting exactly as long as was said, in whole seconds rounded up, is
// enough, and never more than a second too long.
func TestK82RetrySecondsAreEnough(t *testing.T) {
	w := newWorld(t, `
domain: api
descriptors:
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 7, quota: {standing_share: 1}}}
`)
	denied := 0
	for i := range 300 {
		w.connect(quota.SessionID(i + 2))
		hits := uint32(i%7 + 1)
		dec := w.decide(hits, d("user=a"))
		w.now += time.Duration(i%11) * 137 * time.Millisecond
		if !dec.Over {
			continue
		}
		denied++
		w.now += (dec.Retry + time.Second - 1) / time.Second * time.Second
		w.want(fmt.Sprintf("hit %d after waiting %v", i, dec.Retry), false, w.decide(hits, d("user=a")))
	}
	if denied < 100 {
		t.Errorf("only %d denials", denied)
	}
}

// Whoever is denied all the time is told at first that more may come, and then when the
// region's part refills.
func TestRetryOfALeaseThatStaysSmall(t *testing.T) {
	w := newWorld(t, leaseRules)
	w.grant(key(w, d("tiny=x")), 1, 2, 5, 0) // a token in 30 s
	began := w.now
	for _, tc := range []struct {
		after time.Duration
		waits bool
		want  time.Duration
	}{
		{0, true, retryGuess},
		{600 * time.Millisecond, false, retryGuess},
		{5 * time.Second, true, retryGuess},
		{10 * time.Second, true, 30*time.Second - 10*time.Second - 500*time.Millisecond},
		{10600 * time.Millisecond, false, 30*time.Second - 10600*time.Millisecond},
		{15 * time.Second, true, 15*time.Second - 500*time.Millisecond},
	} {
		w.now = began + tc.after
		w.connect(1)
		dec := w.want("denied", true, w.decide(1, d("tiny=x")))
		if dec.Waited != tc.waits || dec.Retry != tc.want {
			t.Errorf("after %v: waited %v, retry %v, want %v and %v", tc.after, dec.Waited, dec.Retry, tc.waits, tc.want)
		}
	}
	w.now = began + time.Minute
	w.connect(1)
	w.want("it has refilled", false, w.decide(2, d("tiny=x")))
	if dec := w.want("it was quiet, so more may come", true, w.decide(1, d("tiny=x"))); !dec.Waited || dec.Retry != retryGuess {
		t.Errorf("have %+v", dec)
	}
}

// Whoever cannot block begins, waits by other means, and resumes.
func TestBeginAndResumeAreDecideInTwoSteps(t *testing.T) {
	w := newWorld(t, leaseRules, func(c *Config) { c.Leases = nil })
	begin := func(what string, descriptors ...enforce.Descriptor) (enforce.Decision, *Wait) {
		dec, wait, err := w.e.Begin(t.Context(), w.now, enforce.Request{Domain: "api", Descriptors: descriptors})
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		return dec, wait
	}
	_, wait := begin("a key without a lease", d("tiny=x"))
	if wait == nil || w.waiting() != 1 {
		t.Fatalf("have wait %v, %d active, want one", wait, w.waiting())
	}
	if len(wait.Keys) != 1 || wait.Most <= 0 {
		t.Fatalf("have to wait for %q, %v at most", wait.Keys, wait.Most)
	}
	w.now += 80 * time.Millisecond
	w.grant(wait.Keys[0], 1, 3, 5, 3*quota.Token)
	dec, again, err := wait.Resume(t.Context(), 80*time.Millisecond, true)
	if err != nil || again != nil || dec.Over || !dec.Waited || w.waiting() != 0 {
		t.Errorf("with a lease: have %+v, wait %v, error %v, %d active", dec, again, err, w.waiting())
	}
	if dec, wait := begin("a key with a lease", d("tiny=x")); wait != nil || dec.Over || dec.Waited {
		t.Errorf("a key with a lease: have %+v, wait %v", dec, wait)
	}
	_, wait = begin("another key", d("tiny=y"))
	if dec, again, err := wait.Resume(t.Context(), 0, false); err != nil || again != nil || !dec.Over || !dec.Waited {
		t.Errorf("without a lease: have %+v, wait %v, error %v", dec, again, err)
	}
	if dec := w.decide(1, d("tiny=z")); !dec.Over || dec.Waited {
		t.Errorf("Decide without Config.Leases waits for nobody: have %+v", dec)
	}
}

func TestAStaleViewIsRefreshed(t *testing.T) {
	w := newWorld(t, leaseRules)
	old := w.e.Adoption()
	w.adopt(standingRules)
	w.e.Adopt(old)
	dec := w.want("by the new rules", false, w.decide(10, d("user=a")))
	if dec.Degraded || w.refreshes != 1 || dec.Statuses[0].Limit.RequestsPerUnit != 10 {
		t.Errorf("have %+v after %d refreshes", dec, w.refreshes)
	}

	// A region that this agent cannot follow: the fallback answers, and the
	// region's state is not read for every request.
	w.refreshes = 0
	w.fail = fmt.Errorf("take: %w", enforce.ErrStale)
	for range 10 {
		dec = w.decide(1, d("user=a"))
		if !dec.Degraded {
			t.Error("not degraded")
		}
	}
	if w.refreshes != 10*maxRestarts {
		// Each refresh makes a new adoption, so each may help.
		t.Errorf("have %d refreshes", w.refreshes)
	}
	w = newWorld(t, leaseRules, func(c *Config) { c.Refresh = func(context.Context) error { return errors.New("no") } })
	w.e.cfg.Refresh = func(context.Context) error { w.refreshes++; return errors.New("no") }
	w.fail = enforce.ErrStale
	for range 10 {
		w.decide(1, d("user=a"))
	}
	if w.refreshes != 1 {
		t.Errorf("have %d refreshes that fail, want 1", w.refreshes)
	}
}

// While a request waits, its agent adopts one edit, and another agent of the region adopts the next. The store is
// healthy, so the request must not be decided from memory, where a full bucket would exceed a strict limit.
func TestTwoEditsDuringAWaitStartNoOutage(t *testing.T) {
	w := newWorld(t, leaseRules)
	w.onAwait = func(k quota.Key) error {
		w.now += 80 * time.Millisecond
		w.adopt(leaseRules)
		first := w.e.Adoption()
		w.adopt(leaseRules)
		w.grant(k, 1, 3, 5, 3*quota.Token)
		w.e.Adopt(first)
		return nil
	}
	dec := w.decide(1, d("tiny=x"))
	if !dec.Waited || dec.Degraded || dec.Statuses[0].Reason != enforce.WithinLease {
		t.Errorf("have %+v, want it admitted by the lease after a wait", dec)
	}
	if w.e.outage.Down() {
		t.Error("an outage has begun")
	}
}

func TestUnknownOutcomeIsNotSentAgain(t *testing.T) {
	w := newWorld(t, withLocalFallback(standingRules))
	w.lost = context.DeadlineExceeded
	dec := w.want("the answer is lost", true, w.decide(4, d("user=a")))
	if w.takes != 1 || dec.Statuses[0].Reason != enforce.StoreDegraded {
		t.Errorf("have %d takes, %+v", w.takes, dec)
	}
	w.lost = nil
	if have := w.decide(1, d("user=a", 0)).Statuses[0].Remaining; have != 6 {
		t.Errorf("the lost take counts as spent: have %d left, want 6", have)
	}
}

func TestCancelledRequestHasNoAnswer(t *testing.T) {
	w := newWorld(t, standingRules)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	w.fail = context.Canceled
	_, err := w.e.Decide(ctx, w.now, enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=a")}})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("have %v", err)
	}
}

// Demand is what arrives: admitted and denied, not what other rules denied.
func TestDemandIsReported(t *testing.T) {
	w := newWorld(t, withLocalFallback(`
domain: api
descriptors:
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 100, quota: {standing_share: 1}}}
  - {key: few, rate_limit: {unit: minute, requests_per_unit: 1, quota: {standing_share: 1}}}
  - {key: dark, shadow_mode: true, rate_limit: {unit: minute, requests_per_unit: 1, quota: {standing_share: 1}}}
`))
	for range 3 {
		w.decide(1, d("user=a"), d("few=x"), d("dark=x"))
	}
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"), d("few=x"))
	usage := w.tracker.Collect(1)
	want := map[quota.Key][2]quota.Tokens{
		"api|user=a": {quota.Token, quota.Token}, "api|few=x": {quota.Token, 3 * quota.Token}, "api|dark=x": {quota.Token, 2 * quota.Token},
	}
	for _, u := range usage {
		if have := [2]quota.Tokens{u.Admitted, u.Denied}; have != want[u.Key] {
			t.Errorf("%s: have admitted, denied %v, want %v", u.Key, have, want[u.Key])
		}
		if u.Burst == 0 {
			t.Errorf("%s: the last known burst is lost", u.Key)
		}
	}
	if len(usage) != 3 {
		t.Errorf("have %d keys", len(usage))
	}
}

func TestDecideIsSafeForConcurrentUse(t *testing.T) {
	w := newWorld(t, standingRules)
	w.e.cfg.Demand = w.tracker
	var mu sync.Mutex
	admitted := 0
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 100 {
				dec, err := w.e.Decide(context.Background(), w.now,
					enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=a"), d("open=x")}})
				mu.Lock()
				if err == nil && !dec.Over {
					admitted++
				}
				mu.Unlock()
			}
		})
	}
	for range 50 {
		w.mu.Lock()
		w.e.SetView(View{Region: w.store.State(w.time()).Region, Now: w.time(), Agents: 2})
		w.mu.Unlock()
	}
	wg.Wait()
	if admitted != 10 {
		t.Errorf("have %d admitted, want 10", admitted)
	}
}

func TestHostileRequests(t *testing.T) {
	w := newWorld(t, standingRules)
	var many []enforce.Descriptor
	for i := range enforce.MaxDescriptors {
		many = append(many, d(fmt.Sprintf("user=%d", i%(enforce.MaxDescriptors/2)), 1))
	}
	dec := w.want("as many descriptors as there may be", false, w.decide(1, many...))
	if len(dec.Statuses) != enforce.MaxDescriptors || len(w.asked[0]) != enforce.MaxDescriptors/2 {
		t.Errorf("have %d statuses, %d asks", len(dec.Statuses), len(w.asked[0]))
	}
	long := slices.Repeat([]byte("{}\n\xff"), 1024)
	w.want("4 KiB of anything", false, w.decide(1, d("user="+string(long))))
	w.want("no entries", false, w.decide(1, enforce.Descriptor{}))
}
