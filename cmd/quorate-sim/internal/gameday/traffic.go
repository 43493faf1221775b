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

// answerWithin is how long a customer waits. An agent holds a request for less than a second.
const answerWithin = 3 * time.Second

// cell names the requests of one kind, from the customers of one region, in one phase.
type cell struct {
	kind, phase int
	home        string
}

// traffic sends the requests of all kinds, and counts the answers. It is safe for concurrent use.
type traffic struct {
	client  *http.Client
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu     sync.Mutex
	phase  int
	agents map[string]string // the address for the customers of each home; empty while their requests reach nobody
	counts map[cell]Counts
}

func newTraffic(lostAgent, bystanderAgent string) *traffic {
	return &traffic{
		client: &http.Client{Timeout: answerWithin, Transport: &http.Transport{MaxIdleConnsPerHost: 64}},
		agents: map[string]string{lost: lostAgent, bystander: bystanderAgent},
		counts: map[cell]Counts{},
	}
}

// start sends until stop.
func (t *traffic) start(ctx context.Context, seed uint64) {
	ctx, t.cancel = context.WithCancel(ctx)
	random := rand.New(rand.NewPCG(seed, 0))
	for i, k := range kinds {
		for _, home := range []string{lost, bystander} {
			first := time.Duration(random.Int64N(int64(k.every)))
			t.running.Go(func() { t.send(ctx, i, home, first) })
		}
	}
}

// stop waits for the open requests, and returns the counts.
func (t *traffic) stop() map[cell]Counts {
	t.cancel()
	t.running.Wait()
	t.client.CloseIdleConnections()
	return t.counts
}

func (t *traffic) enter(phase int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.phase = phase
}

// route sends the customers of the lost region to an agent.
func (t *traffic) route(address string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.agents[lost] = address
}

// send never catches up after a stall of this process, because a heap of late requests could exceed the limit.
func (t *traffic) send(ctx context.Context, kind int, home string, wait time.Duration) {
	k := kinds[kind]
	for n := 0; pause(ctx, wait) == nil; n++ {
		wait = k.every
		t.mu.Lock()
		at := cell{kind: kind, phase: t.phase, home: home}
		agent := t.agents[home]
		t.mu.Unlock()
		if agent == "" {
			continue
		}
		url := fmt.Sprintf("http://%s/v1/check?domain=%s&%s=%s-%d", agent, domain, keyOf(kind), home, k.customer(n))
		t.running.Go(func() {
			status, reason := t.ask(context.WithoutCancel(ctx), url)
			t.count(at, status, reason)
		})
	}
}

// ask returns the status 0 if there is no answer.
func (t *traffic) ask(ctx context.Context, url string) (status int, reason string) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, ""
	}
	resp, err := t.client.Do(req)
	if err != nil {
		return 0, ""
	}
	defer resp.Body.Close()
	_, _ = io.Copy(io.Discard, resp.Body) // so that the connection is used again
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
