package rpc_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"go.uber.org/goleak"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestEveryErrorHasItsCode(t *testing.T) {
	n, _, _ := rpctest.Serve(t)
	for _, tt := range []struct {
		err  error
		code codes.Code
	}{
		{nil, codes.OK},
		{rpc.ErrNotLeader, codes.FailedPrecondition},
		{rpc.ErrNotReady, codes.Unavailable},
		{rpc.ErrNotApplied, codes.Unavailable},
		{rpc.ErrUnknown, codes.Unavailable},
		{rpc.ErrTooLarge, codes.InvalidArgument},
		{rpc.ErrRuleSource, codes.FailedPrecondition},
		{ledger.ErrVersion, codes.Aborted},
		{ledger.ErrUnknownRegion, codes.NotFound},
		{ledger.ErrNotDrained, codes.FailedPrecondition},
		{ledger.ErrInvalid, codes.InvalidArgument},
		{rules.Problems{{File: "a.yaml", Line: 1, Col: 2, Message: "wrong"}}, codes.InvalidArgument},
		{protoconv.ErrMalformed, codes.InvalidArgument},
		{context.DeadlineExceeded, codes.DeadlineExceeded},
		{context.Canceled, codes.Canceled},
		{errors.New("anything else"), codes.Internal},
		{status.Error(codes.ResourceExhausted, "as it is"), codes.ResourceExhausted},
	} {
		err := tt.err
		if err != nil && status.Code(err) == codes.Unknown {
			err = fmt.Errorf("do something: %w", err)
		}
		if have := status.Code(rpc.ToStatus(n, err)); have != tt.code {
			t.Errorf("%v: have %v, want %v", tt.err, have, tt.code)
		}
	}
}

// A node that cannot prove that it leads must not send its agents to itself.
func TestHintNeverPointsAtTheNodeItself(t *testing.T) {
	n, _, _ := rpctest.Serve(t)
	n.Leader = rpc.Hint{Node: "n1", Address: "n1:7600"}
	if h := rpctest.HintOf(rpc.ToStatus(n, rpc.ErrNotLeader)); h == nil || h.GetNode() != "" || h.GetAddress() != "" {
		t.Errorf("have %v, want a hint without an address", h)
	}
}

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
