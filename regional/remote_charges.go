package regional

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// newRemoteConfig sets up the agent's remote charges. stepLoop wakes the sync loop.
func (a *Agent) newRemoteConfig(stepLoop func()) *enforce.RemoteConfig {
	charges := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_remote_charges_total",
		Help: "Remote charges by outcome. A lost payment has cost a rate limit's tokens without admitting a request, " +
			"and an unanswered charge may have.",
	}, []string{"outcome"})
	for _, outcome := range []string{"paid", "denied", "declined", "unanswered", "lost", "paid_for_other"} {
		charges.WithLabelValues(outcome)
	}
	a.registry.MustRegister(charges)
	if a.cfg.Alone {
		return nil
	}
	a.chargesDue = make(chan struct{}, 1)
	return &enforce.RemoteConfig{
		Process: rand.Uint64(), //nolint:gosec // it need only be unique
		Now:     func() time.Duration { return time.Since(a.start) },
		TimeLeft: func(ctx context.Context) time.Duration {
			deadline, _ := callerOf(ctx).Deadline()
			return time.Until(deadline)
		},
		Send:  stepLoop,
		Pay:   signalTo(a.chargesDue),
		Count: func(_ quota.ChargeID, outcome string) { charges.WithLabelValues(outcome).Inc() },
	}
}

// payRemoteCharges pays for the requests of other regions until ctx ends.
func (a *Agent) payRemoteCharges(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.chargesDue:
			a.enforcer.Remote().Pay(ctx)
		}
	}
}
