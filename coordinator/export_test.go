package coordinator

import (
	"context"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

// The tests call the methods of the backend on the node itself.

func (n *Node) Sync(ctx context.Context, req quota.SyncRequest, fresh bool) (quota.SyncResponse, error) {
	return n.backend().Sync(ctx, req, fresh)
}

func (n *Node) Read(ctx context.Context, read func(rpc.View)) error {
	return n.backend().Read(ctx, read)
}

func (n *Node) Propose(ctx context.Context, ops ...ledger.Op) ([]error, error) {
	return n.backend().Propose(ctx, ops...)
}

func (n *Node) Status() rpc.Status {
	return n.backend().Status()
}

func (n *Node) AddNode(node string) error {
	return n.backend().AddNode(node)
}

func (n *Node) StepDown() error {
	return n.backend().StepDown()
}
