package rpc

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// successorChooser is a Node that can transfer its leadership to a named node. It is separate because the released
// interface Node cannot grow. The errors are those of Node.StepDown.
type successorChooser interface {
	StepDownTo(node string) error
}

type leadershipService struct {
	quoratev1.UnimplementedLeadershipServer
	*Server
}

// Transfer implements quoratev1.LeadershipServer.
func (l leadershipService) Transfer(
	ctx context.Context, req *quoratev1.TransferRequest,
) (*quoratev1.TransferResponse, error) {
	node, ok := l.node.(successorChooser)
	if !ok {
		return nil, status.Error(codes.Unimplemented, "this node cannot choose its successor")
	}
	if req.GetNode() == "" {
		return nil, status.Error(codes.InvalidArgument, "node is empty; specify the name of the next leader")
	}
	err := l.toStatus(node.StepDownTo(req.GetNode()))
	l.logChange(ctx, oneLine("transfer leadership to node "+req.GetNode()), "done", err)
	return &quoratev1.TransferResponse{}, err
}
