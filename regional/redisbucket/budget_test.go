package redisbucket

import (
	"context"
	"maps"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const budgetRules = `
domain: api
descriptors:
- {key: user, rate_limit: {unit: day, requests_per_unit: 1000, quota: {standing_share: 1}}}
- {key: ip, rate_limit: {unit: day, requests_per_unit: 1000, quota: {standing_share: 1}}}
- key: two
  rate_limits:
  - {name: hourly, unit: hour, requests_per_unit: 100, quota: {standing_share: 1}}
  - {name: daily, unit: day, requests_per_unit: 1000, quota: {standing_share: 1}}
- {key: dark, shadow_mode: true, rate_limit: {unit: day, requests_per_unit: 1000, quota: {standing_share: 1}}}
- {key: spent, rate_limit: {unit: day, requests_per_unit: 1, quota: {standing_share: 1}}}
- {key: zero, rate_limit: {unit: day, requests_per_unit: 0}}
- {key: free, rate_limit: {unlimited: true}}
`

// executed returns how often the server has executed each command, those called
// by scripts included and INFO itself not.
func executed(t *testing.T, r *redistest.Server) map[string]int {
	t.Helper()
	info, err := r.Do("INFO", "commandstats")
	if err != nil {
		t.Fatal(err)
	}
	n := make(map[string]int)
	for line := range strings.Lines(info) {
		rest, ok := strings.CutPrefix(line, "cmdstat_")
		name, rest, found := strings.Cut(rest, ":calls=")
		if count, _, _ := strings.Cut(rest, ","); ok && found && name != "info" {
			if n[name], err = strconv.Atoi(count); err != nil {
				t.Fatal(err)
			}
		}
	}
	return n
}

// enforcerOn returns an enforcer on s that has adopted doc, without any loop beside it.
func enforcerOn(t *testing.T, s *Store, doc string) *decider.Enforcer {
	t.Helper()
	ctx := t.Context()
	c := quota.Config{
		Version: 1, Cluster: quota.NewestVersion, Budgets: true,
		Sources: []quota.Source{{Name: "rules.yaml", Text: doc}}, Shares: quota.Shares{{Region: "eu", Weight: 1}},
	}
	blob, err := lease.Encode(c, "eu", nil)
	if err != nil {
		t.Fatal(err)
	}
	st := state(t, s)
	if err := s.MarkFirst(ctx, st.Incarnation); err != nil {
		t.Fatal(err)
	}
	if err := s.Adopt(ctx, st.Incarnation, c.Version, blob); err != nil {
		t.Fatal(err)
	}
	st = connected(t, s)
	cur, prev, err := s.Config(ctx)
	if err != nil {
		t.Fatal(err)
	}
	a, err := lease.Adopt("eu", st, cur, prev)
	if err != nil {
		t.Fatal(err)
	}
	e := decider.New(decider.Config{Store: s})
	e.Adopt(a)
	e.SetView(decider.View{Region: st.Region, Now: st.Now, Agents: 1})
	return e
}

// Redis answers after more than redis_timeout: once, or all the time because it has much to
// do. Nobody is denied for that, and each request is charged once.
func TestASlowAnswerIsNoDenial(t *testing.T) {
	p := newProxy(t, shared.Addr())
	s := openAt(t, p.url(), func(c *Config) { c.Budget, c.Patience = time.Millisecond, patient })
	e := enforcerOn(t, s, budgetRules)
	decide := func(user string) {
		req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{{Entries: []rules.Entry{{Key: "user", Value: user}}}}}
		if d, err := e.Decide(context.Background(), time.Hour, req); err != nil || d.Over || d.Degraded { // it never ends
			t.Errorf("user %s: have %+v, %v", user, d, err)
		}
	}
	p.delay.Store(int64(20 * time.Millisecond))
	decide("one")
	decide("one")
	var wg sync.WaitGroup
	for i := range 1000 {
		wg.Go(func() { decide(strconv.Itoa(i)) })
	}
	wg.Wait()
	req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{{Entries: []rules.Entry{{Key: "user", Value: "one"}}}}}
	if d, err := e.Decide(t.Context(), time.Hour, req); err != nil || d.Statuses[0].Remaining != 997 {
		t.Errorf("after 3 requests of 1000 a day: have %+v, %v", d, err)
	}
}

// An operator whose Redis is slow sets a long redis_timeout. The connection must not give up before that.
func TestALongBudgetIsWaitedFor(t *testing.T) {
	p := newProxy(t, shared.Addr())
	s := openAt(t, p.url(), func(c *Config) { c.Timeout = 0 }) // the default
	st := state(t, s)
	p.delay.Store(int64(300 * time.Millisecond))
	if res := take(t, s, of(st, ask("k", 1, full(per(10, quota.Second, 10))))); !res.Admitted {
		t.Errorf("have %+v", res)
	}
}

// A longer wait ends before the caller's deadline, so that on_store_failure is heard.
func TestALongerWaitEndsBeforeTheDeadline(t *testing.T) {
	if have := beforeDeadline(t.Context(), time.Second); have != time.Second {
		t.Errorf("without a deadline: have %v", have)
	}
	for _, left := range []time.Duration{0, 50 * time.Millisecond, time.Hour} {
		ctx, cancel := context.WithTimeout(t.Context(), left)
		if have := beforeDeadline(ctx, time.Minute); have > max(0, left-answerTime) || left == time.Hour && have != time.Minute {
			t.Errorf("%v before the deadline: have %v", left, have)
		}
		cancel()
	}
}

// One decision is one script call, however many limits it counts; only shadow
// rules, which must never deny, have a call of their own.
func TestCommandBudgetOfADecision(t *testing.T) {
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	e := enforcerOn(t, s, budgetRules)
	decide := func(over bool, keys ...string) {
		t.Helper()
		req := enforce.Request{Domain: "api"}
		for _, k := range keys {
			req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: []rules.Entry{{Key: k, Value: "x"}}})
		}
		d, err := e.Decide(t.Context(), time.Hour, req)
		if err != nil || d.Over != over || d.Degraded {
			t.Fatalf("%v: have %+v, %v, want over %v", keys, d, err, over)
		}
	}
	decide(false, "spent")
	for _, tc := range []struct {
		reason string
		keys   []string
		over   bool
		want   map[string]int
	}{
		{"one limit", []string{"user"}, false, map[string]int{"evalsha": 1, "time": 1, "hmget": 1, "get": 1, "set": 1}},
		{"two descriptors", []string{"user", "ip"}, false, map[string]int{"evalsha": 1, "time": 1, "hmget": 1, "get": 2, "set": 2}},
		{"two limits of one rule", []string{"two"}, false, map[string]int{"evalsha": 1, "time": 1, "hmget": 1, "get": 2, "set": 2}},
		{"the same descriptor twice", []string{"user", "user"}, false, map[string]int{"evalsha": 1, "time": 1, "hmget": 1, "get": 1, "set": 1}},
		{"a denial writes nothing", []string{"user", "spent"}, true, map[string]int{"evalsha": 1, "time": 1, "hmget": 1, "get": 2}},
		{"a shadow rule beside it", []string{"user", "dark"}, false, map[string]int{"evalsha": 2, "time": 2, "hmget": 2, "get": 2, "set": 2}},
		{"nothing to count", []string{"zero", "free", "nobody"}, true, map[string]int{}},
	} {
		before := executed(t, r)
		decide(tc.over, tc.keys...)
		have := executed(t, r)
		for name, n := range before {
			if have[name] -= n; have[name] == 0 {
				delete(have, name)
			}
		}
		if !maps.Equal(have, tc.want) {
			t.Errorf("%s: have %v, want %v", tc.reason, have, tc.want)
		}
	}
}
