package uplink

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// pipe is a Sync stream without buffers.
type pipe struct {
	grpc.ClientStream
	ctx      context.Context
	toAgent  chan *quoratev1.SyncResponse
	toLeader chan *quoratev1.SyncRequest
}

func (p pipe) Context() context.Context { return p.ctx }

func (p pipe) Send(m *quoratev1.SyncRequest) error {
	select {
	case p.toLeader <- m:
		return nil
	case <-p.ctx.Done():
		return p.ctx.Err()
	}
}

func (p pipe) Recv() (*quoratev1.SyncResponse, error) {
	select {
	case m := <-p.toAgent:
		return m, nil
	case <-p.ctx.Done():
		return nil, p.ctx.Err()
	}
}

func TestSlowDryRunsDelayNoSyncAndAStuckAnswerEndsTheStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var started atomic.Int64
		storeAnswers := make(chan struct{})
		cfg := Config{Timing: quota.DefaultTiming()}
		cfg.DryRun = func(context.Context, enforce.Request) (enforce.Decision, error) {
			started.Add(1)
			<-storeAnswers
			return enforce.Decision{}, enforce.ErrNoConfig
		}
		ctx, cancel := context.WithCancel(t.Context())
		p := pipe{ctx: ctx, toAgent: make(chan *quoratev1.SyncResponse), toLeader: make(chan *quoratev1.SyncRequest)}
		l := &link{
			stream: p, cancel: cancel, now: func() (c lease.Clock) { return c }, download: &download{},
			done: make(chan struct{}), dryRuns: newDryRuns(&cfg), writing: make(chan struct{}, 1),
		}
		go l.read()
		began := time.Now()
		for range 2 * maxDryRuns {
			p.toAgent <- &quoratev1.SyncResponse{DryRun: &quoratev1.DryRun{Id: 7}}
		}
		go l.send(quota.SyncRequest{Seq: 1})
		renewal := session(1)
		renewal.Seq = (<-p.toLeader).GetSeq()
		p.toAgent <- protoconv.FromResponse(*renewal)
		synctest.Wait()
		if !l.answered() || started.Load() != maxDryRuns {
			t.Errorf("the sync is answered: %v, beside %d dry runs", l.answered(), started.Load())
		}

		close(storeAnswers)
		if a := (<-p.toLeader).GetDryRunAnswer(); a.GetId() != 7 || a.GetVerdict().GetUnknown() == "" {
			t.Errorf("an agent without rules: have %v", a)
		}
		<-l.done // the leader reads no more
		l.dryRuns.wait()
		if have := time.Since(began); have != cfg.Timing.Answer {
			t.Errorf("the stream has ended after %v, want %v", have, cfg.Timing.Answer)
		}
	})
}
