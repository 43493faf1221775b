package coordinator

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rpc"
)

// books implements rpc.Books.
type books struct{ node *Node }

func (b books) Book(ctx context.Context, from rpc.Sender, req *budget.Request) (budget.Response, error) {
	t, err := b.node.servedTerm()
	if err != nil {
		return budget.Response{}, err
	}
	started := time.Now()
	resp, err := t.book(ctx, from, req)
	b.node.metrics.books.round(time.Since(started), err)
	return resp, err
}

func (b books) Due(ctx context.Context, from rpc.Sender) (due budget.Set, err error) {
	t, err := b.node.servedTerm()
	if err != nil {
		return 0, err
	}
	until := t.now() + budget.PollFor
	err = t.awaitBooks(ctx, func(now quota.Micros, l *ledger.Ledger) (wait quota.Micros, err error) {
		if err := admit(l, from, true); err != nil {
			return 0, err
		}
		if due, wait = t.books.planner.Due(now, l.Books(), from.Region); due != 0 {
			return 0, nil
		}
		return min(wait, until-now), nil
	})
	return due, err
}

func (b books) Collect(ctx context.Context, lines budget.Set) error {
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

// admit returns why a sender is refused. forStore says that it speaks for its region's store. A region without a session is
// heard, and so is one that leaves: what they have spent must be booked.
func admit(l *ledger.Ledger, from rpc.Sender, forStore bool) error {
	switch r := l.Region(from.Region); {
	case from.Cluster != "" && from.Cluster != l.Cluster():
		return fmt.Errorf("%w: this is cluster %s and the agent belongs to cluster %s; check its coordinator addresses", rpc.ErrSender, l.Cluster(), from.Cluster)
	case l.Books() == nil:
		return l.Allows(quota.BudgetVersion)
	case r == nil:
		return fmt.Errorf("%w %q; add it with `quoratectl regions add %s`", ledger.ErrUnknownRegion, from.Region, from.Region)
	case forStore && r.Session != nil && r.Session.Incarnation != from.Incarnation && !l.Leaves(r):
		return fmt.Errorf("%w: region %s has a live session of store %s and this agent uses store %s; point all agents of the region at one Redis, or wait until the session ends",
			rpc.ErrSender, r.Name, r.Session.Incarnation, from.Incarnation)
	}
	return nil
}

// book answers one round. An answer to a batch follows a committed entry, and one that only reads a leadership check.
func (t *term) book(ctx context.Context, from rpc.Sender, req *budget.Request) (resp budget.Response, err error) {
	t.with(func(_ quota.Micros, l *ledger.Ledger) { err = admit(l, from, len(req.Batches) > 0) })
	var post budget.Posting
	switch {
	case err != nil:
	case len(req.Batches) == 0:
		_, err = t.verify(ctx)
	default:
		post = t.receive(from.Region, req)
		err = t.post(ctx, post)
	}
	if err != nil {
		return resp, err
	}
	t.withBooks(func(now quota.Micros, b *budget.Books) {
		resp = t.books.planner.Answer(now, b, from.Region, req)
		t.books.announce()
	})
	t.with(func(now quota.Micros, l *ledger.Ledger) { t.activity.Booked(now, l, from.Region, post.Bookings) })
	return resp, nil
}

// postingBytes is the size from which a posting takes no more batches, and no more wishes. The largest batch still fits into
// the log entry.
const postingBytes = 2 << 20

// receive returns the posting for a request. It plans one line for each hold of the lock, because a line may need a sweep. Batches
// that it leaves out get no answer and come again, and the planner names again the keys whose wishes it leaves out.
func (t *term) receive(region string, req *budget.Request) (post budget.Posting) {
	one, room := *req, postingBytes
	for i := 0; i < len(req.Batches) && room > 0; i++ {
		one.Batches = req.Batches[i : i+1]
		before := post.Bookings
		t.withBooks(func(now quota.Micros, b *budget.Books) {
			post = t.books.planner.Receive(now, rpc.UnixTime(), b, region, &one)
		})
		if len(post.Bookings) == 0 { // the region is gone
			break
		}
		room -= trim(&post.Bookings[0])
		post.Bookings = append(before, post.Bookings[0])
	}
	return post
}

// trim cuts the wishes of a booking for single keys to postingBytes, and returns about how many bytes it has then.
func trim(bk *budget.Booking) (bytes int) {
	const numbers = 24
	for i, w := range bk.Wishes.Exceptions {
		if bytes += len(w.Name) + numbers; bytes > postingBytes {
			bk.Wishes.Exceptions = bk.Wishes.Exceptions[:i]
			break
		}
	}
	for _, w := range bk.Wishes.Defaults {
		bytes += len(w.Name) + numbers
	}
	for _, e := range bk.Entries {
		bytes += len(e.Key) + numbers
	}
	return bytes
}

// post commits a posting.
func (t *term) post(ctx context.Context, p budget.Posting) error {
	res, err := t.commit(ctx, []ledger.Op{ledger.Post{Posting: p}})
	if err == nil {
		err = res.Errs[0]
	}
	if err == nil {
		t.node.metrics.books.posted(p)
	}
	return err
}
