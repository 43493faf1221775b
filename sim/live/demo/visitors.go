package demo

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/sim/live"
)

// visitorRule is an entry of the demo's document. With local_first, each region admits all ten at once. Under a
// strict limit, most requests of a page would wait for the shares of the other regions.
const visitorRule = `
  - key: visitor
    rate_limit: {name: Visitors, unit: minute, requests_per_unit: 10, quota: {enforcement: local_first}}
`

const (
	// visitEvery is the time between two visitors. Each has a new address, and opens one page.
	visitEvery = 500 * time.Millisecond
	// pageRequests is how many requests a page makes at once.
	pageRequests = 8
)

// VisitorSummary says how visitors were served under a small limit with local_first.
type VisitorSummary struct {
	Pages int `json:"pages"`
	// These count the requests of those pages. One has failed if the agent gave no decision.
	Admitted int `json:"admitted"`
	Denied   int `json:"denied"`
	Failed   int `json:"failed"`
	// PageP50US is the median time until all requests of a page have their answers.
	PageP50US int64 `json:"page_p50_us"`
}

func (v VisitorSummary) text() string {
	text := fmt.Sprintf("%d pages of %d requests under 10 a minute, local_first: %d denied, p50 %.1f ms",
		v.Pages, pageRequests, v.Denied, float64(v.PageP50US)/1000)
	if v.Failed > 0 {
		text += fmt.Sprintf(", %d without an answer", v.Failed)
	}
	return text
}

// visitors opens pages, and counts how they are served.
type visitors struct {
	mu     sync.Mutex
	counts VisitorSummary
	took   []time.Duration // of each page, sorted
}

// come sends visitors to the regions in turn, until the context ends.
func (v *visitors) come(ctx context.Context, world *live.World) {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: pageRequests}}
	defer client.CloseIdleConnections()
	regions := world.Regions()
	for n := 0; pause(ctx, visitEvery) == nil; n++ {
		agent := regions[n%len(regions)].Destination().Agent(0).HTTPAddr()
		address := fmt.Sprintf("198.18.%d.%d", n/250, 1+n%250)
		v.openPage(ctx, client, "http://"+agent+"/v1/check?domain="+domain+"&visitor="+address)
	}
}

// openPage asks for all requests of a page at once. A page that the end of the demo interrupts does not count.
func (v *visitors) openPage(ctx context.Context, client *http.Client, url string) {
	began := time.Now()
	statuses := make([]int, pageRequests)
	var requests sync.WaitGroup
	for i := range statuses {
		requests.Go(func() { statuses[i] = statusOf(ctx, client, url) })
	}
	requests.Wait()
	if ctx.Err() == nil {
		v.count(statuses, time.Since(began))
	}
}

// statusOf returns 0 if there is no answer.
func statusOf(ctx context.Context, client *http.Client, url string) int {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

func (v *visitors) count(statuses []int, took time.Duration) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, status := range statuses {
		switch status {
		case http.StatusOK:
			v.counts.Admitted++
		case http.StatusTooManyRequests:
			v.counts.Denied++
		default:
			v.counts.Failed++
		}
	}
	at, _ := slices.BinarySearch(v.took, took)
	v.took = slices.Insert(v.took, at, took)
	v.counts.Pages = len(v.took)
	v.counts.PageP50US = v.took[len(v.took)/2].Microseconds()
}

func (v *visitors) summary() VisitorSummary {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.counts
}
