package rpctest

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// StubBooks accepts all reports and changes. Collect takes CollectDelay.
type StubBooks struct {
	CollectDelay time.Duration
	Collected    atomic.Int32
}

func (*StubBooks) Book(context.Context, rpc.Sender, *usage.Request) (usage.Response, error) {
	return usage.Response{}, nil
}

func (*StubBooks) Due(context.Context, rpc.Sender) (usage.Set, error) { return 0, nil }

func (*StubBooks) Peek(func(rpc.View)) error { return rpc.ErrNotLeader }

func (*StubBooks) Amend(context.Context, *budget.Amendment) error { return nil }

func (b *StubBooks) Collect(ctx context.Context, _ usage.Set) error {
	select {
	case <-time.After(b.CollectDelay):
		b.Collected.Add(1)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
