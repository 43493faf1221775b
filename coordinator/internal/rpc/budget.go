package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc/internal/rounds"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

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
