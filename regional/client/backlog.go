package client

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	retryFor   = time.Minute
	retryPause = 500 * time.Millisecond
	// lastTries begin after retryFor, so that a process that was frozen meanwhile still delivers. There are two, because
	// the first can meet a connection that the agent has closed.
	lastTries = 2
	// repeatableFor is below the ten minutes in which agents recognize a repeated settlement.
	repeatableFor = 9 * time.Minute
	maxBacklog    = 10_000
	// maxSenders keeps a backlog from flooding an agent that has just started.
	maxSenders = 8
)

var (
	errBacklogFull = fmt.Errorf("%w: too many are waiting for an agent", ErrNoAgent)
	errTooOld      = fmt.Errorf("%w: it is too old to be repeated safely", ErrNoAgent)
)

// backlog tracks each settlement from its first try, and retries the unanswered ones in the background. Each of those
// has a goroutine, which ends within repeatableFor.
type backlog struct {
	log     *log.Logger
	senders chan struct{} // a semaphore

	mu      sync.Mutex
	pending map[*delivery]bool
}

// delivery is one pending settlement.
type delivery struct {
	began  time.Time
	ctx    context.Context // ends when it is no longer pending
	cancel context.CancelFunc
	err    error // why it is lost; set before ctx ends
}

func newBacklog(logger *log.Logger) *backlog {
	return &backlog{log: logger, senders: make(chan struct{}, maxSenders), pending: map[*delivery]bool{}}
}

// begin notes a settlement, which the caller must pass to finish or retry. Only the values of ctx are used.
func (b *backlog) begin(ctx context.Context) *delivery {
	d := &delivery{began: time.Now()}
	d.ctx, d.cancel = context.WithCancel(context.WithoutCancel(ctx))
	b.mu.Lock()
	defer b.mu.Unlock()
	b.pending[d] = true
	return d
}

// finish ends a settlement, and logs it as lost unless err is nil. Only its first call counts.
func (b *backlog) finish(d *delivery, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.pending[d] {
		return
	}
	if err != nil {
		b.log.Print("quorate: a reservation was not settled: ", err)
	}
	delete(b.pending, d)
	d.err = err
	d.cancel()
}

// retry calls send in the background, until it returns nil or ErrInvalid.
func (b *backlog) retry(d *delivery, send func(context.Context) error) {
	b.mu.Lock()
	isFull := len(b.pending) > maxBacklog
	b.mu.Unlock()
	if isFull {
		b.finish(d, errBacklogFull)
		return
	}
	go func() { b.finish(d, b.deliver(d, send)) }()
}

func (b *backlog) deliver(d *delivery, send func(context.Context) error) error {
	deadline := time.Now().Add(retryFor)
	select {
	case b.senders <- struct{}{}:
		defer func() { <-b.senders }()
	case <-d.ctx.Done():
		return ErrNoAgent
	}
	for late := 0; late < lastTries && d.ctx.Err() == nil; {
		if time.Since(d.began) >= repeatableFor {
			return errTooOld
		}
		if !time.Now().Before(deadline) {
			late++
		}
		if err := send(d.ctx); err == nil || errors.Is(err, ErrInvalid) {
			return err
		}
		if late == 0 {
			_ = sleep(d.ctx, retryPause) // the loop checks the context
		}
	}
	return ErrNoAgent
}

// drain waits for the pending settlements, and gives them up when ctx ends.
func (b *backlog) drain(ctx context.Context) error {
	b.mu.Lock()
	all := slices.Collect(maps.Keys(b.pending))
	b.mu.Unlock()

	var failures []error
	for _, d := range all {
		select {
		case <-d.ctx.Done():
		case <-ctx.Done():
			b.finish(d, ErrNoAgent)
		}
		if d.err != nil {
			failures = append(failures, d.err)
		}
	}
	if len(failures) > 0 {
		return fmt.Errorf("%w; unsettled reservations: %d", failures[0], len(failures))
	}
	return nil
}
