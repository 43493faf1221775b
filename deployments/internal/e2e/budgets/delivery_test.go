//go:build budgets

package budgets

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const deliveryRules = `
domain: shop
descriptors:
- key: customer
  rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, notify_at: [1%]}}
`

// pickyReceiver answers by the beginning of a customer's name, and counts the requests for each customer.
type pickyReceiver struct {
	mu    sync.Mutex
	tries map[string]int
}

func (r *pickyReceiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var n notice
	if json.NewDecoder(req.Body).Decode(&n) != nil { // the sender was killed
		return
	}
	name := n.Keys["customer"]
	r.mu.Lock()
	r.tries[name]++
	r.mu.Unlock()
	switch {
	case strings.HasPrefix(name, "unknown"):
		w.WriteHeader(http.StatusNotFound)
	case strings.HasPrefix(name, "gone"):
		w.WriteHeader(http.StatusGone)
	}
}

// await waits until so many customers with a prefix have had a request, and returns the number of their requests.
func (r *pickyReceiver) await(t *testing.T, prefix string, want int) (requests int) {
	t.Helper()
	must(t, harness.Retry(func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		customers := 0
		requests = 0
		for name, n := range r.tries {
			if strings.HasPrefix(name, prefix) {
				customers++
				requests += n
			}
		}
		if customers < want {
			return fmt.Errorf("%d of %d events of %s have come", customers, want, prefix)
		}
		return nil
	}))
	return requests
}

// doctorSays waits until the line on the webhook has all texts.
func (c *cluster) doctorSays(t *testing.T, texts ...string) {
	t.Helper()
	must(t, harness.Retry(func() error {
		stdout, _ := exec.Command(harness.Binary(t, "quoratectl"), "doctor", "--endpoints", c.Endpoints).Output()
		_, rest, _ := strings.Cut(string(stdout), "\nwebhook ")
		line, _, _ := strings.Cut(rest, "\n")
		for _, text := range texts {
			if !strings.Contains(line, text) {
				return fmt.Errorf("want %q for the webhook in\n%s", text, stdout)
			}
		}
		return nil
	}))
}

// TestEventsArriveOnceBesideRefusedOnes has a receiver that refuses the events of most customers.
func TestEventsArriveOnceBesideRefusedOnes(t *testing.T) {
	const unknown, known = 1100, 40
	r := &pickyReceiver{tries: map[string]int{}}
	server := httptest.NewServer(r)
	t.Cleanup(server.Close)
	secret := filepath.Join(t.TempDir(), "secret")
	must(t, os.WriteFile(secret, []byte(webhookSecret), 0o600))
	c := startCoordinators(t, func(int) []string {
		return []string{"--webhook-url", server.URL, "--webhook-secret-file", secret, "--webhook-events",
			"threshold.reached"}
	})
	for _, name := range []string{"eu-1", "us-1", "ap-1"} {
		c.startAgent(t, name, redistest.Run(t).URL(), c.Endpoints)
	}
	c.apply(t, deliveryRules)
	reach := func(prefix string, customers int) {
		for i := range customers {
			_, err := c.agent("eu-1").get(fmt.Sprintf("domain=shop&customer=%s%d", prefix, i), 10)
			must(t, err)
		}
		r.await(t, prefix, customers)
	}
	c.doctorSays(t, "ok", "no pending events")

	reach("unknown", unknown)
	reach("known", known)
	c.doctorSays(t, fmt.Sprint(unknown, " events not delivered"), "404 Not Found")
	// The sender commits its progress before it takes newer events, so after this one the others are in the log.
	reach("marker", 1)
	before := r.await(t, "known", known)

	c.Coordinators[c.leader(t)].Kill(t)
	reach("after-the-election", 1)
	for _, p := range c.Coordinators {
		if p.Running() {
			p.Stop(t)
		}
	}
	for _, p := range c.Coordinators {
		p.Start(t)
	}
	reach("after-the-restart", 1)
	c.doctorSays(t, fmt.Sprint(unknown, " events not delivered"))
	if after := r.await(t, "known", known); after != before {
		t.Errorf("%d delivered events were sent again", after-before)
	}

	reach("gone", 1)
	c.doctorSays(t, "WRONG", "delivery is paused for")
}
