package agentapi

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi/internal/rounds"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type budgetService struct {
	quoratev1.UnimplementedBudgetServer
	node       rpc.Node
	books      rpc.Books
	callers    rpc.Callers
	classLists *rounds.ClassLists
}

// Book implements quoratev1.BudgetServer.
func (b budgetService) Book(ctx context.Context, m *quoratev1.BookRequest) (*quoratev1.BookResponse, error) {
	from, err := b.sender(ctx, m.GetSender(), len(m.GetBatches()) > 0)
	if err != nil {
		return nil, rpc.ToStatus(b.node, err)
	}
	if !b.classLists.Expand(m) {
		return &quoratev1.BookResponse{UnknownClassesDigest: true}, nil
	}
	req, err := rounds.Decode(m)
	if err != nil {
		return nil, rpc.ToStatus(b.node, err)
	}
	resp, err := b.books.Book(ctx, from, &req)
	if err != nil {
		return nil, rpc.ToStatus(b.node, err)
	}
	reply := rounds.Encode(resp)
	b.classLists.Shorten(m, reply)
	return reply, nil
}

// Due implements quoratev1.BudgetServer.
func (b budgetService) Due(ctx context.Context, m *quoratev1.DueRequest) (*quoratev1.DueResponse, error) {
	from, err := b.sender(ctx, m.GetSender(), true)
	if err != nil {
		return nil, rpc.ToStatus(b.node, err)
	}
	lines, err := b.books.Due(ctx, from)
	if err != nil {
		return nil, rpc.ToStatus(b.node, err)
	}
	return &quoratev1.DueResponse{Lines: uint64(lines)}, nil
}

// sender validates the caller against its certificate. forStore is set if the call acts on behalf of the region's
// store.
func (b budgetService) sender(ctx context.Context, m *quoratev1.Sender, forStore bool) (rpc.Sender, error) {
	switch {
	case m.GetRegion() == "" || m.GetAgent() == "":
		return rpc.Sender{}, malformed("sender", "no region or no agent")
	case forStore && m.GetIncarnation() == "":
		return rpc.Sender{}, malformed("sender", "no incarnation")
	case b.books == nil:
		return rpc.Sender{}, ledger.ErrNeedsUpgrade
	}
	err := b.callers.CheckAgent(ctx, m.GetRegion(), m.GetAgent())
	return rpc.Sender{
		Cluster: m.GetCluster(), Region: m.GetRegion(),
		Incarnation: m.GetIncarnation(), NextIncarnation: m.GetNextIncarnation(),
	}, err
}

// malformed returns the error for an invalid field of an agent's message.
func malformed(field, format string, args ...any) error {
	return fmt.Errorf("%w: field %s: %s", protoconv.ErrMalformed, field, fmt.Sprintf(format, args...))
}
