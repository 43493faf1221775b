package adminapi

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"

	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// LogCall logs what an operator has changed or tried to change: who, what, and the result. It logs nothing
// if this node does not lead, because then the client asks the leader.
func (s *Service) LogCall(ctx context.Context, what, result string, err error) {
	if _, follower := quoratev1.Leader(err); follower {
		return
	}
	who, proven := s.who(ctx)
	if !proven {
		who += " (not proven)"
	}
	s.LogChange(who, what, result, err)
}

// LogChange writes the line of an administrative change.
func (s *Service) LogChange(who, what, result string, err error) {
	if err != nil {
		s.cfg.AuditLogger.Warn("administrative change failed", slog.String("who", who), slog.String("what", what),
			slog.String("result", status.Convert(err).Message()))
		return
	}
	s.cfg.AuditLogger.Info("administrative change", slog.String("who", who), slog.String("what", what),
		slog.String("result", result))
}

// erased says what an erasure has removed, without naming the customer.
func erased(resp *quoratev1.EraseCustomerResponse) string {
	return fmt.Sprintf("%d accounts erased, with a balance of %s, %d closed periods, %d events, %d limits and %d blocks",
		resp.GetAccounts(), strconv.FormatFloat(resp.GetBalance(), 'f', -1, 64),
		resp.GetClosedPeriods(), resp.GetEvents(), resp.GetLimits(), resp.GetBlocks())
}
