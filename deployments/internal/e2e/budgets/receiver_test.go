//go:build budgets

package budgets

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

var webhookSecret = "whsec_" + base64.StdEncoding.EncodeToString([]byte("the webhook secret of this test"))

// notice is an event, as a webhook and quoratectl events have it.
type notice struct {
	ID        string            `json:"id"`
	Type      string            `json:"type"`
	Keys      map[string]string `json:"keys"`
	Threshold int               `json:"threshold"`
	Limit     float64           `json:"limit"`
	Charged   float64           `json:"charged"`
	Paid      float64           `json:"from_balance"`
}

// String says what has happened. What was charged at a threshold is left out, because it depends on the batches.
func (n notice) String() string {
	name := n.Keys["customer"] + n.Keys["wallet"]
	if n.Type == "period.ended" {
		return fmt.Sprintf("%s: %s with %v of %v, %v from the balance", name, n.Type, n.Charged, n.Limit, n.Paid)
	}
	return fmt.Sprintf("%s: %s, %d %% of %v", name, n.Type, n.Threshold, n.Limit)
}

// receiver is a billing system's end of the webhook.
type receiver struct {
	url  string
	down atomic.Bool // it answers 503

	mu sync.Mutex
	// By their ids: the events that were sent, and those of them that it has accepted.
	sent, accepted map[string]notice
}

func startReceiver(t *testing.T) *receiver {
	t.Helper()
	r := &receiver{sent: map[string]notice{}, accepted: map[string]notice{}}
	r.url = harness.ReceiveWebhooks(t, webhookSecret, func(id string, body []byte) int {
		var n notice
		if err := json.Unmarshal(body, &n); err != nil || n.ID != id {
			t.Errorf("the webhook %s has the body %s (%v)", id, body, err)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if was, ok := r.sent[n.ID]; ok && was.String() != n.String() {
			t.Errorf("%s was %q, and is now %q", n.ID, was, n)
		}
		r.sent[n.ID] = n
		if r.down.Load() {
			return http.StatusServiceUnavailable
		}
		r.accepted[n.ID] = n
		return http.StatusOK
	})
	return r
}

// seen returns the events that were sent, and those that were accepted.
func (r *receiver) seen() (sent, accepted map[string]notice) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.sent), maps.Clone(r.accepted)
}
