package demo

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/quorate/quorate/sim/live"
)

// twinRules are entries of the demo's document: the same limit with each enforcement.
const twinRules = `
  - key: twin
    value: strict
    rate_limit: {name: Strict, unit: second, requests_per_unit: 10, quota: {enforcement: strict}}
  - key: twin
    value: local_first
    rate_limit: {name: Local first, unit: second, requests_per_unit: 10, quota: {enforcement: local_first}}
`

// twinEvery keeps a twin below the limit, but above what two of three regions have of it.
const twinEvery = time.Second / 9

// FailoverSummary says how two customers below their limits were served while their region was down.
type FailoverSummary struct {
	// Requests is how many each of them has sent.
	Requests         int `json:"requests"`
	StrictDenied     int `json:"strict_denied"`
	LocalFirstDenied int `json:"local_first_denied"`
}

func (s FailoverSummary) text() string {
	if s.Requests == 0 {
		return "no region has been down yet"
	}
	return fmt.Sprintf("%d moved requests at 9 of 10/s: strict denied %d, local_first %d",
		s.Requests, s.StrictDenied, s.LocalFirstDenied)
}

// twins are two customers in Frankfurt who send the same requests. Only their enforcement differs.
type twins struct {
	mu     sync.Mutex
	counts FailoverSummary
}

// call sends their requests until the context ends.
func (t *twins) call(ctx context.Context, world *live.World) {
	client := &http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 16}}
	defer client.CloseIdleConnections()
	var open sync.WaitGroup
	defer open.Wait()
	home := world.Region(frankfurt)
	for pause(ctx, twinEvery) == nil {
		region := home.Destination()
		url := "http://" + region.Agent(0).HTTPAddr() + "/v1/check?domain=" + domain + "&twin="
		open.Go(func() {
			localFirst := statusOf(ctx, client, url+"local_first") // first, because it never waits
			strict := statusOf(ctx, client, url+"strict")
			if region != home && localFirst != 0 && strict != 0 {
				t.count(strict, localFirst)
			}
		})
	}
}

// count takes the statuses of a request of each twin.
func (t *twins) count(strict, localFirst int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.counts.Requests++
	if strict != http.StatusOK {
		t.counts.StrictDenied++
	}
	if localFirst != http.StatusOK {
		t.counts.LocalFirstDenied++
	}
}

func (t *twins) summary() FailoverSummary {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.counts
}
