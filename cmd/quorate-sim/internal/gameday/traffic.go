package gameday

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"
)

// requestTimeout is how long a customer waits. An agent holds a request for less than a second.
const requestTimeout = 3 * time.Second

// cell identifies a counter by kind of limit, phase and the customers' home region.
type cell struct {
	kind, phase int
	home        string
}

// traffic generates requests for all kinds, and counts the responses. It is safe for concurrent use.
type traffic struct {
	client  *http.Client
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu     sync.Mutex
	phase  int
	agents map[string]string // agent address by home region; empty while that region's traffic is dropped
	counts map[cell]Counts
}

func newTraffic(lostAgent, bystanderAgent string) *traffic {
	return &traffic{
		client: &http.Client{Timeout: requestTimeout, Transport: &http.Transport{MaxIdleConnsPerHost: 64}},
		agents: map[string]string{lost: lostAgent, bystander: bystanderAgent},
		counts: map[cell]Counts{},
	}
}

// start generates traffic until stop is called.
func (t *traffic) start(ctx context.Context, seed uint64) {
	ctx, t.cancel = context.WithCancel(ctx)
	random := rand.New(rand.NewPCG(seed, 0))
	for i, k := range kinds {
		for _, home := range []string{lost, bystander} {
			offset := time.Duration(random.Int64N(int64(k.interval)))
			t.running.Go(func() { t.send(ctx, i, home, offset) })
		}
	}
}

// stop waits for in-flight requests, and returns the counts.
func (t *traffic) stop() map[cell]Counts {
	t.cancel()
	t.running.Wait()
	t.client.CloseIdleConnections()
	return t.counts
}

func (t *traffic) setPhase(phase int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.phase = phase
}

// route directs the lost region's customers to the agent at address.
func (t *traffic) route(address string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.agents[lost] = address
}

// send generates the requests of one kind and region. It does not catch up after a stall, because a burst of late
// requests could exceed the limit.
func (t *traffic) send(ctx context.Context, kind int, home string, wait time.Duration) {
	k := kinds[kind]
	for n := 0; pause(ctx, wait) == nil; n++ {
		wait = k.interval
		t.mu.Lock()
		at := cell{kind: kind, phase: t.phase, home: home}
		agent := t.agents[home]
		t.mu.Unlock()
		if agent == "" {
			continue
		}
		url := fmt.Sprintf("http://%s/v1/check?domain=%s&%s=%s-%d", agent, domain, keyOf(kind), home, k.customer(n))
		t.running.Go(func() {
			status, reason := t.check(context.WithoutCancel(ctx), url)
			t.count(at, status, reason)
		})
	}
}

// check sends one request. It returns status 0 if there is no response.
func (t *traffic) check(ctx context.Context, url string) (status int, reason string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, ""
	}
	resp, err := t.client.Do(req)
	if err != nil {
		return 0, ""
	}
	defer resp.Body.Close()
	_, _ = io.Copy(io.Discard, resp.Body) // so that the connection is reused
	return resp.StatusCode, resp.Header.Get("X-RateLimit-Reason")
}

func (t *traffic) count(at cell, status int, reason string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.counts[at]
	switch status {
	case http.StatusOK:
		c.Admitted++
	case http.StatusTooManyRequests:
		c.WrongDenials++
		if c.Reasons == nil {
			c.Reasons = map[string]int{}
		}
		c.Reasons[reason]++
	default:
		c.Failed++
	}
	t.counts[at] = c
}
