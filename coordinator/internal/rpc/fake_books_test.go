package rpc

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// stubBooks accepts all reports and changes. Collect takes collectDelay.
type stubBooks struct {
	collectDelay time.Duration
	collected    atomic.Int32
}

func (*stubBooks) Book(context.Context, Sender, *usage.Request) (usage.Response, error) {
	return usage.Response{}, nil
}

func (*stubBooks) Due(context.Context, Sender) (usage.Set, error) { return 0, nil }

func (*stubBooks) Peek(func(View)) error { return ErrNotLeader }

func (*stubBooks) Amend(context.Context, *budget.Amendment) error { return nil }

func (b *stubBooks) Collect(ctx context.Context, _ usage.Set) error {
	select {
	case <-time.After(b.collectDelay):
		b.collected.Add(1)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
