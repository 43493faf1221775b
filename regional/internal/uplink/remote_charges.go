package uplink

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// carryEvery is how long a remote charge or its result waits at most, while the loop waits for the store.
const carryEvery = 10 * time.Millisecond

// withStoreTimeout is context.WithTimeout for a store call of the loop. If the call is slow, another goroutine carries
// the remote charges until cancel, which must be called exactly once. It waits for that goroutine.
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

// carryCharges carries remote charges and their results until ctx ends.
func (u *Uplink) carryCharges(ctx context.Context) {
	link := u.leader.link
	for link != nil && ctx.Err() == nil {
		u.loop.CarryCharges(link.takeResults())
		_ = pause(ctx, quota.MicrosOf(carryEvery)) // its error ends the loop
	}
}

// takeResults removes the results of remote charges from the messages that wait.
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
