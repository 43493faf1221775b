package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/planner"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Books is what the services need from the node for budgets. All methods are called concurrently, and have the
// errors of Node.Sync. Book and Due return ledger.ErrNeedsUpgrade in a cluster without budgets, and
// ledger.ErrUnknownRegion or ErrSender if they refuse the sender.
type Books interface {
	// Book answers one round, from a committed entry or after a leadership check. After an error the
	// batches may be booked or not.
	Book(ctx context.Context, from Sender, req *budget.Request) (budget.Response, error)
	// Due waits until some lines of the sender's region should send a batch, for at most budget.PollFor.
	Due(ctx context.Context, from Sender) (budget.Set, error)
	// Collect asks the regions for a batch of some lines, and waits until those that are not silent have had one
	// booked, or ctx ends. In a cluster without budgets it does nothing.
	Collect(ctx context.Context, lines budget.Set) error
	// Amend changes records of customers, and has the regions told. It has the errors of Node.Edit and of budget.Books.Check, and
	// ledger.ErrNeedsUpgrade in a cluster without records.
	Amend(ctx context.Context, m *budget.Amendment) error
	// Peek is Node.Read without the leadership check, for a change whose commit is one. It waits until
	// all accounts have caught up with the last edit of the rules.
	Peek(read func(View)) error
}

// Sender is where an agent says that it belongs. Incarnation is that of its store.
type Sender struct{ Cluster, Region, Incarnation string }

// ErrSender means that an agent belongs to another cluster, or uses another store than its region.
var ErrSender = planner.ErrSender

type budgetService struct {
	quoratev1.UnimplementedBudgetServer
	*Server
	classLists *classLists
}

// Book implements quoratev1.BudgetServer.
func (b budgetService) Book(ctx context.Context, m *quoratev1.BookRequest) (*quoratev1.BookResponse, error) {
	from, err := b.sender(ctx, m.GetSender(), len(m.GetBatches()) > 0)
	if err != nil {
		return nil, b.toStatus(err)
	}
	if !b.classLists.expand(m) {
		return &quoratev1.BookResponse{UnknownClassesDigest: true}, nil
	}
	req, err := toRound(m)
	if err != nil {
		return nil, b.toStatus(err)
	}
	resp, err := b.cfg.Books.Book(ctx, from, &req)
	if err != nil {
		return nil, b.toStatus(err)
	}
	answer := fromRound(resp)
	b.classLists.shorten(m, answer)
	return answer, nil
}

// Due implements quoratev1.BudgetServer.
func (b budgetService) Due(ctx context.Context, m *quoratev1.DueRequest) (*quoratev1.DueResponse, error) {
	from, err := b.sender(ctx, m.GetSender(), true)
	if err != nil {
		return nil, b.toStatus(err)
	}
	lines, err := b.cfg.Books.Due(ctx, from)
	if err != nil {
		return nil, b.toStatus(err)
	}
	return &quoratev1.DueResponse{Lines: uint64(lines)}, nil
}

// sender returns who calls, if the certificate agrees. forStore says that the call speaks for the region's store.
func (b budgetService) sender(ctx context.Context, m *quoratev1.Sender, forStore bool) (Sender, error) {
	switch {
	case m.GetRegion() == "" || m.GetAgent() == "":
		return Sender{}, malformed("sender", "no region or no agent")
	case forStore && m.GetIncarnation() == "":
		return Sender{}, malformed("sender", "no incarnation")
	case b.cfg.Books == nil:
		return Sender{}, ledger.ErrNeedsUpgrade
	}
	return Sender{m.GetCluster(), m.GetRegion(), m.GetIncarnation()}, b.isAgent(ctx, agentID{m.GetRegion(), m.GetAgent()})
}

// flush has booked what the regions have spent of some lines until now. It gives up on regions that are slow or away.
// The error is a gRPC status.
func (s *Server) flush(ctx context.Context, lines budget.Set) error {
	if s.cfg.Books == nil {
		return nil
	}
	wait, cancel := context.WithTimeout(ctx, billing.FlushWithin)
	defer cancel()
	for range 2 { // the first batch may have been sealed before the call
		if err := s.cfg.Books.Collect(wait, lines); err != nil && wait.Err() == nil {
			return s.toStatus(err)
		}
	}
	return s.toStatus(ctx.Err())
}
