package main

import (
	"bytes"
	"net"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestAChangeOfMembersWithoutPermissionWaitsForNoElection(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error {
		return status.Error(codes.PermissionDenied, "an agent may not do this")
	}))
	t.Cleanup(server.Stop)
	go func() { _ = server.Serve(l) }() // until Stop
	var out, stderr bytes.Buffer
	if code := cli.Run(t.Context(), newRoot(), []string{"cluster", "remove", "n2", "--endpoints", l.Addr().String()}, &out, &stderr); code != cli.NotPermitted {
		t.Errorf("have exit code %d, want %d: %s", code, cli.NotPermitted, stderr.String())
	}
}
