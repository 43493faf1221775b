package regional

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/regional/core/decider"
)

// newRemoteConfig sets up the agent's remote charges. stepLoop wakes the sync loop.
func (a *Agent) newRemoteConfig(stepLoop func()) *decider.RemoteConfig {
	if a.cfg.Alone {
		return nil
	}
	a.chargesDue = make(chan struct{}, 1)
	return &decider.RemoteConfig{
		Process: rand.Uint64(), //nolint:gosec // it need only be unique
		Now:     func() time.Duration { return time.Since(a.start) },
		TimeLeft: func(ctx context.Context) time.Duration {
			deadline, _ := callerOf(ctx).Deadline()
			return time.Until(deadline)
		},
		Send:  stepLoop,
		Pay:   signalTo(a.chargesDue),
		Count: a.observer.RemoteCharged,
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
