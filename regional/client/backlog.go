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
	// retryFor is well below the ten minutes in which agents recognize a repeated settlement.
	retryFor   = time.Minute
	retryPause = 500 * time.Millisecond
	maxBacklog = 10_000
	// maxSenders keeps a backlog from flooding an agent that has just started.
	maxSenders = 8
)

// backlog retries unanswered settlements in the background. Each has a goroutine, which ends within retryFor.
type backlog struct {
	log     *log.Logger
	senders chan struct{} // a semaphore

	mu      sync.Mutex
	pending map[*retry]bool
}

type retry struct {
	cancel context.CancelFunc
	done   chan struct{}
	err    error // set before done is closed
}

func newBacklog(logger *log.Logger) *backlog {
	return &backlog{log: logger, senders: make(chan struct{}, maxSenders), pending: map[*retry]bool{}}
}

// add calls send until it returns nil or ErrInvalid. Only the values of ctx are used.
func (b *backlog) add(ctx context.Context, send func(context.Context) error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.pending) >= maxBacklog {
		b.log.Print("quorate: a reservation was not settled: too many are waiting for an agent")
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), retryFor)
	r := &retry{cancel: cancel, done: make(chan struct{})}
	b.pending[r] = true
	go func() {
		defer cancel()
		r.err = b.deliver(ctx, send)
		if r.err != nil {
			b.log.Print("quorate: a reservation was not settled: ", r.err)
		}
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.pending, r)
		close(r.done)
	}()
}

func (b *backlog) deliver(ctx context.Context, send func(context.Context) error) error {
	select {
	case b.senders <- struct{}{}:
		defer func() { <-b.senders }()
	case <-ctx.Done():
		return ErrNoAgent
	}
	for {
		err := send(ctx)
		if err == nil || errors.Is(err, ErrInvalid) {
			return err
		}
		if sleep(ctx, retryPause) != nil {
			return ErrNoAgent
		}
	}
}

// drain waits for the pending settlements, and gives them up when ctx ends.
func (b *backlog) drain(ctx context.Context) error {
	b.mu.Lock()
	all := slices.Collect(maps.Keys(b.pending))
	b.mu.Unlock()
	stop := context.AfterFunc(ctx, func() {
		for _, r := range all {
			r.cancel()
		}
	})
	defer stop()

	var failures []error
	for _, r := range all {
		<-r.done
		if r.err != nil {
			failures = append(failures, r.err)
		}
	}
	if len(failures) > 0 {
		return fmt.Errorf("%w; unsettled reservations: %d", failures[0], len(failures))
	}
	return nil
}
