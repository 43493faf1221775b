package regional

import (
	"context"
	"errors"
	"net"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/shed"
)

var (
	// A gRPC request in the queue takes about 20 kB.
	grpcQueue = shed.QueueConfig{Capacity: 2048, PerRound: 256, MinWait: 5 * time.Millisecond}
	// An HTTP request takes about 35 kB with its connection. Its deadline can be the choice of a gateway's client, who
	// must not get shed, and so pass unlimited, while the queue is short.
	httpQueue = shed.QueueConfig{Capacity: 6144, PerRound: 32, MinWait: 100 * time.Millisecond, Backpressure: true}
)

// admission connects the agent's front ends to its load shedding. Without Config.ShedLoad it has no gate, and admits
// every request.
type admission struct {
	barrier *shed.Barrier
	gate    *shed.Gate
	grpc    *shed.AdmissionQueue
	http    *shed.AdmissionQueue
	monitor *shed.Monitor
	keysOf  func(enforce.Request) []quota.Key
}

func (a *Agent) newAdmission() (admission, error) {
	monitor := shed.NewMonitor(a.log, a.registry)
	if !a.cfg.ShedLoad {
		return admission{monitor: monitor}, nil
	}
	barrier, err := shed.NewBarrier()
	if err != nil {
		return admission{}, err
	}
	gate := shed.New(shed.Config{
		Processors: runtime.GOMAXPROCS(0), AwaitCPU: barrier.Wait, Headroom: a.store.Room, Shards: a.store.Shards(),
	})
	return admission{
		barrier: barrier,
		gate:    gate,
		grpc:    gate.NewQueue(grpcQueue),
		http:    gate.NewQueue(httpQueue),
		monitor: monitor,
		keysOf:  a.keysOf,
	}, nil
}

func (a *Agent) keysOf(req enforce.Request) []quota.Key {
	return a.enforcer.AppendKeys(nil, time.Since(a.start), req)
}

// start adds loops that run until ctx ends.
func (ad *admission) start(ctx context.Context, loops *errgroup.Group) {
	if ad.gate == nil {
		return
	}
	loops.Go(func() error { ad.gate.Run(ctx); return nil })
	loops.Go(func() error { ad.monitor.Watch(ctx, ad.gate); return nil })
}

func (ad *admission) close() {
	if ad.barrier != nil {
		_ = ad.barrier.Close() // it holds no data, and may be closed already
	}
}

func (ad *admission) httpListener(l net.Listener) net.Listener {
	if ad.gate == nil {
		return l
	}
	return ad.http.Listener(l)
}

// enter blocks until a request may be decided, or returns shed.ErrOverloaded.
func (ad *admission) enter(ctx context.Context, req *enforce.Request, offered time.Duration) error {
	if ad.gate == nil {
		return nil
	}
	return ad.pass(ctx, ad.queueOf(ctx), req, shed.KindOf(req), offered)
}

func (ad *admission) queueOf(ctx context.Context) *shed.AdmissionQueue {
	if _, overGRPC := peer.FromContext(ctx); overGRPC {
		return ad.grpc
	}
	return ad.http
}

// sendBy is shed.AdmissionQueue.SendBy for a request that has just arrived.
func (ad *admission) sendBy(ctx context.Context, req *enforce.Request) (at time.Time, ok bool) {
	if ad.gate == nil {
		return at, false
	}
	return ad.queueOf(ctx).SendBy(ctx, shed.KindOf(req))
}

// pass takes a request through the admission queue of a front end, and then through those of its congested shards.
func (ad *admission) pass(
	ctx context.Context, queue *shed.AdmissionQueue, req *enforce.Request, kind shed.Kind, offered time.Duration,
) error {
	if err := queue.Enter(ctx, kind, offered); err != nil {
		return err
	}
	if !ad.gate.Congested() {
		return nil
	}
	return queue.EnterShards(ctx, kind, offered, ad.keysOf(*req))
}

// enterAgain paces the next attempt of a request that waits for tokens, because thousands can wake together. It has
// been admitted, so it queues with the settlements, which are never shed.
func (ad *admission) enterAgain(ctx context.Context, req *enforce.Request) {
	if ad.gate != nil {
		_ = ad.pass(ctx, ad.http, req, shed.Settlement, 0)
	}
}

// decideInTurn is decideFor behind admission control.
func (a *Agent) decideInTurn(ctx context.Context, req enforce.Request, d *enforce.Decision) error {
	isShort := a.observer.HasShortDeadline(ctx) // before the queue takes its part
	sendBy, mayBeShed := a.admission.sendBy(ctx, &req)
	if err := a.admission.enter(ctx, &req, 0); err != nil {
		return err
	}
	a.pauses.AwaitCancellation(ctx)
	if mayBeShed {
		ctx = decider.WithSendBy(ctx, sendBy)
	}
	if err := a.decideFor(ctx, req, d); err != nil {
		if mayBeShed && (errors.Is(err, enforce.ErrOutOfTime) || ctx.Err() != nil) {
			return a.admission.queueOf(ctx).Late()
		}
		return err
	}
	if !givesBack(&req) {
		a.observer.Answered(&req, d, isShort)
	}
	return nil
}

// waitInTurn is decideWithin behind admission control. The time in its queue is part of the wait.
func (a *Agent) waitInTurn(ctx context.Context, req enforce.Request, maximum time.Duration) (enforce.Decision, error) {
	came := time.Now()
	if err := a.admission.enter(ctx, &req, maximum); err != nil {
		return enforce.Decision{}, err
	}
	a.pauses.AwaitCancellation(ctx)
	return a.decideWithin(ctx, req, max(time.Nanosecond, maximum-time.Since(came)))
}
