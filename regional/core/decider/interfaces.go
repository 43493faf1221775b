package decider

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/demand"
)

// Leases lets requests wait for leases.
type Leases interface {
	// Await returns when an assignment for each of the keys was applied after the call, when max
	// has passed, or shortly before ctx ends. It returns how long that took, and whether the
	// assignments were applied.
	Await(ctx context.Context, keys []quota.Key, max time.Duration) (waited time.Duration, applied bool)
}

// Demand receives what was asked for. Observe reports whether the coordinator should know of it at
// once.
type Demand interface {
	Observe(o demand.Observation) (urgent bool)
}
