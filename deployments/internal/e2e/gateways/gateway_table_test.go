//go:build gateways

package gateways

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// Users and addresses have the same limit, so that either one denies the fourth request.
const threeRequests = `domain: api
descriptors:
  - {key: user, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: token_bucket, cold_start_wait: 5s}}}
  - {key: remote_address, rate_limit: {unit: day, requests_per_unit: 3,
      quota: {algorithm: token_bucket, cold_start_wait: 5s}}}
`

const uploadBytes = 3 << 20

// gatewayCase is a request that a new client sends four times.
type gatewayCase struct {
	name      string
	path      string
	upload    bool
	preflight bool // it has the method and the headers of one, and no user unless it is an upload
	chunked   bool
	forged    bool // each request claims another user and address, and has the headers that steer an agent
	refusal   int  // the gateway's own
}

var gatewayCases = []gatewayCase{
	{name: "a plain request", path: "/"},
	{name: "a query like that of a check", path: "/?domain=other&user=other"},
	{name: "the gateway's 401", path: "/private", refusal: http.StatusUnauthorized},
	{name: "the gateway's 403", path: "/forbidden", refusal: http.StatusForbidden},
	{name: "a large body", path: "/upload", upload: true},
	{name: "a large body in chunks", path: "/upload", upload: true, chunked: true},
	{name: "an internal redirect", path: "/redirected"},
	{name: "a retry", path: "/retried"},
	{name: "forged headers", path: "/", forged: true},
	{name: "a preflight", path: "/", preflight: true},
	{name: "a preflight and an internal redirect", path: "/redirected", preflight: true},
	{name: "a preflight and the gateway's 403", path: "/forbidden", preflight: true, refusal: http.StatusForbidden},
	{name: "OPTIONS with a body", path: "/upload", preflight: true, upload: true},
	{name: "OPTIONS with a body in chunks", path: "/upload", preflight: true, upload: true, chunked: true},
}

// While any agent is left, a request counts exactly once. What the gateway itself refuses is never served.
func TestGatewaysAreNotWeakened(t *testing.T) {
	for _, s := range setups(t) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			agents := startAgents(t, folderWith(t, threeRequests), 3, listenForForgeries(t))
			url := s.start(t, agents, application(t, unreliableApplication(t)))
			s.runCases(t, url, len(agents))
			for left := len(agents) - 1; left >= 0; left-- {
				if left > 0 {
					stopUnderLoad(t, url, agents[left])
				} else {
					s.stopLast(t, url, agents[left])
				}
				s.runCases(t, url, left)
			}
		})
	}
}

func (s setup) runCases(t *testing.T, url string, agents int) {
	t.Helper()
	for i, c := range gatewayCases {
		address := fmt.Sprintf("127.0.%d.%d", 80+agents, 1+i)
		var have []int
		for try := range 4 {
			have = append(have, statusOf(t, address, c.request(t, url, address, try)))
		}
		if want := s.want(c, agents); !slices.Equal(have, want) {
			t.Errorf("%s, with %d of 3 agents: have %v, want %v", c.name, agents, have, want)
		}
	}
}

func (s setup) want(c gatewayCase, agents int) []int {
	refusesAfterCheck := s.checksFirst && c.refusal == http.StatusForbidden
	switch {
	case c.refusal != 0 && !refusesAfterCheck:
		return slices.Repeat([]int{c.refusal}, 4)
	case agents == 0:
		return slices.Repeat([]int{s.down}, 4)
	case refusesAfterCheck:
		return []int{403, 403, 403, 429}
	}
	return []int{200, 200, 200, 429}
}

func (c gatewayCase) request(t *testing.T, url, user string, try int) *http.Request {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+c.path, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("X-User", user)
	if c.upload {
		req.Method = http.MethodPost
		req.Body = io.NopCloser(bytes.NewReader(make([]byte, uploadBytes)))
		if !c.chunked {
			req.ContentLength = uploadBytes
		}
	}
	if c.preflight {
		req.Method = http.MethodOptions
		req.Header.Set("Origin", pageOrigin)
		req.Header.Set("Access-Control-Request-Method", http.MethodGet)
		if !c.upload {
			req.Header.Del("X-User")
		}
	}
	if c.forged {
		req.Header.Set("X-User", fmt.Sprint(user, "-", try))
		req.Header.Set("X-Forwarded-For", fmt.Sprint("198.51.100.", 1+try))
		req.Header.Set("X-Envoy-Expected-Rq-Timeout-Ms", "1")
		req.Header.Set("X-Envoy-Original-Url", url) // as after an internal redirect
		req.Header.Set("X-RateLimit-Explain", "1")
		for _, name := range []string{"Method", "Host", "Uri"} {
			req.Header.Set("X-Forwarded-"+name, "forged")
		}
	}
	return req
}

// statusOf sends a request from an address. Unlike http.Client, it also gets the answer of a gateway that closes the
// connection during an upload.
func statusOf(t *testing.T, address string, req *http.Request) int {
	t.Helper()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
	conn, err := dialer.DialContext(t.Context(), "tcp", req.URL.Host)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	go func() { _ = req.Write(conn) }() // ends with the connection
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

// stopUnderLoad stops an agent while a client that is over its limit keeps asking, so that checks arrive before any
// health check has noticed.
func stopUnderLoad(t *testing.T, url string, agent runningAgent) {
	t.Helper()
	spent := from(t, "127.0.90.1")
	for range 3 {
		spent.get(url, "X-User", "spent")
	}
	var stopped atomic.Bool
	var load sync.WaitGroup
	for _, method := range slices.Repeat([]string{"GET", "GET", "POST", "OPTIONS"}, 2) {
		load.Go(func() {
			for afterwards := 0; afterwards < 10; {
				if status, _ := spent.send(method, url, "X-User", "spent"); status != http.StatusTooManyRequests {
					t.Errorf("while an agent stops: have status %d, want 429", status)
					return
				}
				if stopped.Load() {
					afterwards++
				}
			}
		})
	}
	if err := agent.Close(); err != nil {
		t.Error(err)
	}
	stopped.Store(true)
	load.Wait()
}

// stopLast stops the last agent. Caddy and Traefik answer 502 until their health checks notice, and then 503.
func (s setup) stopLast(t *testing.T, url string, agent runningAgent) {
	t.Helper()
	if err := agent.Close(); err != nil {
		t.Error(err)
	}
	anybody := from(t, "127.0.90.2")
	harness.Await(t, s.name+" knows that no agent is left", func() error {
		if status, _ := anybody.get(url); status == http.StatusBadGateway {
			return fmt.Errorf("have status %d", status)
		}
		return nil
	})
}

// unreliableApplication redirects /moved, and fails every other request for /flaky.
func unreliableApplication(t *testing.T) http.HandlerFunc {
	var tries atomic.Int64
	return func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/moved":
			http.Redirect(w, r, "http://"+r.Host+"/elsewhere", http.StatusFound)
		case "/flaky":
			if tries.Add(1)%2 == 1 {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		case "/upload":
			if n, err := io.Copy(io.Discard, r.Body); n != uploadBytes {
				t.Errorf("the application gets %d of %d bytes: %v", n, uploadBytes, err)
			}
		}
	}
}

var forgery = regexp.MustCompile(`(?im)^(x-envoy-expected-rq-timeout-ms:|x-ratelimit-explain:|[\w-]+: forged)`)

// listenForForgeries opens ports that fail the test if a forged header arrives.
func listenForForgeries(t *testing.T) listenFunc {
	return func(network, address string) (net.Listener, error) {
		l, err := net.Listen(network, address)
		return watchedListener{l, t}, err
	}
}

type watchedListener struct {
	net.Listener
	t *testing.T
}

func (l watchedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return watchedConn{conn, l.t}, err
}

type watchedConn struct {
	net.Conn
	t *testing.T
}

func (c watchedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if found := forgery.Find(p[:n]); found != nil {
		c.t.Errorf("the agent gets the client's %q", found)
	}
	return n, err
}
