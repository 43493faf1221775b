package decider

import (
	"context"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// The region has 45 of 100 as its standing share.
const advanceRules = `
domain: api
descriptors:
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 100, quota: {on_cold_start: admit}}}
  - {key: strict, rate_limit: {unit: minute, requests_per_unit: 100}}
  - {key: none, rate_limit: {unit: minute, requests_per_unit: 100, quota: {standing_share: 0, on_cold_start: admit}}}
  - {key: impatient, rate_limit: {unit: minute, requests_per_unit: 100, quota: {cold_start_wait: 0s, on_cold_start: admit}}}
`

func newAdvanceWorld(t testing.TB) *world {
	w := newWorld(t, advanceRules, func(c *Config) { c.Leases, c.Copies = hasty{}, true })
	w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	w.adopt(advanceRules)
	w.debts = true
	return w
}

func TestAdvances(t *testing.T) {
	grant := func(w *world) { w.grant("api|user=x", 1, 60, 100, 15*quota.Token) }
	for _, tc := range []struct {
		reason string
		before func(w *world)
		ask    []enforce.Descriptor
		over   bool
		level  int64 // of the first key, afterwards
		why    enforce.Reason
	}{
		{"within the share", nil, []enforce.Descriptor{d("user=x", 45)}, false, 0, enforce.StandingShare},
		{"more than the share", nil, []enforce.Descriptor{d("user=x", 80)}, false, -35, enforce.ColdStart},
		{"the rule does not say admit", nil, []enforce.Descriptor{d("strict=x", 80)}, true, 45, enforce.LeaseEmpty},
		{"nobody waits", nil, []enforce.Descriptor{d("impatient=x", 80)}, false, -35, enforce.ColdStart},
		{"no share at all", nil, []enforce.Descriptor{d("none=x", 7)}, false, -7, enforce.ColdStart},
		{"all that the limit can have", func(w *world) {
			w.decide(40, d("user=x"))
		}, []enforce.Descriptor{d("user=x", 60)}, false, -55, enforce.ColdStart},
		{"a token more", func(w *world) {
			w.decide(40, d("user=x"))
		}, []enforce.Descriptor{d("user=x", 61)}, true, 5, enforce.LeaseEmpty},
		{"another limit denies", nil, []enforce.Descriptor{d("user=x", 80), d("strict=x", 80)}, true, 45, enforce.LeaseEmpty},
		{"two that admit", nil, []enforce.Descriptor{d("user=x", 80), d("none=x", 1)}, false, -35, enforce.ColdStart},
		{"a part of the lease is there", grant, []enforce.Descriptor{d("user=x", 80)}, false, -20, enforce.ColdStart},
		{"the lease is there, and others have spent the rest", func(w *world) {
			grant(w)
			w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: "api|user=x"}})
		}, []enforce.Descriptor{d("user=x", 80)}, true, 60, enforce.GlobalExhausted},
		{"the share sleeps", func(w *world) {
			w.grant("api|user=x", 1, 1, 100, 0)
		}, []enforce.Descriptor{d("user=x", 80)}, false, -79, enforce.ColdStart},
		{"nobody will answer", func(w *world) {
			w.now += 11 * time.Second
		}, []enforce.Descriptor{d("user=x", 80)}, true, 45, enforce.CoordinatorUnreachable},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			w := newAdvanceWorld(t)
			if tc.before != nil {
				tc.before(w)
			}
			dec := w.want("it", tc.over, w.decide(1, tc.ask...))
			if have := dec.Statuses[0].Reason; have != tc.why {
				t.Errorf("have %s, want %s", have, tc.why)
			}
			look := w.e.Adoption().StandingAt(key(w, tc.ask[0]), w.time(), 0)
			if level := w.level(key(w, tc.ask[0]), look); level != quota.Tokens(tc.level)*quota.Token {
				t.Errorf("the bucket has %v, want %d", level, tc.level)
			}
		})
	}
}

// The coordinator hears of an advance at once, and as of one request.
func TestAnAdvanceIsDemand(t *testing.T) {
	w := newAdvanceWorld(t)
	w.want("admitted early", false, w.decide(80, d("impatient=x")))
	u := w.tracker.Collect(w.time())
	if w.wakes.Load() == 0 || len(u) != 1 || u[0].Admitted != 80*quota.Token || u[0].Denied != 0 || u[0].Level != -35*quota.Token {
		t.Errorf("have %d wakes, %+v", w.wakes.Load(), u)
	}
}

// crowd asks for the same key right before an advance is charged.
type crowd struct {
	*world
	cost quota.Tokens
}

func (c *crowd) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if t.Asks[0].Settle && c.cost > 0 {
		others := t.Asks[0]
		others.Cost, c.cost = c.cost, 0
		if _, err := c.world.Take(ctx,
			enforce.Take{Incarnation: t.Incarnation, Config: t.Config, Asks: append(t.Asks[:0:0], others)}); err != nil {
			return enforce.TakeResult{}, err
		}
	}
	return c.world.Take(ctx, t)
}

// What is not charged in full is denied: others have had the rest of the advance.
func TestAnAdvanceIsGivenOnce(t *testing.T) {
	w := newAdvanceWorld(t)
	w.e.cfg.Store = &crowd{w, 90 * quota.Token}
	dec := w.want("10 are left", true, w.decide(11, d("none=x")))
	if s := dec.Statuses[0]; s.Reason != enforce.LeaseEmpty || s.Retry != time.Second || s.Uncharged != 0 {
		t.Errorf("have %+v", s)
	}
	w = newAdvanceWorld(t)
	w.e.cfg.Store = &crowd{w, 90 * quota.Token}
	w.want("just enough", false, w.decide(10, d("none=x")))
}

// Whatever is asked for, however often the lease changes and the coordinator is away, one region
// admits no more than the whole limit and one burst: that is what it may owe.
func TestBoundOfAdvances(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		w := newAdvanceWorld(t)
		limit := quota.Capacity{Rate: quota.Rate{Tokens: 100 * quota.Token, Per: 60 * quota.Second}, Burst: 100 * quota.Token}
		audit := &auditor{limit: limit, level: 2 * limit.Burst, at: w.time()}
		audit.limit.Burst *= 2
		k, epoch, session := quota.Key("api|user=x"), quota.Epoch(0), quota.SessionID(1)
		for range rapid.IntRange(1, 60).Draw(rt, "steps") {
			w.now += time.Duration(rapid.SampledFrom([]int64{0, 0, 1, 20, 500, 5000, 70_000}).Draw(rt, "ms")) * time.Millisecond
			switch rapid.IntRange(0, 5).Draw(rt, "event") {
			case 0:
				session++
				w.connect(session)
				epoch = 0
			case 1:
				if w.e.connected(w.time()) {
					// The credit of a lease is a part of the limit that others do not have.
					epoch++
					w.grant(k, epoch, rapid.Int64Range(0, 100).Draw(rt, "percent"), 100, 0)
				}
			}
			cost := rapid.Uint32Range(1, 100).Draw(rt, "cost")
			if dec := w.decide(cost, d("user=x")); !dec.Over {
				if over := audit.admit(w.time(), quota.Whole(uint64(cost))); over > 0 {
					rt.Fatalf("%v tokens above the bound at %v", over, w.now)
				}
			}
		}
	})
}

// level is what the bucket of a key has.
func (w *world) level(k quota.Key, share bucket.Standing) quota.Tokens {
	_, v := w.store.Take(w.time(), []bucket.Ask{{Key: k, Standing: share}})
	return v[0].Level
}

// rush lets another request begin right before each advance is charged, as if all came at once.
type rush struct {
	*world
	next func()
}

func (r *rush) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if slices.ContainsFunc(t.Asks, func(a bucket.Ask) bool { return a.Settle }) {
		r.next()
	}
	return r.world.Take(ctx, t)
}

// If others have used up the advance, the request is denied, and its other limits get their tokens back.
func TestADeniedAdvanceChargesNoOtherLimit(t *testing.T) {
	r := &rush{}
	w := newWorld(t, `
domain: api
descriptors:
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 10, quota: {standing_share: 0, on_cold_start: admit, cold_start_wait: 0s}}}
  - {key: org, rate_limit: {unit: minute, requests_per_unit: 1000, quota: {standing_share: 1}}}
`, func(c *Config) { r.world = c.Store.(*world); c.Store = r })
	w.debts = true
	admitted, left := 0, 100
	r.next = func() {
		if left--; left >= 0 && !w.decide(1, d("user=a"), d("org=o")).Over {
			admitted++
		}
	}
	r.next()
	if have := int(w.decide(1, d("org=o", 0)).Statuses[0].Remaining); admitted == 0 || have != 1000-admitted {
		t.Errorf("%d requests are admitted, and %d of 1000 are left", admitted, have)
	}
}
