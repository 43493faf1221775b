package coordinator

import (
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// What becomes of an entry of an erased customer.
const (
	outcomeDropped  = "dropped"
	outcomeReopened = "reopened"
)

func newErasedCounter(reg prometheus.Registerer) *prometheus.CounterVec {
	erased := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_erased_entries_total",
		Help: "Usage reports for erased customers while this node was the leader, by outcome: " +
			"dropped (spent before the region learned of the erasure) or reopened (spent within a day after that, " +
			"which recreated an account: erase the customer again).",
	}, []string{"outcome"})
	erased.WithLabelValues(outcomeDropped)
	erased.WithLabelValues(outcomeReopened)
	reg.MustRegister(erased)
	return erased
}

// noteErased counts the entries of erased customers in a command that is about to be committed.
func (t *term) noteErased(p *budget.Command) {
	var dropped, reopened int
	t.withBooks(func(_ quota.Micros, b *budget.Books) { dropped, reopened = b.ErasedIn(p) })
	if dropped+reopened == 0 {
		return
	}
	erased := t.node.metrics.books.erased
	erased.WithLabelValues(outcomeDropped).Add(float64(dropped))
	erased.WithLabelValues(outcomeReopened).Add(float64(reopened))
	if reopened > 0 {
		t.node.log.Warn("an erased customer has new usage; revoke their keys and erase them again",
			slog.String("region", p.Region), slog.Int("accounts", reopened))
	}
}
