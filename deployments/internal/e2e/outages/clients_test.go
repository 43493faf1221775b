package outages

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The timeouts of callers.
const (
	// patient is enough for another region to pay.
	patient = time.Second
	// hasty is too short for that. It stands for Envoy's 20 ms, which a busy machine cannot keep.
	hasty = 200 * time.Millisecond
)

var httpClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}, Timeout: harness.Patience}

// answer is what a caller has seen of one request.
type answer struct {
	entry          string
	hits           int
	timeout        time.Duration
	sent, answered time.Time
	// status is 0 if the request has failed, and reason is then the error.
	status int
	reason string
}

func (a answer) isAdmitted() bool { return a.status == http.StatusOK }

// isServed reports whether the request was admitted before its caller would have given up.
func (a answer) isServed() bool { return a.isAdmitted() && a.answered.Sub(a.sent) <= a.timeout }

// history collects answers. It is safe for concurrent use.
type history struct {
	mu      sync.Mutex
	answers []answer
}

func (h *history) add(a answer) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.answers = append(h.answers, a)
}

// all returns the answers in the order of their requests.
func (h *history) all() []answer {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.SortedFunc(slices.Values(h.answers), func(a, b answer) int { return a.sent.Compare(b.sent) })
}

// sentIn returns the answers to the requests of some spans.
func (h *history) sentIn(spans ...span) []answer {
	return slices.DeleteFunc(h.all(), func(a answer) bool {
		return !slices.ContainsFunc(spans, span{a.sent, a.sent}.overlaps)
	})
}

func admittedHits(all []answer) (hits int) {
	for _, a := range all {
		if a.isAdmitted() {
			hits += a.hits
		}
	}
	return hits
}

// flow is requests at even intervals, to some agents in turn. It does not wait for answers, and never retries.
type flow struct {
	// entry is the descriptor, like user=ann. If several clients take turns, each appends their number.
	entry     string
	clients   int
	agents    []*harness.Agent
	perSecond float64
	// shared is a second descriptor, which is the same for all clients.
	shared string
	// movesTo, if set, replaces agents from movesAt on.
	movesTo []*harness.Agent
	movesAt time.Time
	// requests ends the flow. Without it, the flow runs until stopClients.
	requests int
	// hits is the cost of each request, by default 1. timeout is patient by default.
	hits    int
	timeout time.Duration
}

// everNew are so many clients that each request is the first of its client.
const everNew = math.MaxInt

// start sends a flow in the background, and collects its answers.
func (s *site) start(into *history, f flow) {
	f.hits = max(f.hits, 1)
	if f.timeout == 0 {
		f.timeout = patient
	}
	interval := time.Duration(float64(time.Second) / f.perSecond)
	s.clients.Go(func() {
		time.Sleep(rand.N(interval)) // flows do not send in step
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for i := 0; f.requests == 0 || i < f.requests; i++ {
			s.clients.Go(func() { into.add(f.send(i)) })
			select {
			case <-s.running.Done():
				return
			case <-ticker.C:
			}
		}
	})
}

// send sends the flow's request with a number.
func (f flow) send(i int) answer {
	a := answer{entry: f.entry, hits: f.hits, timeout: f.timeout, sent: time.Now()}
	if f.clients > 1 {
		a.entry += fmt.Sprint(i % f.clients)
	}
	agents := f.agents
	if f.movesTo != nil && a.sent.After(f.movesAt) {
		agents = f.movesTo
	}
	descriptors := a.entry
	if f.shared != "" {
		descriptors += "&descriptor=" + url.QueryEscape(f.shared)
	}
	check := fmt.Sprintf("%s/v1/check?domain=shop&%s&hits=%d&body=true", agents[i%len(agents)].URL(), descriptors, a.hits)
	resp, err := get(check, http.Header{
		"Authorization":                  {"Bearer " + harness.ClientToken},
		"X-Envoy-Expected-Rq-Timeout-Ms": {milliseconds(f.timeout)},
	})
	a.answered = time.Now()
	if err != nil {
		a.reason = err.Error()
		return a
	}
	a.status = resp.Status
	a.reason = reasonOf(resp)
	return a
}

// reasonOf returns the reason of a denial or an admission.
func reasonOf(resp harness.Response) string {
	var body struct{ Reason string }
	if err := json.Unmarshal([]byte(resp.Body), &body); err != nil {
		return resp.Body
	}
	return body.Reason
}

// get is harness.Get for any goroutine.
func get(address string, header http.Header) (harness.Response, error) {
	req, err := http.NewRequest(http.MethodGet, address, nil)
	if err != nil {
		return harness.Response{}, err
	}
	req.Header = header
	resp, err := httpClient.Do(req)
	if err != nil {
		return harness.Response{}, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return harness.Response{Status: resp.StatusCode, Header: resp.Header, Body: string(body)}, err
}

// startSteady starts two clients at half of a limit in us: one uses all agents, and one stays with the first.
func (s *site) startSteady(into *history, l limit, timeout time.Duration) {
	for name, agents := range map[string][]*harness.Agent{"spread": s.us, "sticky": s.us[:1]} {
		entry := l.of(name + milliseconds(timeout))
		s.start(into, flow{entry: entry, agents: agents, perSecond: l.perSecond() / 2, timeout: timeout})
	}
}

// greedyClient asks for more than their limit.
type greedyClient struct {
	history
	limit       limit
	largestCost int
}

func (c *greedyClient) excess() float64 { return c.limit.excess(c.all()) }

// startGreedy starts a client who asks in all regions.
func (s *site) startGreedy(l limit, name string) *greedyClient {
	if s.isOneRegion {
		return s.startGreedyInUS(l, name)
	}
	return s.startGreedyAt(l, name, s.others)
}

// startGreedyInUS starts a client who asks only in us, so that all their tokens are leased to the Redis that fails.
func (s *site) startGreedyInUS(l limit, name string) *greedyClient {
	return s.startGreedyAt(l, name, s.us)
}

// startGreedyAt starts a client who asks in us, and at some more agents. They spend a limit per minute within warmUp,
// by requests for a thirtieth of it. They also send single hits, for which an agent's part or a tally has room sooner.
func (s *site) startGreedyAt(l limit, name string, more []*harness.Agent) *greedyClient {
	c := &greedyClient{limit: l, largestCost: 1}
	entry := l.of(name)
	inUS := flow{entry: entry, agents: s.us, perSecond: 1.5 * l.perSecond()}
	further := flow{entry: entry, agents: more, perSecond: l.perSecond() / 2}
	if l.per > time.Second {
		c.largestCost = l.requests / 30
		inUS.perSecond = l.perSecond()
		further = flow{entry: entry, agents: more, perSecond: 1.5, hits: c.largestCost}
		s.start(&c.history, flow{entry: entry, agents: s.us, perSecond: 2, hits: c.largestCost})
	}
	s.start(&c.history, inUS)
	s.start(&c.history, further)
	return c
}

// warmUp is how long clients are active before an event. The region then has their leases, and its agents have counted
// each other.
const warmUp = 10 * time.Second
