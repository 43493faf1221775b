package rpc

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// codesOf maps errors to status codes. The first match counts.
var codesOf = []struct {
	err  error
	code codes.Code
}{
	{ErrNotReady, codes.Unavailable},
	{ErrNotApplied, codes.Unavailable},
	{ErrUnknown, codes.Unavailable},
	{ErrTooLarge, codes.InvalidArgument},
	{ErrMigrating, codes.FailedPrecondition},
	{ErrCarryingOver, codes.FailedPrecondition},
	{ErrRuleSource, codes.FailedPrecondition},
	{ErrSender, codes.FailedPrecondition},
	{ErrMember, codes.FailedPrecondition},
	{ledger.ErrRules, codes.InvalidArgument},
	{rules.ErrOverride, codes.InvalidArgument},
	{rules.ErrKeyLimit, codes.InvalidArgument},
	{rules.ErrUnits, codes.InvalidArgument},
	{ledger.ErrNeedsUpgrade, codes.FailedPrecondition},
	{ledger.ErrKeyLimits, codes.FailedPrecondition},
	{ledger.ErrOwnRates, codes.FailedPrecondition},
	{ledger.ErrBlocks, codes.FailedPrecondition},
	{rules.ErrBlock, codes.InvalidArgument},
	{billing.ErrNoBudget, codes.NotFound},
	{billing.ErrRequest, codes.InvalidArgument},
	{billing.ErrHasBalance, codes.FailedPrecondition},
	{billing.ErrNeedsForce, codes.FailedPrecondition},
	{billing.ErrStrands, codes.FailedPrecondition},
	{ErrNotHeld, codes.FailedPrecondition},
	{billing.ErrNotKept, codes.OutOfRange},
	{budget.ErrRecordVersion, codes.Aborted},
	{budget.ErrRecords, codes.FailedPrecondition},
	{budget.ErrOtherTopUp, codes.AlreadyExists},
	{budget.ErrOtherRenewal, codes.AlreadyExists},
	{budget.ErrBalance, codes.FailedPrecondition},
	{ErrNoKeyLimit, codes.NotFound},
	{ledger.ErrInvalid, codes.InvalidArgument},
	{ledger.ErrVersion, codes.Aborted},
	{ErrNoVersion, codes.NotFound},
	{ledger.ErrAway, codes.FailedPrecondition},
	{ledger.ErrCircle, codes.FailedPrecondition},
	{ledger.ErrUnknownRegion, codes.NotFound},
	{ledger.ErrNotDrained, codes.FailedPrecondition},
	{ledger.ErrOldTerm, codes.Unavailable},
	{protoconv.ErrMalformed, codes.InvalidArgument},
	{context.DeadlineExceeded, codes.DeadlineExceeded},
	{context.Canceled, codes.Canceled},
}

// ToStatus turns an error into a gRPC status. It asks node for the leader after ErrNotLeader.
func ToStatus(node Node, err error) error {
	if err == nil {
		return nil
	}
	if _, ok := status.FromError(err); ok {
		return err
	}
	if errors.Is(err, ErrNotLeader) {
		return notLeader(node, err)
	}
	var problems rules.Problems
	if errors.As(err, &problems) {
		return status.Error(codes.InvalidArgument, problems.Error())
	}
	for _, c := range codesOf {
		if errors.Is(err, c.err) {
			return status.Error(c.code, err.Error())
		}
	}
	return status.Error(codes.Internal, err.Error())
}

// notLeader returns a status that says where the leader is. It never names this node, even if this
// node believes that it leads, because it could not prove that.
func notLeader(node Node, err error) error {
	hint := node.Hint()
	if hint.Node == node.Status().Node {
		hint = Hint{}
	}
	st := status.New(codes.FailedPrecondition, err.Error())
	with, detailErr := st.WithDetails(&quoratev1.LeaderHint{Node: hint.Node, Address: hint.Address})
	if detailErr != nil {
		return st.Err()
	}
	return with.Err()
}

// ErrNoVersion means that the documents of a version of the rules cannot be read.
var ErrNoVersion = errors.New("there are no documents for this version")

// ErrNoKeyLimit means that a key has no temporary limit.
var ErrNoKeyLimit = errors.New("this key has no temporary limit and was not reset")

// ErrNotHeld means that no edit waits for an operator.
var ErrNotHeld = errors.New("no edit is held")
