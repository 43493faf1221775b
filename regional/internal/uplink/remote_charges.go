package uplink

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// The sync loop sends remote charges to the leader, and delivers their results. It also calls the store, and blocks
// while Redis hangs, which is when requests depend on remote charges. So during a slow store call, a second goroutine
// does that part of the loop's work.

// carryEvery is how soon that goroutine starts, and how often it polls.
const carryEvery = 10 * time.Millisecond

// withStoreTimeout is context.WithTimeout for a store call of the loop. If the call is slow, it starts the second
// goroutine. cancel stops that and waits for it, and must be called exactly once.
func (u *Uplink) withStoreTimeout(ctx context.Context, d time.Duration) (_ context.Context, cancel context.CancelFunc) {
	ctx, endCall := context.WithTimeout(ctx, d)
	done := make(chan struct{})
	carrier := time.AfterFunc(carryEvery, func() {
		defer close(done)
		u.carryCharges(ctx)
	})
	return ctx, func() {
		endCall()
		if !carrier.Stop() {
			<-done
		}
	}
}

// carryCharges sends remote charges and delivers their results until ctx ends.
func (u *Uplink) carryCharges(ctx context.Context) {
	link := u.leader.link
	for link != nil && ctx.Err() == nil {
		u.loop.CarryCharges(link.takeResults())
		_ = pause(ctx, quota.MicrosOf(carryEvery)) // its error ends the loop
	}
}

// takeResults removes the results of remote charges from the leader's queued messages, and leaves the rest for the
// loop.
func (l *link) takeResults() (all []quota.ChargeResult) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.queue {
		remote := &l.queue[i].resp.Remote
		all = append(all, remote.Results...)
		remote.Results = nil
	}
	return all
}
