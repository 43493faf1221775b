package rpc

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
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func serve(t *testing.T, change ...func(*Config)) (*node, *Server, *grpc.ClientConn) {
	t.Helper()
	return serveAt(t, quota.NewestVersion, change...)
}

// serveAt is serve for a cluster of some version.
func serveAt(t *testing.T, cluster quota.ClusterVersion, change ...func(*Config)) (*node, *Server, *grpc.ClientConn) {
	t.Helper()
	n := &node{ledger: ledger.New(), sync: echo, hint: Hint{"n2", "n2:7600"}, before: func() {}, after: func() {}}
	n.apply(ledger.Found{Cluster: "c1", Version: cluster})
	cfg := Config{AnswerTimeout: 200 * time.Millisecond, SendTimeout: 200 * time.Millisecond}
	for _, f := range change {
		f(&cfg)
	}
	s := New(cfg, n)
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

// as returns a connection with a certificate.
func as(t *testing.T, address string, ca *identitytest.CA, path string) *grpc.ClientConn {
	t.Helper()
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(credentials.NewTLS(ca.Client(path))))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

type client = grpc.BidiStreamingClient[quoratev1.SyncRequest, quoratev1.SyncResponse]

func open(t *testing.T, conn *grpc.ClientConn) client {
	t.Helper()
	stream, err := quoratev1.NewLeaseClient(conn).Sync(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

func request(seq uint64, agent string) *quoratev1.SyncRequest {
	return protoconv.FromRequest(quota.SyncRequest{
		Seq: seq, Region: "eu", Agent: agent, Incarnation: quota.Incarnation{ID: "i"},
	})
}

func exchange(t *testing.T, stream client, m *quoratev1.SyncRequest) *quoratev1.SyncResponse {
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

func wait(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); !ok(); {
		if time.Now().After(deadline) {
			t.Fatalf("%s: not within 10 s", what)
		}
		time.Sleep(time.Millisecond)
	}
}

func hintOf(err error) *quoratev1.LeaderHint {
	for _, d := range status.Convert(err).Details() {
		if h, ok := d.(*quoratev1.LeaderHint); ok {
			return h
		}
	}
	return nil
}

func rulesOf(name string) string {
	return "domain: " + name + "\ndescriptors:\n  - key: user\n    rate_limit: {unit: second, requests_per_unit: 100}\n"
}
