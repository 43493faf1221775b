package grpcserver_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc/codes"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Somebody opens a TCP connection to the server and says nothing.
func TestIdleConnectionDoesNotDelayStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, l := grpcserver.New(grpcserver.Config{}, &rpctest.Node{}), bufconn.Listen(1024)
		done := make(chan error)
		go func() { done <- s.Serve(l) }()
		idle, err := l.Dial()
		if err != nil {
			t.Fatal(err)
		}
		defer idle.Close()
		synctest.Wait() // until the server has accepted it
		began := time.Now()
		s.Stop(time.Second)
		if err := <-done; err != nil {
			t.Error(err)
		}
		if took := time.Since(began); took > grpcserver.ConnectionTimeout {
			t.Errorf("it took %s", took)
		}
	})
}

func TestHealthAndReflection(t *testing.T) {
	_, s, conn := rpctest.Serve(t, func(c *grpcserver.Config) { c.Reflection = true })
	health := healthv1.NewHealthClient(conn)
	for _, tt := range []struct {
		ready, leading bool
		node, lease    healthv1.HealthCheckResponse_ServingStatus
	}{
		{false, false, healthv1.HealthCheckResponse_NOT_SERVING, healthv1.HealthCheckResponse_NOT_SERVING},
		{true, false, healthv1.HealthCheckResponse_SERVING, healthv1.HealthCheckResponse_NOT_SERVING},
		{true, true, healthv1.HealthCheckResponse_SERVING, healthv1.HealthCheckResponse_SERVING},
	} {
		s.Serving(tt.ready, tt.leading)
		for service, want := range map[string]healthv1.HealthCheckResponse_ServingStatus{
			"": tt.node, "quorate.v1.Lease": tt.lease,
		} {
			resp, err := health.Check(t.Context(), &healthv1.HealthCheckRequest{Service: service})
			if err != nil || resp.GetStatus() != want {
				t.Errorf("ready %v leading %v service %q: have %v, %v, want %v", tt.ready, tt.leading, service, resp, err, want)
			}
		}
	}
	stream, err := reflectionv1.NewServerReflectionClient(conn).ServerReflectionInfo(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&reflectionv1.ServerReflectionRequest{
		MessageRequest: &reflectionv1.ServerReflectionRequest_ListServices{},
	}); err != nil {
		t.Fatal(err)
	}
	resp, err := stream.Recv()
	if err != nil || len(resp.GetListServicesResponse().GetService()) < 3 {
		t.Errorf("have %v, %v", resp, err)
	}
}

func TestAMistakeInOneAnswer(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: rpctest.RulesOf("shop")}}})
	c := quoratev1.NewAdminClient(conn)
	n.Before = func() { panic("a mistake") }
	bob := &quoratev1.KeyName{Domain: "shop", Entries: []*quoratev1.Entry{{Key: "user", Value: "bob"}}}
	reset := &quoratev1.ResetLimitRequest{Key: bob}
	if _, err := c.ResetLimit(t.Context(), reset); status.Code(err) != codes.Internal ||
		!strings.Contains(err.Error(), "ResetLimit failed because of a bug in quorate") {
		t.Errorf("have %v", err)
	}
	n.Before = func() {}
	if _, err := c.ResetLimit(t.Context(), reset); err != nil {
		t.Errorf("the server still answers: %v", err)
	}
}
