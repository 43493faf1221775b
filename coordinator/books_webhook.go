package coordinator

import (
	"context"
	"log/slog"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/webapi"
	"github.com/quorate/quorate/coordinator/internal/webhook"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rpc"
)

// warnEvery is how often the log says that the webhook fails.
const warnEvery = time.Minute

// sendEvents sends the events of the books to the webhook, until ctx ends. Nothing waits for it.
func (t *term) sendEvents(ctx context.Context) {
	n := t.node
	if n.cfg.WebhookURL == "" {
		return
	}
	endpoint, _ := webhook.NewEndpoint(n.cfg.WebhookURL, n.cfg.WebhookSecret) // checked by Validate
	defer endpoint.Close()
	tries, dropped := n.metrics.books.webhooks, t.events().Dropped
	var warned time.Time
	sender := webhook.Sender{
		Queue: func() budget.Queue {
			q := t.events()
			tries.WithLabelValues(string(webhook.Dropped)).Add(float64(q.Dropped - dropped))
			dropped = q.Dropped
			return q
		},
		Post: func(ctx context.Context, e budget.Event) error {
			m := rpc.EventMessage(e)
			body, err := webapi.JSON.Marshal(m)
			if err != nil {
				return err
			}
			return endpoint.Post(ctx, m.GetId(), body)
		},
		Mark: func(ctx context.Context, id uint64) error { return t.post(ctx, budget.Posting{Delivered: id}) },
		Tried: func(o webhook.Outcome, err error) {
			if tries.WithLabelValues(string(o)).Inc(); err != nil && time.Since(warned) >= warnEvery {
				warned = time.Now()
				n.log.Warn("the webhook does not take an event; each is tried for three days, and `quoratectl events` has them for seven", slog.Any("error", err))
			}
		},
	}
	sender.Run(ctx)
}

func (t *term) events() (q budget.Queue) {
	t.withBooks(func(_ quota.Micros, b *budget.Books) { q = b.Queue() })
	return q
}
