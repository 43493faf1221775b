package main

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// serveHealth starts a gRPC health server with one registered service, and returns its address.
func serveHealth(t *testing.T, service string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	checks := health.NewServer()
	checks.SetServingStatus(service, healthv1.HealthCheckResponse_NOT_SERVING)
	server := grpc.NewServer()
	healthv1.RegisterHealthServer(server, checks)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

// serveStatus starts an HTTP server that always responds with status, and returns its address.
func serveStatus(t *testing.T, status int) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "the reason", status)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestChecksOfCoordinatorsAndReadiness(t *testing.T) {
	follower := serveHealth(t, leaseService)
	otherServer := serveHealth(t, "other")
	ready := serveStatus(t, http.StatusOK)
	starting := serveStatus(t, http.StatusServiceUnavailable)
	const reach = "check-coordinators --coordinators "
	for _, tt := range []struct {
		reason, args string
		code         int
		want         string
	}{
		{"one coordinator is enough", reach + otherServer + "," + follower, cli.OK, follower + ": ok"},
		{"another gRPC server", reach + otherServer, cli.Unavailable, "unknown service"},
		{"the wrong port", reach + ready + " --wait 100ms", cli.Unavailable, "no coordinator answered"},
		{"no address", "check-coordinators", cli.Usage, "specify the addresses"},
		{"ready", "check-ready --admin-addr " + strings.TrimPrefix(ready, "127.0.0.1"), cli.OK, ""},
		{"not ready", "check-ready --admin-addr " + starting, cli.No, "the reason"},
		{"no admin port", "check-ready --admin-addr=", cli.Usage, "has no /readyz"},
	} {
		code, stdout, stderr := run(t.Context(), strings.Fields(tt.args)...)
		if code != tt.code || !strings.Contains(stdout+stderr, tt.want) {
			t.Errorf("%s: want %d and %q, have %d:\n%s%s", tt.reason, tt.code, tt.want, code, stdout, stderr)
		}
	}
}
