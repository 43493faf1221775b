package redisbucket

import (
	"context"
	"sync"
	"time"
)

// Reading the region's state and renewing its session need every node of a Redis Cluster, so they time out if one node
// hangs. The circuit breakers do not prevent that, because each sees only one partition. But the agent's sync loop
// makes these calls and applies leases, and it also carries the remote charges, whose requests cannot wait that long.
// So such a timeout begins a stall, in which the loop's calls fail fast. A reading in the background ends it.

// rereadTrips is how many round trips a reading in the background may take, each within Config.Timeout. A longer wait
// for a node that hangs would delay the discovery of its successor.
const rereadTrips = 4

// stall is a circuit breaker for the calls to all nodes, whose trial call, the reread, runs in the background.
// The zero value lets all calls through.
type stall struct {
	mu        sync.Mutex
	cause     error         // nil if there is no stall
	rereading chan struct{} // is closed when the running reread ends; nil if none runs
}

// noteStall begins a stall if a call to all nodes has timed out. A caller's short deadline does not count.
func (c *clustered) noteStall(began time.Time, err error) {
	if err == nil || reason(err) != "timeout" || time.Since(began) < c.s.cfg.Timeout {
		return
	}
	c.stall.mu.Lock()
	defer c.stall.mu.Unlock()
	c.stall.cause = err
}

// err returns the cause of the stall, or nil if there is none.
func (s *stall) err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cause
}

// awaitReread is err, but during a stall it first gives a reread some time to end it.
func (c *clustered) awaitReread(ctx context.Context) error {
	ended := c.beginReread(ctx)
	if ended == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, c.s.cfg.Budget)
	defer cancel()
	select {
	case <-ended:
	case <-ctx.Done():
	}
	return c.stall.err()
}

// beginReread returns the channel of the running reread, which it starts if needed. That is nil if there is no stall.
func (c *clustered) beginReread(ctx context.Context) <-chan struct{} {
	s := &c.stall
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cause == nil {
		return nil
	}
	if s.rereading == nil {
		s.rereading = make(chan struct{})
		go c.reread(context.WithoutCancel(ctx))
	}
	return s.rereading
}

// reread reads the state. Any answer ends the stall, and so does a refused connection, which is fast too.
func (c *clustered) reread(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, rereadTrips*c.s.cfg.Timeout)
	defer cancel()
	_, err := c.s.readOwnState(ctx, allPartitions)
	isStillSilent := err != nil && (reason(err) == "timeout" || reason(err) == "breaker_open")

	s := &c.stall
	s.mu.Lock()
	defer s.mu.Unlock()
	if !isStillSilent {
		s.cause = nil
	}
	close(s.rereading)
	s.rereading = nil
}
