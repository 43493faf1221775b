package agentapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type syncServer = grpc.BidiStreamingServer[quoratev1.SyncRequest, quoratev1.SyncResponse]

type leaseService struct {
	quoratev1.UnimplementedLeaseServer
	node     rpc.Node
	versions rpc.Versions
	callers  rpc.Callers
	streams  *Streams
	chunks   *configChunks
	metrics  metrics

	answerTimeout, sendTimeout time.Duration
}

var (
	// errStuck ends a stream if the agent does not read.
	errStuck = status.Error(codes.DeadlineExceeded, "the agent is not reading its stream")
	// errSilent ends a stream without a first request.
	errSilent = status.Errorf(codes.DeadlineExceeded, "the agent has sent no request for %s", maxSilence)
)

// Sync implements quoratev1.LeaseServer. It starts one goroutine that receives requests, and one
// that answers and pushes. If sending blocks for too long, Sync returns. This ends the stream, and
// with it both goroutines.
func (l leaseService) Sync(call syncServer) error {
	ctx, cancel := context.WithCancelCause(call.Context())
	defer cancel(nil)
	st := &stream{out: newOutbox(), cancel: cancel}
	st.dryRuns.unsent = make(chan *quoratev1.DryRun)
	if shown := rpc.Connection(ctx).PeerCertificates; len(shown) > 0 {
		st.expires = shown[0].NotAfter
	}
	l.streams.add(st)
	defer func() {
		if id, gone := l.streams.remove(st); gone {
			l.node.Gone(id.Region, id.Agent)
		}
	}()
	if id, err := l.callers.Identify(ctx); err == nil { // without TLS, only the first request names the region
		if err := l.streams.join(st, id.Region); err != nil {
			return err
		}
	}
	silent := time.AfterFunc(maxSilence, func() { cancel(errSilent) })
	defer silent.Stop()
	requests := make(chan *quoratev1.SyncRequest)
	go func() {
		for {
			m, err := call.Recv()
			if st.dryRuns.receive(m) {
				continue
			}
			silent.Stop()
			if err != nil {
				cancel(err)
				return
			}
			select {
			case requests <- m:
			case <-ctx.Done():
				return
			}
		}
	}()
	done, stuck := make(chan error, 1), make(chan struct{})
	go func() { done <- l.serveRequests(ctx, call, st, requests, stuck) }()
	select {
	case err := <-done:
		return rpc.ToStatus(l.node, err)
	case <-stuck:
		return errStuck
	}
}

// serveRequests answers the syncs of a stream one at a time. Each waits for a check of the leadership, which takes a
// round trip between the coordinators. Reports and pushes pass meanwhile, because requests may be waiting for them.
func (l leaseService) serveRequests(
	ctx context.Context, call syncServer, st *stream, requests <-chan *quoratev1.SyncRequest, stuck chan struct{},
) error {
	ctx, cancel := context.WithCancel(ctx)
	var open openSync
	defer open.abandon(cancel)
	encode := protoconv.FromResponse
	write := func(m *quoratev1.SyncResponse) error {
		late := time.AfterFunc(l.sendTimeout, func() { close(stuck) })
		defer late.Stop()
		return call.Send(m)
	}
	send := func(r quota.SyncResponse) error { return write(encode(r)) }
	answer := func(m *quoratev1.SyncRequest) syncAnswer {
		resp, err := l.answer(ctx, st, m)
		return syncAnswer{resp, err}
	}
	for {
		select {
		case <-ctx.Done():
			err := context.Cause(ctx)
			if errors.Is(err, io.EOF) {
				return nil // the agent has closed its side
			}
			return err
		case m := <-requests:
			if m.GetFetchesChunks() {
				encode = l.chunks.encode
			}
			if err := open.take(m, st.id == AgentID{}, answer, send); err != nil {
				return err
			}
		case run := <-st.dryRuns.unsent:
			if err := write(&quoratev1.SyncResponse{DryRun: run}); err != nil {
				return err
			}
		case a := <-open.done:
			open.done = nil
			if err := a.deliver(send); err != nil {
				return err
			}
		case <-st.out.ready:
			m, ok := st.out.take()
			if !ok {
				continue
			}
			if err := send(m); err != nil {
				return err
			}
		}
	}
}

// refuseOld answers an agent that does not know the cluster's version. It returns nil for a report. Agents of every
// release log the message.
func (l leaseService) refuseOld(st *stream, seq uint64, version quota.ClusterVersion) *quota.SyncResponse {
	if seq == 0 {
		return nil
	}
	why := quota.TooOld("the agent", st.protocol, version)
	l.streams.setRefused(st, why)
	l.metrics.syncs.WithLabelValues("refused").Inc()
	return &quota.SyncResponse{Seq: seq, Refusal: &quota.Refusal{Code: quota.RefusedTooOld, Message: why}}
}

// answer answers one request. If the leader has no answer in time, the answer is a refusal. Reports
// (Seq 0) get none.
func (l leaseService) answer(ctx context.Context, st *stream, m *quoratev1.SyncRequest) (*quota.SyncResponse, error) {
	req, err := protoconv.ToRequest(m)
	if err != nil {
		return nil, err
	}
	id := AgentID{req.Region, req.Agent}
	if st.id == (AgentID{}) {
		if err := l.callers.CheckAgent(ctx, id.Region, id.Agent); err != nil {
			return nil, err
		}
		if err := l.streams.join(st, id.Region); err != nil {
			return nil, err
		}
		l.streams.identify(st, id, quota.ClusterVersion(m.GetProtocol()).OrFirst())
	} else if st.id != id {
		return nil, fmt.Errorf("%w: the stream of agent %s of region %s carries a request from agent %s of region %s",
			protoconv.ErrMalformed, st.id.Agent, st.id.Region, req.Agent, req.Region)
	}
	version := max(rpc.ClusterVersion(l.versions), quota.OldestVersion) // older data is migrated before an agent is served
	if st.protocol < version {
		// Only the leader refuses: the agent stays where it is refused, and operators ask the leader.
		if err := l.node.Read(ctx, func(rpc.View) {}); err != nil && !errors.Is(err, rpc.ErrMigrating) {
			return nil, err
		}
		return l.refuseOld(st, req.Seq, version), nil
	}
	st.setAccess(m.GetAccess())
	st.setSettings(m.GetSettings())
	l.streams.setObstacle(st, &req)
	l.streams.setEviction(st, req.Eviction)
	l.streams.setOverload(st, req.Overload)
	l.streams.setUndeclaredCosts(st, req.UndeclaredCosts)
	st.shadow.Store(req.ShadowMode)
	if len(req.Levels) > 0 {
		l.streams.looks.answer(id.Region, req.Levels)
		return nil, nil
	}
	if req.Seq == 0 {
		l.metrics.syncs.WithLabelValues("reported").Inc()
		return nil, l.node.Report(req)
	}
	st.uncounted.Store(m.GetUncountedPpm())
	l.streams.setRedis(st, &req)
	started := time.Now()
	answerCtx, cancel := context.WithTimeout(ctx, l.answerTimeout)
	defer cancel()
	fresh := !st.hasSynced.Swap(true)
	resp, err := l.node.Sync(answerCtx, req, fresh)
	outcome := "answered"
	switch {
	case err == nil && resp.Refusal != nil:
		outcome = "refused"
	case err != nil && answerCtx.Err() != nil && ctx.Err() == nil:
		outcome = "late"
		resp = quota.SyncResponse{Seq: req.Seq, Cluster: resp.Cluster, Refusal: &quota.Refusal{
			Code:    quota.RefusedBusy,
			Message: fmt.Sprintf("the coordinator did not answer within %s; try again", l.answerTimeout),
		}}
		err = nil
	case err != nil:
		outcome = "failed"
	}
	resp.Version = max(rpc.ClusterVersion(l.versions), version)
	why := ""
	if r := resp.Refusal; r != nil && r.Code != quota.RefusedBusy { // after which the agent only asks again
		why = r.Message
	}
	l.streams.setRefused(st, why)
	l.metrics.syncs.WithLabelValues(outcome).Inc()
	resp.Held = time.Since(started)
	l.metrics.syncSeconds.Observe(resp.Held.Seconds())
	return &resp, err
}

// syncAnswer is the outcome of a sync request. resp is nil for a report, which needs no response.
type syncAnswer struct {
	resp *quota.SyncResponse
	err  error
}

// deliver sends the response, if there is one. An error ends the stream.
func (a syncAnswer) deliver(send func(quota.SyncResponse) error) error {
	if a.err != nil || a.resp == nil {
		return a.err
	}
	return send(*a.resp)
}

// openSync tracks a stream's in-flight sync, which is handled in its own goroutine.
type openSync struct {
	done chan syncAnswer // nil if no sync is in flight
}

// take dispatches a request. Reports and the stream's first request, which identifies the agent, are handled inline.
// Any other sync runs in the background, once the previous one has been answered.
func (o *openSync) take(
	m *quoratev1.SyncRequest, first bool,
	handle func(*quoratev1.SyncRequest) syncAnswer, send func(quota.SyncResponse) error,
) error {
	if first || m.GetSeq() == 0 {
		return handle(m).deliver(send)
	}
	if o.done != nil {
		previous := <-o.done
		o.done = nil
		if err := previous.deliver(send); err != nil {
			return err
		}
	}
	done := make(chan syncAnswer, 1)
	o.done = done
	go func() { done <- handle(m) }()
	return nil
}

// abandon cancels the in-flight sync, and waits for its goroutine.
func (o *openSync) abandon(cancel context.CancelFunc) {
	cancel()
	if o.done != nil {
		<-o.done
	}
}
