package rpc

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
)

// fill opens as many streams as a region may have.
func (s *streams) fill(t *testing.T, region string) {
	t.Helper()
	for range maxStreams {
		st := &stream{cancel: func(error) {}}
		s.add(st)
		if err := s.join(st, region); err != nil {
			t.Fatal(err)
		}
	}
}

func TestRegionWithTooManyStreamsLocksOutNoOther(t *testing.T) {
	ca := identitytest.New(t)
	_, secure, address := serve(t, func(cfg *Config) { cfg.TLS = ca.Server("coordinator/n1") })
	secure.streams.fill(t, "ap")
	exchange(t, open(t, as(t, address.Target(), ca, "agent/eu/eu-1")), request(1, "eu-1"))
	// The certificate says the region, so not even a silent stream is accepted.
	if _, err := open(t, as(t, address.Target(), ca, "agent/ap/ap-1")).Recv(); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("with TLS: have %v, want %v", err, codes.ResourceExhausted)
	}

	_, plain, conn := serve(t)
	plain.streams.fill(t, "ap")
	exchange(t, open(t, conn), request(1, "eu-1"))
	stream := open(t, conn)
	if err := stream.Send(protoconv.FromRequest(quota.SyncRequest{Seq: 1, Region: "ap", Agent: "ap-1"})); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("without TLS: have %v, want %v", err, codes.ResourceExhausted)
	}
}

func TestEndedStreamsDoNotCount(t *testing.T) {
	_, s, conn := serve(t)
	stream := open(t, conn)
	exchange(t, stream, request(1, "a"))
	if err := stream.CloseSend(); err != nil {
		t.Fatal(err)
	}
	wait(t, "the stream ends", func() bool { return s.streams.count() == 0 })
	if n := len(s.streams.inRegion); n > 0 {
		t.Errorf("%d regions have streams", n)
	}
}
