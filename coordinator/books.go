package coordinator

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// books implements rpc.Books.
type books struct{ node *Node }

func (b books) Book(ctx context.Context, from rpc.Sender, req *usage.Request) (usage.Response, error) {
	t, err := b.node.servedTerm()
	if err != nil {
		return usage.Response{}, err
	}
	started := time.Now()
	resp, err := t.book(ctx, from, req)
	b.node.metrics.books.round(time.Since(started), err)
	return resp, err
}

func (b books) Due(ctx context.Context, from rpc.Sender) (due usage.Set, err error) {
	t, err := b.node.servedTerm()
	if err != nil {
		return 0, err
	}
	until := t.now() + budget.PollFor
	err = t.awaitBooks(ctx, func(now quota.Micros, l *ledger.Ledger) (wait quota.Micros, err error) {
		due, wait, err = t.books.Poll(now, until-now, l, senderOf(from))
		return wait, err
	})
	return due, err
}

func (b books) Collect(ctx context.Context, lines usage.Set) error {
	t, err := b.node.servedTerm()
	if err != nil {
		return err
	}
	var since quota.Micros
	if !t.withBooks(func(now quota.Micros, b *budget.Books) {
		since = now
		t.books.planner.Hurry(b, lines)
		t.books.announce()
	}) {
		return nil
	}
	return t.awaitBooks(ctx, func(now quota.Micros, l *ledger.Ledger) (quota.Micros, error) {
		if t.books.planner.BookedSince(now, since, l.Books(), lines) {
			return 0, nil
		}
		return budget.PollFor, nil
	})
}

func senderOf(from rpc.Sender) planner.Sender {
	return planner.Sender{
		Cluster: from.Cluster, Region: from.Region, Incarnation: from.Incarnation, NextIncarnation: from.NextIncarnation,
	}
}

// book answers one round.
func (t *term) book(ctx context.Context, from rpc.Sender, req *usage.Request) (resp usage.Response, err error) {
	var round *planner.Round
	t.with(func(_ quota.Micros, l *ledger.Ledger) { round, err = t.books.Open(l, senderOf(from), req) })
	if err != nil {
		return resp, err
	}
	t.withChore(func(now quota.Micros, l *ledger.Ledger) { // in one chore, or sweeps would come between its lines
		for more := true; more; {
			more = t.books.Plan(now, t.node.wall(), l.Books(), round)
		}
		losses := t.books.Losses(round.Command.Now, l.Books(), from.Region, req)
		round.Command.Absences = slices.Concat(round.Command.Absences, losses)
	})
	if round.Writes() {
		t.noteErased(&round.Command)
		err = t.post(ctx, round.Command)
	} else {
		_, err = t.verify(ctx)
	}
	if err != nil {
		return resp, err
	}
	t.withChore(func(now quota.Micros, l *ledger.Ledger) {
		resp = t.books.Answer(now, l.Books(), round)
		t.books.announce()
		t.activity.Booked(now, l, from.Region, round.Command.Bookings)
	})
	return resp, nil
}

// post commits a command.
func (t *term) post(ctx context.Context, p budget.Command) error {
	res, err := t.commit(ctx, []ledger.Op{ledger.Post{Command: p}})
	if err == nil {
		err = res.Errs[0]
	}
	if err == nil {
		t.node.metrics.books.posted(p)
	}
	return err
}
