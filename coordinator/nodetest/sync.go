package nodetest

import (
	"context"
	"net"
	"time"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/quota"
)

// ServeSync runs a coordinator's real gRPC server until stop is called. The function answer stands in for the leader,
// and only answers the syncs of agents.
func ServeSync(l net.Listener, answer func(quota.SyncRequest) quota.SyncResponse) (stop func()) {
	server := grpcserver.New(grpcserver.Config{}, syncOnly{answer: answer})
	go func() { _ = server.Serve(l) }() // it ends with stop
	return func() { server.Stop(time.Second) }
}

type syncOnly struct {
	rpc.Node
	answer func(quota.SyncRequest) quota.SyncResponse
}

func (s syncOnly) Sync(_ context.Context, req quota.SyncRequest, _ bool) (quota.SyncResponse, error) {
	return s.answer(req), nil
}

func (syncOnly) Report(quota.SyncRequest) error { return nil }
func (syncOnly) Gone(string, string)            {}
func (syncOnly) Hint() rpc.Hint                 { return rpc.Hint{} }
func (syncOnly) Status() rpc.Status             { return rpc.Status{} }
