package rpc

import (
	"context"
	"time"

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

// SystemClock is the machine's wall clock, which nobody confirms.
type SystemClock struct{}

func (SystemClock) Now(context.Context) (quota.Micros, error) { return UnixTime(), nil }

func (c SystemClock) Start(ctx context.Context) (quota.Micros, error) { return c.Now(ctx) }

// WallClock returns the time for people, as text. The coordinator reads the wall clock only in this file, and
// only the end of temporary limits and blocks depends on it.
func WallClock() string { return time.Now().UTC().Format(time.RFC3339) }

// UnixTime returns the time by the wall clock.
func UnixTime() quota.Micros { return quota.Micros(time.Now().UnixMicro()) }
