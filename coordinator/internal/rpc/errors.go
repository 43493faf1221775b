package rpc

import (
	"context"
	"errors"
	"fmt"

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
	{errNotHeld, codes.FailedPrecondition},
	{billing.ErrNotKept, codes.OutOfRange},
	{budget.ErrRecordVersion, codes.Aborted},
	{budget.ErrRecords, codes.FailedPrecondition},
	{budget.ErrOtherTopUp, codes.AlreadyExists},
	{budget.ErrOtherRenewal, codes.AlreadyExists},
	{budget.ErrBalance, codes.FailedPrecondition},
	{errNoKeyLimit, codes.NotFound},
	{ledger.ErrInvalid, codes.InvalidArgument},
	{ledger.ErrVersion, codes.Aborted},
	{errNoVersion, codes.NotFound},
	{ledger.ErrAway, codes.FailedPrecondition},
	{ledger.ErrCircle, codes.FailedPrecondition},
	{ledger.ErrUnknownRegion, codes.NotFound},
	{ledger.ErrNotDrained, codes.FailedPrecondition},
	{ledger.ErrOldTerm, codes.Unavailable},
	{protoconv.ErrMalformed, codes.InvalidArgument},
	{context.DeadlineExceeded, codes.DeadlineExceeded},
	{context.Canceled, codes.Canceled},
}

// toStatus turns an error into a gRPC status.
func (s *Server) toStatus(err error) error {
	if err == nil {
		return nil
	}
	if _, ok := status.FromError(err); ok {
		return err
	}
	if errors.Is(err, ErrNotLeader) {
		return s.notLeader(err)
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
func (s *Server) notLeader(err error) error {
	hint := s.node.Hint()
	if hint.Node == s.node.Status().Node {
		hint = Hint{}
	}
	st := status.New(codes.FailedPrecondition, err.Error())
	with, detailErr := st.WithDetails(&quoratev1.LeaderHint{Node: hint.Node, Address: hint.Address})
	if detailErr != nil {
		return st.Err()
	}
	return with.Err()
}

// invalidField returns the error for an invalid field of a request to the admin API.
func invalidField(field, format string, args ...any) error {
	return fmt.Errorf("%w: `%s` %s", billing.ErrRequest, field, fmt.Sprintf(format, args...))
}

// malformed returns the error for an invalid field of an agent's message.
func malformed(field, format string, args ...any) error {
	return fmt.Errorf("%w: field %s: %s", protoconv.ErrMalformed, field, fmt.Sprintf(format, args...))
}
