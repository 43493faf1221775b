package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"time"
)

// maxHold is the longest that an agent holds one request.
const maxHold = 30 * time.Second

// Descriptor has the keys of one rule with their values, like {"api_key": "k1"}. A value is never
// interpreted, so it can be a customer's text.
type Descriptor map[string]string

// Request is charged to all of its descriptors, or to none.
type Request struct {
	Descriptors []Descriptor
	// Hits is the cost; nil means 1. A cost of 0 only asks whether something is left.
	Hits *uint64
	// Override is a limit in place of the rules', like "10/minute".
	Override string
	// HitsEach and OverrideEach have one element for each descriptor, and replace Hits and Override. An empty
	// override is none.
	HitsEach     []uint64
	OverrideEach []string
}

// Decision is the answer to a request.
type Decision struct {
	Allowed bool
	// Reason is the agent's, like "no_rule" if nothing matched, or else "no_agent". It is "overloaded" if the agent
	// sheds load or this process has no free file descriptor, which denies whatever Config.OnFailure says.
	Reason string
	Rule   string
	// Remaining is nil if it is not known.
	Remaining *uint64
	// Delay is how long a shaped limit wants admitted work held back. Wait and middleware do that.
	Delay time.Duration
	// RetryAfter says when a denied request may pass, unless it Never can.
	RetryAfter time.Duration
	Never      bool
	// Header has the rate limit fields for the response to the customer.
	Header http.Header
	// Reservation is what Settle takes. It contains the request's values: keep it from logs and customers.
	Reservation string
	// Failure is ErrNoAgent with its cause if no agent has decided, and otherwise nil.
	Failure error
	// Unmatched has the positions of the descriptors that no rule matches, from 0.
	Unmatched []int

	problem []byte // the agent's body of a denial
}

const overloaded = "overloaded"

var errShed = fmt.Errorf("%w: the agent is overloaded", ErrNoAgent)

// Check decides a request now. It is sent once, because a second try could count twice.
func (c *Client) Check(ctx context.Context, r Request) (Decision, error) {
	return c.decide(ctx, c.question(r), 0)
}

// Wait returns when the request may go, or denies it as soon as that would take longer than most.
// Once an agent has told it to ask again, Config.OnFailure no longer decides: it asks until an agent answers.
func (c *Client) Wait(ctx context.Context, r Request, maxWait time.Duration) (Decision, error) {
	if deadline, ok := ctx.Deadline(); ok {
		maxWait = min(maxWait, time.Until(deadline))
	}
	began := time.Now()
	for again := false; ; again = true {
		d, err := c.decide(ctx, c.question(r), min(max(maxWait-time.Since(began), 0), maxHold))
		if err != nil || d.Failure != nil && !again || errors.Is(d.Failure, errShed) {
			return d, err
		}
		if d.Failure != nil { // the agent may be restarting, and all who wait would go at once
			d = refusal(d.Reason, d.Failure)
		}
		if !d.Allowed && (d.Never || d.RetryAfter > maxWait-time.Since(began)) {
			return d, nil
		}
		if err := sleep(ctx, max(d.Delay, d.RetryAfter)); err != nil {
			return Decision{}, err
		}
		if d.Allowed {
			return d, nil
		}
	}
}

// Reserve is Check for an estimated cost, which replaces the hits of r. Settle corrects it later.
func (c *Client) Reserve(ctx context.Context, r Request, estimate uint64) (Decision, error) {
	r.Hits = &estimate
	r.HitsEach = nil
	return c.reserve(ctx, r)
}

// ReserveEach is Reserve with one estimate for each descriptor. SettleEach corrects them later.
func (c *Client) ReserveEach(ctx context.Context, r Request, estimates ...uint64) (Decision, error) {
	r.HitsEach = append([]uint64{}, estimates...) // not nil, so that the agent refuses an empty list
	return c.reserve(ctx, r)
}

func (c *Client) reserve(ctx context.Context, r Request) (Decision, error) {
	question := c.question(r)
	question["reserve"] = true
	d, err := c.decide(ctx, question, 0)
	if d.Allowed && d.Failure != nil {
		c.cfg.Log.Print("quorate: a reservation has failed open, so its cost is neither limited nor billed")
	}
	return d, err
}

func (c *Client) question(r Request) map[string]any {
	question := map[string]any{"domain": c.cfg.Domain, "descriptors": inUTF8(r.Descriptors)}
	if r.Hits != nil && *r.Hits != 1 { // the field needs the token
		question["hits"] = *r.Hits
	}
	if r.Override != "" {
		question["override"] = r.Override
	}
	if r.HitsEach != nil {
		question["hits"] = r.HitsEach
	}
	if r.OverrideEach != nil {
		question["override"] = nullIfEmpty(r.OverrideEach)
	}
	return question
}

func nullIfEmpty(texts []string) []any {
	list := make([]any, len(texts))
	for i, text := range texts {
		if text != "" {
			list[i] = text
		}
	}
	return list
}

func (c *Client) decide(ctx context.Context, question map[string]any, hold time.Duration) (Decision, error) {
	if hold >= time.Millisecond {
		question["wait_ms"] = hold.Milliseconds()
	}
	r, err := c.post(ctx, "/v1/check", question, hold)
	switch {
	case err == nil && r.wasShed():
		return refusal(overloaded, errShed), nil
	case err == nil:
		return r.decision()
	case !errors.Is(err, ErrNoAgent):
		return Decision{}, err
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE): // a flood must not switch the limit off
		return refusal(overloaded, err), nil
	case c.cfg.OnFailure == Allow:
		return Decision{Allowed: true, Reason: "no_agent", Header: http.Header{}, Failure: err}, nil
	}
	return refusal("no_agent", err), nil
}

// refusal is the denial of a request that no agent has decided.
func refusal(reason string, failure error) Decision {
	return Decision{Reason: reason, RetryAfter: time.Second, Header: http.Header{"Retry-After": {"1"}}, Failure: failure}
}

func (r reply) decision() (Decision, error) {
	var a struct {
		Allowed, Never            bool
		Reason, Rule, Reservation string
		Remaining                 *uint64
		Unmatched                 []int
		DelayMS                   int64 `json:"delay_ms"`
		RetryAfterS               int64 `json:"retry_after_s"`
	}
	err := json.Unmarshal(r.body, &a)
	allowed, denied := r.status == http.StatusOK && a.Allowed, r.status == http.StatusTooManyRequests && a.RetryAfterS > 0
	if err != nil || !allowed && !denied {
		return Decision{}, r.invalid()
	}
	d := Decision{
		Allowed: allowed, Reason: a.Reason, Rule: a.Rule, Remaining: a.Remaining, Never: a.Never, Reservation: a.Reservation,
		Delay: time.Duration(a.DelayMS) * time.Millisecond, RetryAfter: time.Duration(a.RetryAfterS) * time.Second,
		Header: http.Header{}, Unmatched: a.Unmatched,
	}
	if denied {
		d.problem = r.body
	}
	for name, values := range r.header {
		forTheCaller := name == "X-Ratelimit-Delay-Ms" || name == "X-Ratelimit-Unmatched"
		if name == "Retry-After" || strings.Contains(name, "Ratelimit") && !forTheCaller {
			d.Header[name] = values
		}
	}
	return d, nil
}
