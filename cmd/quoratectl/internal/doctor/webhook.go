package doctor

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxFailingAge is how long an event may be pending while deliveries fail. It allows for a receiver restart.
	maxFailingAge = 30 * time.Second
	// maxBacklogAge is how long an event may be queued behind others. It matches the alert rules.
	maxBacklogAge = 15 * time.Minute
)

// checkWebhook checks event delivery. It returns nil unless the leader has a webhook.
func checkWebhook(nodes []health.Node) []check {
	for _, n := range nodes {
		if n.Webhook != nil {
			return []check{checkWebhookStatus(n.Webhook)}
		}
	}
	return nil
}

func checkWebhookStatus(s *quoratev1.WebhookStatus) check {
	const name = "webhook"
	if s.GetWaiting() == 0 {
		return result(name, "no pending events", nil, "")
	}
	age := time.Duration(s.GetOldestAgeUs()) * time.Microsecond
	paused := time.Duration(s.GetPausedUs()) * time.Microsecond
	found := fmt.Sprintf("%s not delivered, the oldest for %v", show.Plural(int(s.GetWaiting()), "event"),
		age.Round(time.Second))
	failing := s.GetProblem() != ""
	if failing {
		found += "; " + s.GetProblem()
	}
	if paused >= time.Second {
		found += fmt.Sprintf("; delivery is paused for %v", paused.Round(time.Second))
	}
	switch {
	case failing && age+paused > maxFailingAge:
		return result(name, "", []string{found},
			"Fix the receiver: it must return 2xx, even for events that it ignores")
	case age > maxBacklogAge:
		return result(name, "", []string{found}, "Make the receiver respond faster, or choose fewer webhook_events")
	}
	return result(name, found, nil, "")
}
