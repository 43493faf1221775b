package demo

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/sim/live"
)

// WaitSummary says how many requests waited for another region: for a remote charge, a lease or an allowance.
type WaitSummary struct {
	// Requests were admitted or denied.
	Requests    int64   `json:"requests"`
	Waited      int64   `json:"waited"`
	WaitedShare float64 `json:"waited_share"`
}

func (s *WaitSummary) text() string {
	if s == nil {
		return "unknown, because the metrics of an agent could not be read"
	}
	return fmt.Sprintf("%.2f %% for another region: %d of %d requests, under all limits",
		100*s.WaitedShare, s.Waited, s.Requests)
}

// waits adds up the agents' metrics, because a caller cannot tell a wait from a slow machine.
type waits struct {
	requests, waited int64
	incomplete       bool
}

// collect adds the counters of the agent at an admin address. Call it once for each process, just before it ends.
func (w *waits) collect(adminAddr string) {
	if err := w.scrape(adminAddr); err != nil {
		w.incomplete = true
	}
}

func (w *waits) collectAll(world *live.World) {
	for _, r := range world.Regions() {
		for _, a := range r.Agents {
			w.collect(a.AdminAddr())
		}
	}
}

func (w *waits) scrape(adminAddr string) error {
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Get("http://" + adminAddr + "/metrics")
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	sums := map[string]*int64{
		`quorate_requests_total{result="ok"}`:   &w.requests,
		`quorate_requests_total{result="over"}`: &w.requests,
		`quorate_cold_start_waits_total`:        &w.waited,
	}
	lines := bufio.NewScanner(resp.Body)
	for lines.Scan() {
		series, text, _ := strings.Cut(lines.Text(), " ")
		sum := sums[series]
		if sum == nil {
			continue
		}
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return err
		}
		*sum += int64(value)
	}
	return lines.Err()
}

// summary returns nil if an agent is missing from the sums.
func (w *waits) summary() *WaitSummary {
	if w.incomplete {
		return nil
	}
	share := float64(w.waited) / float64(max(w.requests, 1))
	return &WaitSummary{Requests: w.requests, Waited: w.waited, WaitedShare: share}
}
