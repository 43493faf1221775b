package coordinator

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
)

func TestTheLogRemembersSingleEvents(t *testing.T) {
	t.Parallel()
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event struct{ Threshold int }
		if json.NewDecoder(r.Body).Decode(&event) != nil || event.Threshold == 10 {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(receiver.Close)
	c := newCluster(t, 1, func(cfg *Config) {
		cfg.WebhookURL = receiver.URL
		cfg.WebhookSecret = "whsec_dGhlIHNlY3JldCBvZiB0aGlzIHRlc3Qu"
	})
	c.rules(strings.Replace(monthly, "fixed_window", "fixed_window, notify_at: [10%, 20%]", 1))
	c.book(c.spending(300))
	n := c.leader().node
	eventually(t, "one event is delivered, the other waits, and the log knows of the webhook", func() bool {
		s := n.Status().Webhook
		delivered := testutil.ToFloat64(n.metrics.books.webhooks.WithLabelValues("delivered"))
		isMarked := n.serving.Load().events().Delivered > 0
		return delivered == 1 && isMarked && s.Waiting == 1 && strings.Contains(s.Problem, "404")
	})
	eventually(t, "the log has the delivered one", func() bool {
		q := n.serving.Load().events()
		return q.Awaits(q.Events[0].ID) && !q.Awaits(q.Events[1].ID)
	})
}
