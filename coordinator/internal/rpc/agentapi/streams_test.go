package agentapi_test

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
)

func TestRegionWithTooManyStreamsLocksOutNoOther(t *testing.T) {
	ca := identitytest.New(t)
	_, secure, address := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.TLS = ca.Server("coordinator/n1") })
	secure.Agents.Streams.Fill(t, "ap")
	rpctest.Exchange(t, rpctest.Open(t, rpctest.As(t, address.Target(), ca, "agent/eu/eu-1")), rpctest.Request(1, "eu-1"))
	// The certificate says the region, so not even a silent stream is accepted.
	ap := rpctest.As(t, address.Target(), ca, "agent/ap/ap-1")
	if _, err := rpctest.Open(t, ap).Recv(); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("with TLS: have %v, want %v", err, codes.ResourceExhausted)
	}

	_, plain, conn := rpctest.Serve(t)
	plain.Agents.Streams.Fill(t, "ap")
	rpctest.Exchange(t, rpctest.Open(t, conn), rpctest.Request(1, "eu-1"))
	stream := rpctest.Open(t, conn)
	if err := stream.Send(protoconv.FromRequest(quota.SyncRequest{Seq: 1, Region: "ap", Agent: "ap-1"})); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("without TLS: have %v, want %v", err, codes.ResourceExhausted)
	}
}

func TestEndedStreamsDoNotCount(t *testing.T) {
	_, s, conn := rpctest.Serve(t)
	stream := rpctest.Open(t, conn)
	rpctest.Exchange(t, stream, rpctest.Request(1, "a"))
	if err := stream.CloseSend(); err != nil {
		t.Fatal(err)
	}
	rpctest.Wait(t, "the stream ends", func() bool { return s.Agents.Streams.Count() == 0 })
	if n := s.Agents.Streams.Regions(); n > 0 {
		t.Errorf("%d regions have streams", n)
	}
}
