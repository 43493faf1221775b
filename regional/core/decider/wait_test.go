package decider

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider/internal/coldstart"
	"github.com/quorate/quorate/regional/enforce"
)

func TestColdStartWaitsForTheFirstLease(t *testing.T) {
	w := newWorld(t, leaseRules)
	w.onAwait = func(k quota.Key) error {
		w.now += 80 * time.Millisecond
		w.grant(k, 1, 3, 5, 3*quota.Token)
		return nil
	}
	dec := w.want("the lease comes", false, w.decide(1, d("tiny=x")))
	if s := dec.Statuses[0]; !dec.Waited || s.Reason != enforce.WithinLease || s.Remaining != 4 {
		t.Errorf("have %+v", dec)
	}
	if w.wakes.Load() != 1 || w.takes != 2 {
		t.Errorf("have %d wakes, %d takes, want 1 and 2", w.wakes.Load(), w.takes)
	}
	dec = w.want("no more waiting", false, w.decide(1, d("tiny=x")))
	if dec.Waited {
		t.Error("waited with a lease")
	}
}

// A region with nearly the whole limit waits too: the last tokens may be elsewhere.
func TestColdStartWaitsForTheLastTokens(t *testing.T) {
	w := newWorld(t, leaseRules)
	twoRegions(w)
	k := quota.Key("api|user=x")
	w.want("its share", false, w.decide(5, d("user=x")))
	w.grant(k, 1, 97, 100, 0)
	w.onAwait = func(quota.Key) error {
		w.grant(k, 2, 100, 100, 3*quota.Token)
		return nil
	}
	if dec := w.want("they come", false, w.decide(3, d("user=x"))); !dec.Waited {
		t.Errorf("have %+v, want a wait", dec)
	}
	w.want("there is nothing to wait for", true, w.decide(3, d("user=x")))
	if len(w.waited) != 1 {
		t.Errorf("waited for %v, want one wait", w.waited)
	}
}

// looksInVain is how often a request looks into the store if it waits as long as it may.
const looksInVain = int(rules.DefaultColdStartWait / pollInterval)

// Nothing wakes a request for these tokens. It finds them, and so the next request of its caller may wait, too.
func TestAWaitingRequestFindsTokensThatCameUnheard(t *testing.T) {
	const limit = "domain: api\ndescriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 20}}]"
	for reason, comes := range map[string]func(*world, quota.Key){
		"a lease that was applied before the wait began": func(w *world, k quota.Key) { w.grant(k, 2, 1, 2, quota.Token) },
		"the refill": func(*world, quota.Key) {},
	} {
		w := newWorld(t, limit)
		w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
		w.adopt(limit)
		w.grant("api|user=x", 1, 1, 2, 0)
		w.want("the share", false, w.decide(9, d("user=x")))
		w.onAwait = func(k quota.Key) error {
			comes(w, k)
			return errors.New("no assignment during the wait")
		}
		began := w.now
		w.want(reason, false, w.decide(1, d("user=x")))
		if waited := w.now - began; waited != pollInterval {
			t.Errorf("%s: want a wait of %v, have %v", reason, pollInterval, waited)
		}
		if dec := w.decide(2, d("user=x")); dec.Over || !dec.Waited {
			t.Errorf("%s: want the next request admitted after a wait, have %+v", reason, dec)
		}
	}
}

func TestColdStartWaitsOncePerKey(t *testing.T) {
	w := newWorld(t, leaseRules)
	waits := func() int { n := len(w.waited); w.waited = nil; return (n + looksInVain - 1) / looksInVain }

	dec := w.want("no lease comes", true, w.decide(1, d("tiny=x")))
	if dec.Retry != time.Second || waits() != 1 {
		t.Errorf("have %+v", dec)
	}
	w.want("not again", true, w.decide(1, d("tiny=x")))
	if waits() != 0 {
		t.Error("waited again within a second")
	}
	w.want("another key may wait", true, w.decide(1, d("tiny=y")))
	if waits() != 1 {
		t.Error("another key did not wait")
	}
	w.now += coldstart.ColdFor
	w.connect(1)
	w.want("later again", true, w.decide(1, d("tiny=x")))
	if waits() != 1 {
		t.Error("did not wait again after a pause")
	}
	w.want("a standing share that is spent", true, w.decide(50, d("user=x")))
	if waits() != 1 {
		t.Error("did not wait where the coordinator has more than the standing share")
	}
	w.want("wait of 0: denied at once", true, w.decide(1, d("patient=x")))
	w.want("denied for good beside it: no use", true, w.decide(1, d("tiny=z"), d("tiny=w", 6)))
	if waits() != 0 {
		t.Errorf("waited for %v", w.waited)
	}
	w.want("a look is denied, too, if there is nothing", true, w.decide(1, d("tiny=v", 0)))
	if waits() != 1 {
		t.Error("a look did not wait")
	}
	w.now += 11 * time.Second
	w.want("cut off: nobody will answer", true, w.decide(1, d("tiny=u")))
	if waits() != 0 {
		t.Errorf("waited for %v", w.waited)
	}
}

// A wait that ended because the caller has no more time is the last one: without that, a
// request would ask the store again and again until its deadline.
func TestAWaitWithoutALeaseIsTheLast(t *testing.T) {
	w := newWorld(t, leaseRules, func(c *Config) { c.Leases = hasty{} })
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, why := range []string{"no time", "gone"} {
		w.takes = 0
		dec, err := w.e.Decide(ctx, w.now,
			enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("tiny=" + why)}})
		if w.takes > 3 || err == nil && (!dec.Over || dec.Retry != retryGuess) {
			t.Errorf("%s: have %d takes, %+v, %v", why, w.takes, dec, err)
		}
		cancel()
	}
}

// hasty never waits.
type hasty struct{}

func (hasty) Await(context.Context, []quota.Key, time.Duration) (time.Duration, bool) {
	return 0, false
}

// A first lease may be a part of what the key needs, with more behind it.
func TestColdStartWaitsUntilTheLeaseIsLargeEnough(t *testing.T) {
	w := newWorld(t, leaseRules)
	epoch := quota.Epoch(0)
	w.onAwait = func(k quota.Key) error {
		w.now += 60 * time.Millisecond
		epoch++
		w.grant(k, epoch, int64(epoch)*9, 100, 9*quota.Token)
		return nil
	}
	dec := w.want("with the sixth one", false, w.decide(50, d("user=x")))
	if !dec.Waited || epoch != 6 {
		t.Errorf("have %d leases, %+v", epoch, dec)
	}
	epoch = 0
	dec = w.want("until the time is over", true, w.decide(90, d("user=y")))
	if epoch != 9 || dec.Retry != retryGuess {
		t.Errorf("have %d leases, retry %v", epoch, dec.Retry)
	}
}

// The region has a lease and has spent it. With half of the limit it may get more; what the
// others hold is worth a wait, unless the own tokens come as soon.
func TestADenialOnALeaseWaitsWhenMoreMayCome(t *testing.T) {
	const rules = `
domain: api
descriptors:
  - {key: minute, rate_limit: {unit: minute, requests_per_unit: 100}}
  - {key: second, rate_limit: {unit: second, requests_per_unit: 100}}
  - {key: day, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window}}}
  - {key: shadow, shadow_mode: true, rate_limit: {unit: minute, requests_per_unit: 100}}
`
	for _, tc := range []struct {
		reason  string
		key     string
		percent int64 // of the limit in the lease; the standing share has 45
		waits   bool
	}{
		{"more than the share", "minute", 50, true},
		{"others have half of a second's limit", "second", 50, true},
		{"others have little, and a token comes within a second", "second", 80, false},
		{"the last tokens may be elsewhere", "minute", 90, true},
		{"the share sleeps", "minute", 10, true},
		{"the share sleeps, and a token comes within a second", "second", 10, true},
		{"a part of a window", "day", 50, true},
		{"a shadow rule denies nobody", "shadow", 50, false},
		{"but counts what would be denied: the share sleeps", "shadow", 10, true},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			w := newWorld(t, rules)
			w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
			w.adopt(rules)
			one := d(tc.key + "=x")
			k := key(w, one)
			if tc.key == "day" {
				_, k = w.window(one)
			}
			w.grant(k, 1, tc.percent, 100, 0)
			if rec, _ := w.store.Read(k); rec.Level >= quota.Token {
				w.want("what the lease has", false, w.decide(uint32(rec.Level.Floor()), one))
			}
			dec := w.decide(1, one)
			if s := dec.Statuses[0]; dec.Waited != tc.waits || !dec.Waited && !s.Over && !s.Shadowed {
				t.Errorf("waited %v, want %v: %+v", dec.Waited, tc.waits, s)
			}
		})
	}
}

// A shadow rule that says "denied" for lack of a first lease would count what would not
// happen.
func TestAShadowRuleWaitsForItsLease(t *testing.T) {
	w := newWorld(t, leaseRules+`
  - {key: quiet, shadow_mode: true, rate_limit: {unit: minute, requests_per_unit: 5, quota: {standing_share: 0.1}}}
`)
	w.onAwait = func(k quota.Key) error {
		w.now += 80 * time.Millisecond
		w.grant(k, 1, 3, 5, 3*quota.Token)
		return nil
	}
	dec := w.want("never denied", false, w.decide(1, d("quiet=x")))
	if s := dec.Statuses[0]; !dec.Waited || s.Shadowed || s.Reason != enforce.WithinLease || s.Remaining != 4 {
		t.Errorf("have %+v", dec)
	}
	if len(w.seen) != 2 || w.seen[0].Admitted || !w.seen[1].Admitted {
		t.Errorf("the demand has heard %+v", w.seen)
	}
	w.now += coldstart.ColdFor
	w.connect(1)
	dec = w.want("nor when it is over", false, w.decide(4, d("quiet=x")))
	if s := dec.Statuses[0]; dec.Waited || !s.Shadowed {
		t.Errorf("have %+v", dec)
	}
	if dec := w.want("denied by another rule", true, w.decide(1, d("user=y", 101), d("quiet=y"))); dec.Waited {
		t.Errorf("waited for a shadow rule: %+v", dec)
	}
}

func TestColdStartBoundsItsWaiters(t *testing.T) {
	w := newWorld(t, leaseRules, func(c *Config) { c.MaxWaiting = 2 })
	inner := enforce.Decision{}
	depth, seen := 0, map[quota.Key]bool{}
	w.onAwait = func(k quota.Key) error {
		if seen[k] {
			return errors.New("still no lease")
		}
		seen[k] = true
		depth++
		w.mu.Unlock()
		inner = w.decide(1, d(fmt.Sprintf("tiny=%d", depth)))
		w.mu.Lock()
		return errors.New("no lease arrived")
	}
	w.want("first", true, w.decide(1, d("tiny=x")))
	if depth != 2 || !inner.Over {
		t.Errorf("have %d waiting, want 2", depth)
	}
	if w.waiting() != 0 {
		t.Errorf("have %d still counted as waiting", w.waiting())
	}
}

func TestACrowdThatWaitsForFirstLeasesLooksLessOften(t *testing.T) {
	w := newWorld(t, leaseRules)
	for i := range 3 * maxPollers {
		req := enforce.Request{Domain: "api", Hits: 1, Descriptors: []enforce.Descriptor{d(fmt.Sprint("tiny=", i))}}
		_, wait, err := w.e.Begin(t.Context(), w.now, req)
		if want := pollInterval * time.Duration(1+i/maxPollers); wait == nil || wait.Most != want {
			t.Fatalf("request %d has %+v and %v, want a wait of %v", i, wait, err, want)
		}
	}
}

// One client that is over its limit does not take all places of requests that wait.
func TestABusyKeyLeavesPlacesToOthers(t *testing.T) {
	w := newWorld(t, leaseRules, func(c *Config) { c.MaxWaiting = 8 })
	wait := func(user string) *Wait {
		_, wait, err := w.e.Begin(t.Context(), w.now,
			enforce.Request{Domain: "api", Hits: 1, Descriptors: []enforce.Descriptor{d("tiny=" + user)}})
		if err != nil {
			t.Fatal(err)
		}
		return wait
	}
	var waiting []*Wait
	for range 20 {
		if one := wait("x"); one != nil {
			waiting = append(waiting, one)
		}
	}
	other := wait("y")
	if len(waiting) != 3 || other == nil {
		t.Fatalf("have %d waiting for one key and %v for another, want 3 of 8, and one", len(waiting), other)
	}
	for _, one := range append(waiting, other) {
		if _, _, err := one.Resume(t.Context(), rules.DefaultColdStartWait, false); err != nil {
			t.Fatal(err)
		}
	}
	if w.waiting() != 0 {
		t.Errorf("have %d still counted as waiting", w.waiting())
	}
}

// The rule is over in a region that has a small lease, because others need more.
func TestAShadowRuleDelaysFewRequests(t *testing.T) {
	const rules = `
domain: api
descriptors:
  - {key: shadow, shadow_mode: true, rate_limit: {unit: minute, requests_per_unit: 100}}
`
	for _, agents := range []int{1, 3} {
		w := newWorld(t, rules, copying)
		w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
		w.adopt(rules)
		one := d("shadow=x")
		w.grant(key(w, one), 1, 10, 100, 0)
		type pending struct {
			wait       *Wait
			began, due time.Duration
			since      time.Duration
		}
		var queue []pending
		n, delayed := 0, 0
		done := func(began time.Duration) {
			n++
			if w.now-began >= 100*time.Millisecond {
				delayed++
			}
		}
		begin := w.now
		for w.now < begin+30*time.Second {
			w.now += 20 * time.Millisecond
			if (w.now-begin)%time.Second == 0 {
				w.connect(1)
			}
			w.e.SetView(View{Region: w.store.State(w.time()).Region, Now: w.time(), At: w.now, Agents: agents})
			var rest []pending
			for _, p := range queue {
				if p.due > w.now {
					rest = append(rest, p)
					continue
				}
				_, again, err := p.wait.Resume(context.Background(), w.now-p.since, false)
				if err != nil {
					t.Fatal(err)
				}
				if again == nil {
					done(p.began)
				} else {
					rest = append(rest, pending{again, p.began, w.now + again.Most, w.now})
				}
			}
			queue = rest
			if w.now > begin+29*time.Second {
				continue
			}
			dec, wait, err := w.e.Begin(context.Background(), w.now,
				enforce.Request{Domain: "api", Hits: 1, Descriptors: []enforce.Descriptor{one}})
			if err != nil || dec.Over {
				t.Fatal(err, dec)
			}
			if wait == nil {
				done(w.now)
			} else {
				queue = append(queue, pending{wait, w.now, w.now + wait.Most, w.now})
			}
		}
		if delayed > n/10 {
			t.Errorf("%d agents: a rule that denies nobody delays %d of %d requests", agents, delayed, n)
		}
	}
}

// A request has waited for leases of two limits, and only one has come. Nobody waits any more then.
func TestNobodyWaitsAfterADenial(t *testing.T) {
	w := newWorld(t, `
domain: api
descriptors:
  - key: user
    rate_limits:
      - {name: a, unit: minute, requests_per_unit: 100, quota: {standing_share: 0}}
      - {name: b, unit: day, requests_per_unit: 1000, quota: {standing_share: 0}}
`)
	w.onAwait = func(k quota.Key) error {
		w.now += 80 * time.Millisecond
		if strings.HasSuffix(string(k), "b") {
			return errors.New("no lease")
		}
		w.grant(k, 1, 1, 2, 3*quota.Token)
		return nil
	}
	w.want("one lease is missing", true, w.decide(1, d("user=x")))
	for _, u := range w.tracker.Collect(w.time()) {
		if u.Undecided != 0 {
			t.Errorf("%s: %v tokens are still waited for", u.Key, u.Undecided)
		}
	}
}
