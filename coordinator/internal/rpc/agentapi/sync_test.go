package agentapi_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func leaving(m *quoratev1.SyncRequest) *quoratev1.SyncRequest {
	m.Leaving = true
	return m
}

// A report is taken, in its order, and not answered.
func TestReportsWantNoAnswer(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	stream := rpctest.Open(t, conn)
	rpctest.Exchange(t, stream, rpctest.Request(1, "a1"))
	report := quota.SyncRequest{Region: "eu", Agent: "a1", Incarnation: quota.Incarnation{ID: "i"}, Usage: []quota.Usage{{Key: "k", Denied: 7}}}
	if err := stream.Send(protoconv.FromRequest(report)); err != nil {
		t.Fatal(err)
	}
	if have := rpctest.Exchange(t, stream, rpctest.Request(2, "a1")); have.GetSeq() != 2 {
		t.Errorf("have an answer to %d, want to 2", have.GetSeq())
	}
	if told := n.Reports(); len(told) != 1 || len(told[0].Usage) != 1 || told[0].Usage[0].Denied != 7 {
		t.Errorf("the leader was told %+v", told)
	}
}

func TestSyncsAreAnsweredAndPushesComeBetween(t *testing.T) {
	n, s, conn := rpctest.Serve(t)
	var fresh []bool
	n.Answer(func(ctx context.Context, req quota.SyncRequest, f bool) (quota.SyncResponse, error) {
		fresh = append(fresh, f)
		return rpctest.Echo(ctx, req, f)
	})
	stream := rpctest.Open(t, conn)
	for seq := uint64(1); seq <= 3; seq++ {
		if resp := rpctest.Exchange(t, stream, rpctest.Request(seq, "a")); resp.GetSeq() != seq || resp.GetSession() != 1 {
			t.Errorf("have %v", resp)
		}
	}
	if fmt.Sprint(fresh) != "[true false false]" {
		t.Errorf("have fresh %v", fresh)
	}
	s.Agents.Streams.Push("eu", "b", quota.SyncResponse{
		Cluster: "c1", Assignments: []quota.Assignment{{Key: "k", Session: 1, Epoch: 1}},
	}) // nobody
	s.Agents.Streams.Push("eu", "a", quota.SyncResponse{
		Cluster: "c1", Assignments: []quota.Assignment{{Key: "k", Session: 1, Epoch: 2}, {Key: "j", Session: 1, Epoch: 1}},
	})
	push, err := stream.Recv()
	if err != nil || push.GetSeq() != 0 || push.GetCluster() != "c1" || len(push.GetAssignments()) != 2 || push.GetAssignments()[0].GetEpoch() != 1 {
		t.Errorf("have %v, %v", push, err)
	}
	if err := stream.CloseSend(); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); err == nil || status.Code(err) != codes.Unknown && err.Error() != "EOF" {
		t.Errorf("after closing: have %v, want the end", err)
	}
	rpctest.Wait(t, "the agent is gone", func() bool {
		return fmt.Sprint(n.GoneAgents()) == "[eu/a]"
	})
}

// An agent that comes back on a new stream is not gone when its old one ends,
// and pushes go to the new one.
func TestNewerStreamOfAnAgentCounts(t *testing.T) {
	n, s, conn := rpctest.Serve(t)
	ctx, cancel := context.WithCancel(t.Context())
	old, err := quoratev1.NewLeaseClient(conn).Sync(ctx)
	if err != nil {
		t.Fatal(err)
	}
	rpctest.Exchange(t, old, rpctest.Request(1, "a"))
	fresh := rpctest.Open(t, conn)
	rpctest.Exchange(t, fresh, rpctest.Request(2, "a"))
	cancel()
	rpctest.Wait(t, "the old stream ends", func() bool { return s.Agents.Streams.Count() == 1 })
	s.Agents.Streams.Push("eu", "a", quota.SyncResponse{
		Cluster: "c1", Assignments: []quota.Assignment{{Key: "k", Session: 1, Epoch: 1}},
	})
	if push, err := fresh.Recv(); err != nil || len(push.GetAssignments()) != 1 {
		t.Errorf("have %v, %v", push, err)
	}
	if len(n.GoneAgents()) != 0 {
		t.Errorf("have %v gone, want nobody", n.GoneAgents())
	}
}

func TestErrorsEndTheStreamWithTheirCode(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	for _, tt := range []struct {
		reason string
		err    error
		send   []*quoratev1.SyncRequest
		code   codes.Code
		text   string
	}{
		{
			"a follower", rpc.ErrNotLeader, []*quoratev1.SyncRequest{rpctest.Request(1, "a")},
			codes.FailedPrecondition, "not the leader",
		},
		{
			"a leader that is not ready", rpc.ErrNotReady, []*quoratev1.SyncRequest{rpctest.Request(1, "a")},
			codes.Unavailable, "catching up",
		},
		{
			"a report that wants an answer", nil, []*quoratev1.SyncRequest{leaving(rpctest.Request(0, "a"))},
			codes.InvalidArgument, "wants an answer",
		},
		{"an amount out of range", nil, []*quoratev1.SyncRequest{{Seq: 1, Region: "eu", Agent: "a", Usage: []*quoratev1.Usage{{Key: []byte("k"), AdmittedMicrotokens: -1}}}}, codes.InvalidArgument, "admitted_microtokens"},
		{
			"another agent on the same stream", nil, []*quoratev1.SyncRequest{rpctest.Request(1, "a"), rpctest.Request(2, "b")},
			codes.InvalidArgument, "carries a request from agent b",
		},
	} {
		n.Answer(func(ctx context.Context, req quota.SyncRequest, f bool) (quota.SyncResponse, error) {
			if tt.err != nil {
				return quota.SyncResponse{}, fmt.Errorf("sync: %w", tt.err)
			}
			return rpctest.Echo(ctx, req, f)
		})
		stream := rpctest.Open(t, conn)
		var err error
		for _, m := range tt.send {
			if err = stream.Send(m); err != nil {
				break
			}
			if _, err = stream.Recv(); err != nil {
				break
			}
		}
		if status.Code(err) != tt.code || !strings.Contains(err.Error(), tt.text) {
			t.Errorf("%s: have %v, want %v with %q", tt.reason, err, tt.code, tt.text)
		}
		if tt.code == codes.FailedPrecondition {
			if h := rpctest.HintOf(err); h.GetNode() != "n2" || h.GetAddress() != "n2:7600" {
				t.Errorf("%s: have hint %v", tt.reason, h)
			}
		}
	}
}

func TestLateAnswersBecomeRefusals(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Answer(func(ctx context.Context, _ quota.SyncRequest, _ bool) (quota.SyncResponse, error) {
		<-ctx.Done()
		return quota.SyncResponse{}, fmt.Errorf("verify: %w: %w", rpc.ErrNotLeader, ctx.Err())
	})
	resp := rpctest.Exchange(t, rpctest.Open(t, conn), rpctest.Request(7, "a"))
	if resp.GetSeq() != 7 || resp.GetRefusal().GetCode() != quoratev1.RefusalCode_REFUSAL_CODE_BUSY || resp.GetSession() != 0 {
		t.Errorf("have %v, want busy", resp)
	}
}

// Operators see which agents are refused, until the agent is accepted or gone.
func TestRefusedAgentsAreListed(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	refuse := func(code quota.RefusalCode) {
		n.Answer(func(_ context.Context, req quota.SyncRequest, _ bool) (quota.SyncResponse, error) {
			return quota.SyncResponse{Seq: req.Seq, Refusal: &quota.Refusal{Code: code, Message: "add it"}}, nil
		})
	}
	refused := func() string {
		resp, err := quoratev1.NewAdminClient(conn).ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
		if err != nil {
			t.Fatal(err)
		}
		var all []string
		for _, r := range resp.GetRefused() {
			all = append(all, r.GetRegion()+"/"+r.GetAgent()+": "+r.GetReason())
		}
		return strings.Join(all, "; ")
	}
	a, b := rpctest.Open(t, conn), rpctest.Open(t, conn)
	refuse(quota.RefusedUnknownRegion)
	rpctest.Exchange(t, b, rpctest.Request(1, "b"))
	rpctest.Exchange(t, a, rpctest.Request(1, "a"))
	if have := refused(); have != "eu/a: add it; eu/b: add it" {
		t.Errorf("have %q", have)
	}
	refuse(quota.RefusedBusy)
	rpctest.Exchange(t, a, rpctest.Request(2, "a"))
	if have := refused(); have != "eu/b: add it" {
		t.Errorf("after a is only asked to wait: have %q", have)
	}
	if err := b.CloseSend(); err != nil {
		t.Fatal(err)
	}
	rpctest.Wait(t, "b is gone", func() bool { return refused() == "" })
}

func TestLostLeadershipEndsAllStreams(t *testing.T) {
	_, s, conn := rpctest.Serve(t)
	stream := rpctest.Open(t, conn)
	rpctest.Exchange(t, stream, rpctest.Request(1, "a"))
	s.Agents.Streams.End(rpc.ErrNotLeader)
	if _, err := stream.Recv(); status.Code(err) != codes.FailedPrecondition ||
		rpctest.HintOf(err).GetAddress() != "n2:7600" {
		t.Errorf("have %v, want FAILED_PRECONDITION with a hint", err)
	}
	rpctest.Wait(t, "no stream is open", func() bool { return s.Agents.Streams.Count() == 0 })
}

// An agent that does not read loses its stream; nothing waits for it for ever.
func TestAgentThatDoesNotReadLosesItsStream(t *testing.T) {
	_, s, conn := rpctest.Serve(t)
	stream := rpctest.Open(t, conn)
	rpctest.Exchange(t, stream, rpctest.Request(1, "a"))
	long := strings.Repeat("k", 4096)
	rpctest.Wait(t, "the stream is given up", func() bool {
		var all []quota.Assignment
		for i := range 100 {
			all = append(all, quota.Assignment{Key: quota.Key(fmt.Sprint(long, i)), Session: 1, Epoch: 1})
		}
		s.Agents.Streams.Push("eu", "a", quota.SyncResponse{Cluster: "c1", Assignments: all})
		return s.Agents.Streams.Count() == 0
	})
}

func TestTheFirstSyncOfAStreamIsFreshAlsoAfterAReport(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Answer(func(ctx context.Context, req quota.SyncRequest, fresh bool) (quota.SyncResponse, error) {
		if !fresh {
			t.Error("the sync is not fresh")
		}
		return rpctest.Echo(ctx, req, fresh)
	})
	stream := rpctest.Open(t, conn)
	if err := stream.Send(rpctest.Request(0, "a1")); err != nil {
		t.Fatal(err)
	}
	rpctest.Exchange(t, stream, rpctest.Request(1, "a1"))
}
