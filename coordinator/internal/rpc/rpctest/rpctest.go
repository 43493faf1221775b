// Package rpctest runs the coordinator's gRPC services on a fake node, for their tests.
package rpctest

import (
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Serve serves a new Node on a local port until the test ends, and returns a connection without TLS.
func Serve(
	t *testing.T, change ...func(*grpcserver.Config),
) (*Node, *grpcserver.Server, *grpc.ClientConn) {
	t.Helper()
	return ServeAt(t, quota.NewestVersion, change...)
}

// ServeAt is Serve for a cluster of some version.
func ServeAt(
	t *testing.T, cluster quota.ClusterVersion, change ...func(*grpcserver.Config),
) (*Node, *grpcserver.Server, *grpc.ClientConn) {
	t.Helper()
	n := &Node{
		Ledger: ledger.New(), Leader: rpc.Hint{Node: "n2", Address: "n2:7600"},
		Before: func() {}, After: func() {}, sync: Echo,
	}
	n.Apply(ledger.Found{Cluster: "c1", Version: cluster})
	cfg := grpcserver.Config{AnswerTimeout: 200 * time.Millisecond, SendTimeout: 200 * time.Millisecond}
	for _, f := range change {
		f(&cfg)
	}
	s := grpcserver.New(cfg, n)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- s.Serve(l) }()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		conn.Close()
		s.Stop(time.Second)
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return n, s, conn
}

// As returns a connection with a certificate.
func As(t *testing.T, address string, ca *identitytest.CA, path string) *grpc.ClientConn {
	t.Helper()
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(credentials.NewTLS(ca.Client(path))))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// Client is an agent's side of a Sync stream.
type Client = grpc.BidiStreamingClient[quoratev1.SyncRequest, quoratev1.SyncResponse]

// Open opens a Sync stream.
func Open(t *testing.T, conn *grpc.ClientConn) Client {
	t.Helper()
	stream, err := quoratev1.NewLeaseClient(conn).Sync(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

// Request returns a sync of an agent of the region eu.
func Request(seq uint64, agent string) *quoratev1.SyncRequest {
	return protoconv.FromRequest(quota.SyncRequest{
		Seq: seq, Region: "eu", Agent: agent, Incarnation: quota.Incarnation{ID: "i"},
	})
}

// Exchange sends a request, and returns the next message.
func Exchange(t *testing.T, stream Client, m *quoratev1.SyncRequest) *quoratev1.SyncResponse {
	t.Helper()
	if err := stream.Send(m); err != nil {
		t.Fatal(err)
	}
	resp, err := stream.Recv()
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

// Wait waits until ok returns true.
func Wait(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); !ok(); {
		if time.Now().After(deadline) {
			t.Fatalf("%s: not within 10 s", what)
		}
		time.Sleep(time.Millisecond)
	}
}

// HintOf returns the leader that an error names, or nil.
func HintOf(err error) *quoratev1.LeaderHint {
	for _, d := range status.Convert(err).Details() {
		if h, ok := d.(*quoratev1.LeaderHint); ok {
			return h
		}
	}
	return nil
}

// RulesOf returns the document of a domain that limits each user.
func RulesOf(name string) string {
	return "domain: " + name + "\ndescriptors:\n  - key: user\n    rate_limit: {unit: second, requests_per_unit: 100}\n"
}
