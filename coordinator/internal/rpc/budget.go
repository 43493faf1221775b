package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc/internal/rounds"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Books is the node's budget state machine, as used by the services. Its methods are called concurrently, and return
// the errors of Node.Sync. Book and Due return ledger.ErrNeedsUpgrade in a cluster without budgets, and
// ledger.ErrUnknownRegion or ErrSender if they reject the sender.
type Books interface {
	// Book handles one round of usage reports. It responds after a commit or a leadership check. After an error, the
	// batches may or may not have been committed.
	Book(ctx context.Context, from Sender, req *usage.Request) (usage.Response, error)
	// Due waits up to budget.PollFor until some lines (shards) of the sender's region should send a batch.
	Due(ctx context.Context, from Sender) (usage.Set, error)
	// Collect requests a batch for the given lines from every region. It waits until each reachable region's batch is
	// committed, or ctx is done. In a cluster without budgets it does nothing.
	Collect(ctx context.Context, lines usage.Set) error
	// Amend updates customer records, and notifies the regions. It returns the errors of Node.Edit and
	// budget.Books.Check, and ledger.ErrNeedsUpgrade in a cluster without records.
	Amend(ctx context.Context, m *budget.Amendment) error
	// Peek is like Node.Read without the leadership check, for changes whose commit proves leadership. It waits until
	// the last rule edit has been applied to all accounts.
	Peek(read func(View)) error
}

// Sender is the cluster and region that an agent claims to belong to. Incarnation is the epoch of its store, and
// NextIncarnation the one that has just replaced it, if any.
type Sender struct{ Cluster, Region, Incarnation, NextIncarnation string }

// ErrSender means that an agent belongs to another cluster, or uses a different store from the rest of its region.
var ErrSender = planner.ErrSender

type budgetService struct {
	quoratev1.UnimplementedBudgetServer
	*Server
	classLists *rounds.ClassLists
}

// Book implements quoratev1.BudgetServer.
func (b budgetService) Book(ctx context.Context, m *quoratev1.BookRequest) (*quoratev1.BookResponse, error) {
	from, err := b.sender(ctx, m.GetSender(), len(m.GetBatches()) > 0)
	if err != nil {
		return nil, b.toStatus(err)
	}
	if !b.classLists.Expand(m) {
		return &quoratev1.BookResponse{UnknownClassesDigest: true}, nil
	}
	req, err := rounds.Decode(m)
	if err != nil {
		return nil, b.toStatus(err)
	}
	resp, err := b.cfg.Books.Book(ctx, from, &req)
	if err != nil {
		return nil, b.toStatus(err)
	}
	reply := rounds.Encode(resp)
	b.classLists.Shorten(m, reply)
	return reply, nil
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

// sender validates the caller against its certificate. forStore is set if the call acts on behalf of the region's
// store.
func (b budgetService) sender(ctx context.Context, m *quoratev1.Sender, forStore bool) (Sender, error) {
	switch {
	case m.GetRegion() == "" || m.GetAgent() == "":
		return Sender{}, malformed("sender", "no region or no agent")
	case forStore && m.GetIncarnation() == "":
		return Sender{}, malformed("sender", "no incarnation")
	case b.cfg.Books == nil:
		return Sender{}, ledger.ErrNeedsUpgrade
	}
	err := b.isAgent(ctx, agentID{m.GetRegion(), m.GetAgent()})
	return Sender{m.GetCluster(), m.GetRegion(), m.GetIncarnation(), m.GetNextIncarnation()}, err
}

// flush commits the regions' outstanding usage for the given lines. It gives up on slow or unavailable regions. The
// error is a gRPC status.
func (s *Server) flush(ctx context.Context, lines usage.Set) error {
	if s.cfg.Books == nil {
		return nil
	}
	waitCtx, cancel := context.WithTimeout(ctx, billing.FlushWithin)
	defer cancel()
	for range 2 { // the first batch may have been sealed before the call
		if err := s.cfg.Books.Collect(waitCtx, lines); err != nil && waitCtx.Err() == nil {
			return s.toStatus(err)
		}
	}
	return s.toStatus(ctx.Err())
}
