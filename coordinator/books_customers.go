package coordinator

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rpc"
)

func (b books) Amend(ctx context.Context, m *budget.Amendment) error {
	t, err := b.node.servedTerm()
	if err != nil {
		return err
	}
	var post budget.Posting
	t.with(func(now quota.Micros, l *ledger.Ledger) {
		if err = l.Allows(quota.CustomerVersion); err == nil {
			post = t.books.planner.Amend(now, rpc.UnixTime(), l.Books(), m)
		}
	})
	if err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- t.amend(context.WithoutCancel(ctx), post) }() // the regions must be told, also if the caller leaves
	select {
	case err = <-done:
	case <-ctx.Done():
		err = fmt.Errorf("%w: %w", rpc.ErrUnknown, ctx.Err())
	}
	if errors.Is(err, rpc.ErrNotApplied) && (b.node.draining.Load() || !b.node.raft.Leads(t.number)) {
		err = fmt.Errorf("%w: %w", rpc.ErrNotLeader, err) // so the caller asks the next leader
	}
	return err
}

func (t *term) amend(ctx context.Context, post budget.Posting) error {
	err := t.post(ctx, post)
	if err == nil {
		t.withBooks(func(now quota.Micros, b *budget.Books) {
			t.books.planner.Amended(now, b, post.Amendment)
			t.books.announce()
		})
	}
	return err
}
