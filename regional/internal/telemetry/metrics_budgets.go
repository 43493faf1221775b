package telemetry

import (
	"context"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// CountingReporter is a reporter with its metrics.
type CountingReporter struct {
	*allowance.Reporter
	crowded, undone, doubtful, unprotected prometheus.Counter
}

// NewReporter returns the reporter of cfg, and registers the metrics of budgets. It sets the hooks Undone, Waived and
// Unprotected.
func (o *Observer) NewReporter(cfg allowance.ReporterConfig) *CountingReporter {
	c := &CountingReporter{
		crowded: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_budget_crowded_total",
			Help: "Requests whose key did not fit in the region's table of unbooked entries (about a million). " +
				"Either booking cannot keep up with new keys or the region is partitioned. Alert on any increase.",
		}),
		undone: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_budget_undone_total",
			Help: "Requests whose budget charges were rolled back because Redis replied too late or another Redis " +
				"Cluster partition denied the request. They are not billed.",
		}),
		doubtful: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_budget_doubtful_total",
			Help: "Charges that this agent could not confirm with Redis or the coordinators. " +
				"Each was resolved in the customer's favour, so it may be missing from an invoice.",
		}),
		unprotected: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_budget_unprotected_total",
			Help: "Reservations and refunds that this agent kept no copy of because a long partition filled its " +
				"buffer. If Redis loses data before the region reports them, calls may go unbilled and refunds be lost.",
		}),
	}
	o.registerer.MustRegister(c.crowded, c.undone, c.doubtful, c.unprotected)
	cfg.Undone = c.countUndone
	cfg.Waived = c.CountWaived
	cfg.Unprotected = c.unprotected.Inc
	c.Reporter = allowance.NewReporter(cfg)
	return c
}

func (c *CountingReporter) Take(ctx context.Context, now quota.Micros, asks []usage.Check) ([]allowance.Outcome, bool) {
	all, ok := c.Reporter.Take(ctx, now, asks)
	return c.countCrowded(all), ok
}

func (c *CountingReporter) Follow(
	now quota.Micros, asks []usage.Check, verdicts []usage.Verdict, charged bool,
) []allowance.Outcome {
	return c.countCrowded(c.Reporter.Follow(now, asks, verdicts, charged))
}

func (c *CountingReporter) countCrowded(all []allowance.Outcome) []allowance.Outcome {
	if slices.ContainsFunc(all, func(o allowance.Outcome) bool { return o.Crowded }) {
		c.crowded.Inc()
	}
	return all
}

func (c *CountingReporter) countUndone(_ []usage.Check, net []quota.Tokens, certain bool) {
	switch {
	case !slices.ContainsFunc(net, func(n quota.Tokens) bool { return n != 0 }):
	case certain:
		c.undone.Inc()
	default:
		c.doubtful.Inc()
	}
}

// CountWaived counts entries whose costs were dropped, and so may be missing from an invoice.
func (c *CountingReporter) CountWaived(entries int) { c.doubtful.Add(float64(entries)) }
