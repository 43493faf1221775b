//go:build clients

package clients

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// call has the settings of a client, and one call of it. Hits is also the estimate and the actual cost.
type call struct {
	URL       string `json:"url"`
	OnFailure string `json:"on_failure"`
	Token     string `json:"token"`
	TimeoutMS int    `json:"timeout_ms"`

	Word        string              `json:"word"`
	Descriptors []map[string]string `json:"descriptors"`
	Hits        int                 `json:"hits"`
	Override    string              `json:"override,omitempty"`
	MostMS      int                 `json:"most_ms"`
	Reservation string              `json:"reservation"`
	// Each and Overrides replace Hits and Override.
	Each      []int     `json:"each,omitempty"`
	Overrides []*string `json:"overrides,omitempty"`
}

// result is a decision, a settlement, or the error for a mistake.
type result struct {
	Allowed, Never                     bool
	Reason, Rule, Reservation, Failure string
	Remaining                          *int
	DelayMS, RetryAfterMS              float64
	Headers                            map[string]string
	Outcome, Invalid                   string
	Charged, Refunded                  int
	Unmatched                          []int
}

// caller has the URLs of a program, of an agent, and of a port where nobody listens.
type caller struct{ program, agent, nobody string }

// do makes a call. By default its client has the agent, the token and much time, and fails open.
func (c caller) do(t *testing.T, q call) (r result) {
	t.Helper()
	q.URL, q.OnFailure = cmp.Or(q.URL, c.agent+"/"), cmp.Or(q.OnFailure, "allow")
	q.Token, q.TimeoutMS = cmp.Or(q.Token, token+"\n"), cmp.Or(q.TimeoutMS, 60_000)
	body, err := json.Marshal(q)
	must(t, err)
	resp, err := http.Post(c.program, "application/json", bytes.NewReader(body))
	must(t, err)
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&r); err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%s: have %s, %v", body, resp.Status, err)
	}
	return r
}

// mine returns a descriptor that no other test has.
func mine(t *testing.T, key string) []map[string]string {
	return []map[string]string{{key: t.Name()}}
}

func expect(t *testing.T, what string, have result, ok bool) {
	t.Helper()
	if !ok {
		t.Errorf("%s: have %+v", what, have)
	}
}

func testCalls(t *testing.T, c caller) {
	t.Run("check", c.check)
	t.Run("wait", c.wait)
	t.Run("settle", c.settle)
	t.Run("settle later", c.settleLater)
	t.Run("lists", c.lists)
	t.Run("secrets", c.secrets)
	t.Run("no agent", c.noAgent)
	t.Run("shed", c.shed)
	t.Run("mistakes", c.mistakes)
}

func (c caller) check(t *testing.T) {
	few := []map[string]string{{"few": t.Name() + `&hits=0 %3A "ü"`}}
	r := c.do(t, call{Word: "check", Descriptors: few, Hits: 2})
	expect(t, "the first", r, r.Allowed && r.Rule != "" && r.Remaining != nil && *r.Remaining <= 1 && r.Headers["x-ratelimit-limit"] == "3")
	r = c.do(t, call{Word: "check", Descriptors: few, Hits: 0})
	expect(t, "a probe", r, r.Allowed && r.Headers["content-type"] == "")
	r = c.do(t, call{Word: "check", Descriptors: few, Hits: 1, Token: " "})
	expect(t, "the last, without a token", r, r.Allowed && r.Failure == "")
	r = c.do(t, call{Word: "check", Descriptors: append(mine(t, "tokens"), few...), Hits: 1})
	expect(t, "one of two is used up", r, !r.Allowed && !r.Never && r.RetryAfterMS >= 1000 && r.Headers["retry-after"] == fmt.Sprint(int(r.RetryAfterMS/1000)))
	r = c.do(t, call{Word: "check", Descriptors: mine(t, "few"), Hits: 4})
	expect(t, "more than the limit", r, !r.Allowed && r.Never)
	r = c.do(t, call{Word: "check", Descriptors: mine(t, "few"), Hits: 4, Override: "700/year"})
	expect(t, "an override", r, r.Allowed && r.Headers["x-ratelimit-limit"] == "700")
	r = c.do(t, call{Word: "check", Descriptors: mine(t, "misspelt"), Hits: 1})
	expect(t, "no rule", r, r.Allowed && r.Reason == "no_rule" && r.Remaining == nil)
}

func (c caller) wait(t *testing.T) {
	const minute = 60_000 // more than an agent holds a request
	began := time.Now()
	for range 3 {
		r := c.do(t, call{Word: "wait", Descriptors: mine(t, "paced"), Hits: 1, MostMS: minute})
		expect(t, "one a second", r, r.Allowed && r.Failure == "")
	}
	if took := time.Since(began); took < 1900*time.Millisecond {
		t.Errorf("three requests at one a second took %v", took)
	}
	// These would outlast the test if they waited.
	r := c.do(t, call{Word: "wait", Descriptors: mine(t, "few"), Hits: 4, MostMS: 1e6 * minute})
	expect(t, "never", r, !r.Allowed && r.Never)
	c.do(t, call{Word: "check", Descriptors: mine(t, "few"), Hits: 3})
	r = c.do(t, call{Word: "wait", Descriptors: mine(t, "few"), Hits: 1, MostMS: 100})
	expect(t, "not in time", r, !r.Allowed && !r.Never && r.Reason != "no_agent")

	// An agent with too many waiting requests denies at once, and the client asks again.
	full := c.before(t, func(n int32, w http.ResponseWriter, r *http.Request, agent http.Handler) {
		if n > 1 {
			agent.ServeHTTP(w, r)
			return
		}
		http.Error(w, `{"status": 429, "retry_after_s": 1}`, http.StatusTooManyRequests)
	})
	r = c.do(t, call{URL: full, Word: "wait", Descriptors: mine(t, "tokens"), Hits: 1, MostMS: minute})
	expect(t, "a second try", r, r.Allowed && r.Failure == "")

	// An agent hands the request back, and is away for a moment. The client does not fail open.
	restarting := c.before(t, func(n int32, w http.ResponseWriter, r *http.Request, agent http.Handler) {
		switch n {
		case 1:
			http.Error(w, `{"status": 429, "retry_after_s": 1}`, http.StatusTooManyRequests)
		case 2:
			panic(http.ErrAbortHandler)
		default:
			agent.ServeHTTP(w, r)
		}
	})
	r = c.do(t, call{URL: restarting, Word: "wait", Descriptors: mine(t, "tokens"), Hits: 1, MostMS: minute})
	expect(t, "a restart", r, r.Allowed && r.Failure == "")
}

func (c caller) settle(t *testing.T) {
	tokens := mine(t, "tokens")
	reserve := func(estimate int) string {
		r := c.do(t, call{Word: "reserve", Descriptors: tokens, Hits: estimate})
		expect(t, "reserve", r, r.Allowed && r.Reservation != "")
		return r.Reservation
	}
	first := reserve(600)
	r := c.do(t, call{Word: "reserve", Descriptors: tokens, Hits: 600})
	expect(t, "a second estimate does not fit", r, !r.Allowed && r.Reservation == "")
	r = c.do(t, call{Word: "settle", Hits: 600})
	expect(t, "no reservation", r, r.Outcome == "skipped")
	r = c.do(t, call{Word: "settle", Reservation: first, Hits: 100})
	expect(t, "less than estimated", r, r.Outcome == "settled" && r.Refunded == 500)
	r = c.do(t, call{Word: "settle", Reservation: first, Hits: 100})
	expect(t, "again", r, r.Outcome == "repeated" && r.Refunded == 0)
	r = c.do(t, call{Word: "settle", Reservation: first, Hits: 7})
	expect(t, "again, with another cost", r, strings.Contains(r.Invalid, "422"))
	r = c.do(t, call{Word: "settle", Reservation: reserve(1), Hits: 200})
	expect(t, "more than estimated", r, r.Outcome == "settled" && r.Charged == 199)

	losing := c.before(t, func(n int32, w http.ResponseWriter, r *http.Request, agent http.Handler) {
		if n == 1 {
			agent.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		agent.ServeHTTP(w, r)
	})
	r = c.do(t, call{URL: losing, Word: "settle", Reservation: reserve(50), Hits: 300})
	expect(t, "the first answer is lost", r, r.Outcome == "repeated")

	must(t, harness.Retry(func() error {
		if r := c.do(t, call{Word: "check", Descriptors: tokens, Hits: 400}); !r.Allowed {
			return fmt.Errorf("400 are left: have %+v", r)
		}
		return nil
	}))
	r = c.do(t, call{Word: "check", Descriptors: tokens, Hits: 1})
	expect(t, "nothing is left", r, !r.Allowed)
}

func (c caller) lists(t *testing.T) {
	both := append(mine(t, "few"), mine(t, "tokens")...)
	r := c.do(t, call{Word: "reserve", Descriptors: both, Each: []int{1, 900}})
	expect(t, "reserve", r, r.Allowed && r.Reservation != "" && len(r.Unmatched) == 0)
	r = c.do(t, call{Word: "settle", Reservation: r.Reservation, Each: []int{1, 200}})
	expect(t, "settle", r, r.Refunded == 700 && r.Charged == 0)
	r = c.do(t, call{Word: "check", Descriptors: both, Each: []int{4, 5}, Overrides: []*string{new("70/year"), nil}})
	policies := r.Headers["ratelimit-policy"]
	hasBoth := strings.Contains(policies, "q=70;") && strings.Contains(policies, "q=1000;")
	expect(t, "one override", r, r.Allowed && hasBoth)
	r = c.do(t, call{Word: "check", Descriptors: both, Each: []int{1}})
	expect(t, "too few costs", r, strings.Contains(r.Invalid, "one per descriptor"))
	r = c.do(t, call{Word: "check", Descriptors: append(both, mine(t, "misspelt")...), Hits: 1})
	expect(t, "a typo", r, slices.Equal(r.Unmatched, []int{2}) && r.Headers["x-ratelimit-unmatched"] == "")
}

// secrets wants the cause of a failure, which is also logged, to have neither the token nor a password.
func (c caller) secrets(t *testing.T) {
	garbled := c.before(t, func(_ int32, w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			fmt.Fprint(conn, "this is not HTTP\r\n\r\n")
			conn.Close()
		}
	})
	for _, url := range []string{garbled, strings.Replace(garbled, "//", "//ann:"+token+"@", 1)} {
		r := c.do(t, call{URL: url, Word: "check", Descriptors: mine(t, "few"), Hits: 1})
		said := r.Failure + r.Invalid
		expect(t, url, r, said != "" && !strings.Contains(said, token))
	}
}

func (c caller) noAgent(t *testing.T) {
	var checks atomic.Int32
	unready := c.before(t, func(_ int32, w http.ResponseWriter, r *http.Request, _ http.Handler) {
		if r.URL.Path == "/v1/check" {
			checks.Add(1)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	silent := c.before(t, func(_ int32, _ http.ResponseWriter, r *http.Request, _ http.Handler) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	})
	for _, q := range []call{{URL: c.nobody}, {URL: unready}, {URL: silent, TimeoutMS: 50}} {
		q.Descriptors, q.Hits = mine(t, "few"), 1
		for _, q.Word = range []string{"check", "wait", "reserve"} {
			for _, q.OnFailure = range []string{"allow", "deny"} {
				r := c.do(t, q)
				expect(t, fmt.Sprint(q), r, r.Allowed == (q.OnFailure == "allow") && r.Reason == "no_agent" && r.Failure != "")
			}
		}
		q.Word, q.Reservation = "settle", "unanswered"
		r := c.do(t, q)
		expect(t, fmt.Sprint(q), r, r.Outcome == "no_agent" && r.Failure != "")
	}
	if checks.Load() != 6 {
		t.Errorf("6 checks were sent %d times", checks.Load())
	}
}

// A shed check neither fails open nor is sent again. The 504 of a proxy is no such answer.
func (c caller) shed(t *testing.T) {
	var checks atomic.Int32
	overloaded := c.before(t, func(n int32, w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		checks.Store(n)
		if n == 1 { // so that a wait is past its first try
			http.Error(w, `{"status": 429, "retry_after_s": 1}`, http.StatusTooManyRequests)
			return
		}
		http.Error(w, `{"status": 504, "reason": "overloaded", "retry_after_s": 1}`, http.StatusGatewayTimeout)
	})
	q := call{URL: overloaded, Descriptors: mine(t, "few"), Hits: 1, OnFailure: "allow", MostMS: 60_000}
	for _, q.Word = range []string{"wait", "check", "reserve"} {
		r := c.do(t, q)
		expect(t, q.Word, r, !r.Allowed && r.Reason == "overloaded" && r.Failure != "")
	}
	if checks.Load() != 4 {
		t.Errorf("want 4 requests, have %d", checks.Load())
	}
	q.URL = c.before(t, func(_ int32, w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		http.Error(w, "upstream is overloaded", http.StatusGatewayTimeout)
	})
	r := c.do(t, q)
	expect(t, "a proxy", r, r.Allowed && r.Reason == "no_agent")
}

func (c caller) mistakes(t *testing.T) {
	stranger := c.before(t, func(_ int32, w http.ResponseWriter, _ *http.Request, _ http.Handler) { fmt.Fprint(w, "<html>") })
	few := mine(t, "few")
	for _, m := range []struct {
		call
		want string
	}{
		{call{Word: "check", Descriptors: few, OnFailure: "maybe"}, "ailure must be"},
		{call{Word: "check", Descriptors: few, URL: "localhost:8080"}, "must look like http://"},
		{call{Word: "check", Descriptors: few, TimeoutMS: -1}, "imeout"},
		{call{Word: "check", Descriptors: few, Token: "two\nlines"}, "printable"},
		{call{Word: "check", Descriptors: few, Token: "wrong", Hits: 2}, "token"},
		{call{Word: "check", Descriptors: few, Override: "plenty"}, "plenty"},
		{call{Word: "check", Descriptors: []map[string]string{}}, "descriptor"},
		{call{Word: "check", Descriptors: few, URL: stranger}, "check the URL"},
		{call{Word: "check", Descriptors: few, URL: c.agent + "/v1/check"}, "404"},
		{call{Word: "settle", Reservation: "invented"}, "reservation"},
		{call{Word: "settle", Reservation: "invented", URL: stranger}, "check the URL"},
	} {
		r := c.do(t, m.call)
		expect(t, m.want, r, !r.Allowed && strings.Contains(r.Invalid, m.want))
	}
}

// before starts a server in front of the agent, and returns its URL. n counts its requests from 1.
func (c caller) before(t *testing.T, serve func(n int32, w http.ResponseWriter, r *http.Request, agent http.Handler)) string {
	t.Helper()
	target, err := url.Parse(c.agent)
	must(t, err)
	var n atomic.Int32
	agent := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { serve(n.Add(1), w, r, agent) }))
	t.Cleanup(server.Close)
	return server.URL
}
