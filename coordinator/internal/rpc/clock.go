package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
)

// Clock is the leader's confirmed time. It is for quorate's own use.
type Clock interface {
	// Now returns the Unix time. It may wait for a confirmation, and fails as Node.Read does on a follower. It must not
	// be called with a View.
	Now(ctx context.Context) (quota.Micros, error)
	// Start returns the Unix time from which a ban, a timed block or a temporary limit counts its duration. It is never
	// earlier than Now, which can be behind the agents' clocks. Nothing may be removed by this time.
	Start(ctx context.Context) (quota.Micros, error)
}

type systemClock struct{}

func (systemClock) Now(context.Context) (quota.Micros, error) { return UnixTime(), nil }

func (c systemClock) Start(ctx context.Context) (quota.Micros, error) { return c.Now(ctx) }
