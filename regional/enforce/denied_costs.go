package enforce

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// DeniedCosts is the part of a region's store by which an agent tells the others that it has denied a key's cost. A
// load balancer may send all probes of a key to one agent, and all its costs to another. It is safe for concurrent use,
// and is for quorate's own use.
type DeniedCosts interface {
	// SetDeniedCost stores a cost under a name for life, or for as long as the name's earlier cost had left if that is
	// longer. A cost of 0 removes the name.
	SetDeniedCost(ctx context.Context, name string, cost quota.Tokens, life time.Duration) error
	// DeniedCost returns the cost of a name and the rest of its life, or zeros.
	DeniedCost(ctx context.Context, name string) (cost quota.Tokens, left time.Duration, err error)
}
