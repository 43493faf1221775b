package adminapi

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// flush commits the regions' outstanding usage for the given lines. It gives up on slow or unavailable regions. The
// error is a gRPC status.
func (s *Service) flush(ctx context.Context, lines usage.Set) error {
	return s.collectTwice(ctx, lines, billing.FlushWithin)
}

// announce implements billing.Leader.Announce.
func (s *Service) announce(ctx context.Context, lines usage.Set) {
	timeout := billing.AnnounceWithin
	if deadline, ok := ctx.Deadline(); ok { // leave time to tell the caller that the change was committed
		timeout = min(timeout, time.Until(deadline)/2)
	}
	_ = s.collectTwice(ctx, lines, timeout) // the change stands, and the next leader sends it
}

// collectTwice waits for two batches of the given lines from each connected region, or for a timeout. The first batch
// may have been sealed before the call. The second has all earlier usage, and shows that the region has stored the
// answer to the first.
func (s *Service) collectTwice(ctx context.Context, lines usage.Set, timeout time.Duration) error {
	if s.cfg.Books == nil {
		return nil
	}
	waitCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for range 2 {
		if err := s.cfg.Books.Collect(waitCtx, lines); err != nil && waitCtx.Err() == nil {
			return rpc.ToStatus(s.node, err)
		}
	}
	return rpc.ToStatus(s.node, ctx.Err())
}
