package regional

import (
	"context"
	"fmt"
	"time"
)

// maxDelay is how long shaped limits may hold a wait back: until the deadline of ctx. Without a
// deadline it is 0, for any delay.
func maxDelay(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return max(1, time.Until(deadline))
	}
	return 0
}

// hold waits for delay. The tokens are already taken, and an error does not give them back.
func hold(ctx context.Context, delay time.Duration) error {
	if delay <= 0 {
		return nil
	}
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < delay {
		return fmt.Errorf("rate limit: admitted with a delay and already charged: %w", ErrDeadline)
	}
	turn := time.Now().Add(delay)
	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		if !time.Now().Before(turn) {
			return nil // the deadline and the turn have come together
		}
		return ctx.Err()
	}
}
