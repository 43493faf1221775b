package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota/usage"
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
