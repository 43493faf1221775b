package adminapi

import (
	"context"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// flush commits the regions' outstanding usage for the given lines. It gives up on slow or unavailable regions. The
// error is a gRPC status.
func (s *Service) flush(ctx context.Context, lines usage.Set) error {
	if s.cfg.Books == nil {
		return nil
	}
	waitCtx, cancel := context.WithTimeout(ctx, billing.FlushWithin)
	defer cancel()
	for range 2 { // the first batch may have been sealed before the call
		if err := s.cfg.Books.Collect(waitCtx, lines); err != nil && waitCtx.Err() == nil {
			return rpc.ToStatus(s.node, err)
		}
	}
	return rpc.ToStatus(s.node, ctx.Err())
}
