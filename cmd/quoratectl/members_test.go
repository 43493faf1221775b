package main

import (
	"bytes"
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/cmd/internal/cli"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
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

// election is an endpoint that always leads: as n1, and after a transfer as the winner.
type election struct {
	quoratev1.UnimplementedAdminServer
	quoratev1.UnimplementedLeadershipServer
	winner string
	isOver atomic.Bool
}

func (e *election) NodeStatus(context.Context, *quoratev1.NodeStatusRequest) (*quoratev1.NodeStatusResponse, error) {
	s := &quoratev1.NodeStatusResponse{Node: "n1", Role: "leader", Ready: true, Term: 1, ClusterVersion: 17}
	if e.isOver.Load() {
		s.Node = e.winner
		s.Term++
	}
	s.Leader = s.GetNode()
	return s, nil
}

func (e *election) Transfer(context.Context, *quoratev1.TransferRequest) (*quoratev1.TransferResponse, error) {
	e.isOver.Store(true)
	return &quoratev1.TransferResponse{}, nil
}

func TestStepDownFailsUnlessTheChosenNodeLeads(t *testing.T) {
	for _, tt := range []struct {
		winner string
		code   int
		want   string
	}{
		{"n2", cli.OK, "n1 is no longer the leader: leader n2"},
		{"n3", cli.No, "n3 was elected instead of n2"},
		{"n1", cli.No, "n1 was elected instead of n2"},
	} {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := grpc.NewServer()
		e := &election{winner: tt.winner}
		quoratev1.RegisterAdminServer(server, e)
		quoratev1.RegisterLeadershipServer(server, e)
		t.Cleanup(server.Stop)
		go func() { _ = server.Serve(l) }() // until Stop
		var out strings.Builder
		args := []string{"cluster", "step-down", "--to", "n2", "--endpoints", l.Addr().String()}
		if code := cli.Run(t.Context(), newRoot(), args, &out, &out); code != tt.code ||
			!strings.Contains(out.String(), tt.want) {
			t.Errorf("%s wins: have %d and %q, want %d and %q", tt.winner, code, &out, tt.code, tt.want)
		}
	}
}
