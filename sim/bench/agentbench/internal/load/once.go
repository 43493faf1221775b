package load

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Once sends the requests nth(0) to nth(count-1) in a closed loop, but begins none after limit. It returns how many
// it has sent.
func Once(ctx context.Context, c Client, callers, count int, limit time.Duration, nth func(int) Request) (int, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	end := time.Now().Add(limit)
	var taken atomic.Int64
	var wg sync.WaitGroup
	for caller := range callers {
		wg.Go(func() {
			for ctx.Err() == nil && time.Now().Before(end) {
				n := int(taken.Add(1)) - 1
				if n >= count {
					return
				}
				if _, err := c.Ask(ctx, caller, nth(n)); err != nil {
					cancel(fmt.Errorf("ask: %w", err))
				}
			}
		})
	}
	wg.Wait()
	return min(count, int(taken.Load())), context.Cause(ctx)
}
