// Package client asks a running agent over HTTP. It links only the standard library, although requiring quorate's
// module raises the versions of shared dependencies. Package regional runs an agent inside the process instead.
//
// Check, Wait and Reserve return a Decision, also if no agent answers: then Config.OnFailure decides.
// Their error is a mistake of the caller, or that of the context. It never admits a request.
package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

var (
	// ErrInvalid means that a Config or a call is wrong, so that trying again does not help.
	ErrInvalid = errors.New("quorate: invalid")
	// ErrNoAgent means that no agent answered in time, or that it cannot decide now.
	ErrNoAgent = errors.New("quorate: no agent is responding")
)

// OnFailure says what happens to a request if no agent answers. There is no default.
type OnFailure uint8

// The choices.
const (
	_ OnFailure = iota
	// Allow fails open: the request passes, uncounted.
	Allow
	// Deny fails closed. Middleware answers 503.
	Deny
)

// Config says which agent to ask.
type Config struct {
	// URL is the HTTP address of the region's agent, like http://127.0.0.1:8080.
	URL string
	// Domain is the domain of the rules.
	Domain    string
	OnFailure OnFailure
	// Token is the agent's client_token. Settle needs it, and so do Hits and Override.
	Token string
	// Timeout bounds each exchange with the agent, not counting what Wait waits. Default 1 s.
	Timeout time.Duration
	// Transport is for certificates or tracing. The default uses no proxy.
	Transport http.RoundTripper
	// Log gets a line when the agent stops answering, one when it answers again, one for each lost
	// settlement and each reservation that fails open, and the errors of middleware. Default: that of package log.
	Log *log.Logger
}

// Client is safe for concurrent use.
type Client struct {
	cfg         Config
	unreachable atomic.Bool // the last exchange failed

	backlog *backlog
}

// New checks the configuration, and does not connect. The error is ErrInvalid and has all problems.
func New(cfg Config) (*Client, error) {
	var problems []string
	if u, err := url.Parse(cfg.URL); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		problems = append(problems, "URL must look like http://127.0.0.1:8080")
	}
	if cfg.Domain == "" {
		problems = append(problems, "Domain is empty")
	}
	if cfg.OnFailure != Allow && cfg.OnFailure != Deny {
		problems = append(problems, "OnFailure must be Allow or Deny")
	}
	if cfg.Timeout < 0 {
		problems = append(problems, "Timeout is negative")
	}
	cfg.Token = strings.TrimSpace(cfg.Token) // it often comes from a file
	if strings.ContainsFunc(cfg.Token, func(r rune) bool { return r < ' ' || r > '~' }) {
		problems = append(problems, "Token must be printable ASCII")
	}
	if problems != nil {
		return nil, fmt.Errorf("%w: %s", ErrInvalid, strings.Join(problems, "; "))
	}
	cfg.URL = strings.TrimRight(cfg.URL, "/")
	cfg.Timeout = cmp.Or(cfg.Timeout, time.Second)
	cfg.Log = cmp.Or(cfg.Log, log.Default())
	if cfg.Transport == nil {
		cfg.Transport = newTransport()
	}
	return &Client{cfg: cfg, backlog: newBacklog(cfg.Log)}, nil
}

// newTransport returns the default transport. It drops a connection within 10 seconds after the agent's machine has
// died: by TCP keepalive if it is idle, and by pings with HTTP/2, where a timeout does not end the connection.
func newTransport() *http.Transport {
	probes := net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: time.Second, Count: 5}
	return &http.Transport{
		MaxIdleConnsPerHost: 100, IdleConnTimeout: time.Minute,
		DialContext:       (&net.Dialer{KeepAliveConfig: probes}).DialContext,
		ForceAttemptHTTP2: true, // as without a dialer
		HTTP2:             &http.HTTP2Config{SendPingTimeout: 5 * time.Second, PingTimeout: 5 * time.Second},
	}
}

// maxReply bounds what is read of an answer.
const maxReply = 1 << 20

// reply is an answer with a status below 500, or one that wasShed.
type reply struct {
	status int
	header http.Header
	body   []byte
}

// wasShed reports whether the agent was too busy to decide.
func (r reply) wasShed() bool {
	var problem struct{ Reason string }
	return r.status == http.StatusGatewayTimeout && json.Unmarshal(r.body, &problem) == nil && problem.Reason == overloaded
}

// isUnanswered reports whether no agent has dealt with a call. Only a proxy gives a settlement a 408 or a 429.
func (r reply) isUnanswered(path string) bool {
	if r.status == http.StatusRequestTimeout || r.status == http.StatusTooManyRequests {
		return path == settlePath
	}
	return r.status >= http.StatusInternalServerError && !r.wasShed()
}

// invalid returns the error for a reply that the call cannot use.
func (r reply) invalid() error {
	var problem struct{ Detail string }
	if json.Unmarshal(r.body, &problem) != nil || problem.Detail == "" {
		problem.Detail = "the response is not from an agent; check the URL"
	}
	return fmt.Errorf("%w: status %d: %s", ErrInvalid, r.status, problem.Detail)
}

// post sends one request, which the agent may hold for so long. The error is ErrNoAgent or that of ctx.
func (c *Client) post(ctx context.Context, path string, question map[string]any, hold time.Duration) (reply, error) {
	r, err := c.exchange(ctx, path, question, c.cfg.Timeout+hold)
	switch {
	case err == nil:
		if c.unreachable.Swap(false) {
			c.cfg.Log.Print("quorate: the agent has recovered")
		}
		return r, nil
	case ctx.Err() != nil:
		return r, ctx.Err()
	}
	err = fmt.Errorf("%w: %w", ErrNoAgent, err)
	if !c.unreachable.Swap(true) {
		c.cfg.Log.Print(err)
	}
	return r, err
}

func (c *Client) exchange(ctx context.Context, path string, question map[string]any, timeout time.Duration) (reply, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	body, err := json.Marshal(question)
	if err != nil {
		return reply{}, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.cfg.URL+path, bytes.NewReader(body))
	if err != nil {
		return reply{}, err
	}
	deadline, _ := ctx.Deadline()
	req.Header.Set("X-Envoy-Expected-Rq-Timeout-Ms", strconv.FormatInt(time.Until(deadline).Milliseconds(), 10))
	req.Header.Set("Content-Type", "application/json")
	if c.cfg.Token != "" {
		req.Header.Set("Authorization", "Bearer "+c.cfg.Token)
	}
	resp, err := c.cfg.Transport.RoundTrip(req)
	if err != nil {
		return reply{}, err
	}
	defer resp.Body.Close()
	body, err = io.ReadAll(io.LimitReader(resp.Body, maxReply))
	r := reply{resp.StatusCode, resp.Header, body}
	if err == nil && r.isUnanswered(path) {
		err = fmt.Errorf("status %d: %.200s", resp.StatusCode, bytes.TrimSpace(body))
	}
	return r, err
}

func sleep(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return nil
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
