package coordinator

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/webhook"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/rpc"
)

// Outcomes of rounds, besides outcomeRefused.
const (
	outcomeAnswered = "answered"
	outcomeFailed   = "failed"
)

// booksMetrics are those of budgets.
type booksMetrics struct {
	rounds, webhooks   *prometheus.CounterVec
	erased             *prometheus.CounterVec
	seconds            prometheus.Histogram
	entries, forgotten prometheus.Counter
}

func newBooksMetrics(reg prometheus.Registerer, n *Node) booksMetrics {
	m := booksMetrics{
		erased: newErasedCounter(reg),
		rounds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_budget_bookings_total",
			Help: "Rounds in which agents asked this node to book budgets while it led, by outcome: answered, refused (another cluster, an unknown region or a second Redis) or failed (not committed in time; the agent repeats it).",
		}, []string{"outcome"}),
		webhooks: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_webhook_events_total",
			Help: "Events that this node has sent to the webhook while it led, by outcome: delivered, failed (it is tried again) or dropped (it has failed for three days, or a million newer ones have pushed it out).",
		}, []string{"outcome"}),
		seconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "quorate_budget_booking_duration_seconds",
			Help:    "Time to answer a round of budgets, including its log entry. A request above its region's allowance waits for it.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15),
		}),
		entries: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_budget_entries_booked_total",
			Help: "Entries that this node has had booked while it led. An entry is what one region has spent of one key since its last round, and takes about 50 bytes of log.",
		}),
		forgotten: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_budget_accounts_forgotten_total",
			Help: "Accounts that this node has had forgotten while it led, because their limit had more than a million. Those that had used least go first, and begin again at 0: alert on any increase.",
		}),
	}
	for _, o := range []string{outcomeAnswered, outcomeRefused, outcomeFailed} {
		m.rounds.WithLabelValues(o)
	}
	for _, o := range []webhook.Outcome{webhook.Delivered, webhook.Failed, webhook.Dropped} {
		m.webhooks.WithLabelValues(string(o))
	}
	gauge := func(opts prometheus.GaugeOpts, read func(*budget.Books) int) prometheus.Collector {
		return prometheus.NewGaugeFunc(opts, func() (value float64) {
			n.fsm.View(func(l *ledger.Ledger) {
				if b := l.Books(); b != nil {
					value = float64(read(b))
				}
			})
			return value
		})
	}
	reg.MustRegister(m.rounds, m.webhooks, m.seconds, m.entries, m.forgotten, gauge(prometheus.GaugeOpts{
		Name: "quorate_budget_accounts",
		Help: "Keys of budgets that have an account, over all limits. Each costs memory on every node.",
	}, (*budget.Books).Len), gauge(prometheus.GaugeOpts{
		Name: "quorate_customer_records",
		Help: "Customers that have a record. A cluster may have 1,048,576.",
	}, (*budget.Books).Records), gauge(prometheus.GaugeOpts{
		Name: "quorate_customer_records_stranded",
		Help: "Records and balances that no rule counts, after an edit of the rules. These customers lack what they have " +
			"bought: alert above 0.",
	}, func(b *budget.Books) int {
		accounts, _ := b.Stranded()
		return accounts
	}), gauge(prometheus.GaugeOpts{
		Name: "quorate_budget_unplaced_accounts",
		Help: "Accounts whose running period has refunds that have found no charge. The export shows them as unplaced. " +
			"It is above 0 for a moment when a refund overtakes its charge.",
	}, (*budget.Books).Unplaced), gauge(prometheus.GaugeOpts{
		Name: "quorate_settlements_kept",
		Help: "Settlements that agents have handed over to the coordinators because their Redis was unavailable. " +
			"They are applied when it recovers, and dropped after a day: alert if it stays above 0.",
	}, (*budget.Books).DeferredSettlements))
	registerWebhookGauges(reg, n)
	return m
}

func (m booksMetrics) round(took time.Duration, err error) {
	outcome := outcomeFailed
	switch {
	case err == nil:
		outcome = outcomeAnswered
		m.seconds.Observe(took.Seconds())
	case errors.Is(err, rpc.ErrSender), errors.Is(err, ledger.ErrUnknownRegion), errors.Is(err, ledger.ErrNeedsUpgrade):
		outcome = outcomeRefused
	}
	m.rounds.WithLabelValues(outcome).Inc()
}

func (m booksMetrics) posted(p budget.Posting) {
	for i := range p.Bookings {
		m.entries.Add(float64(len(p.Bookings[i].Entries)))
	}
}
