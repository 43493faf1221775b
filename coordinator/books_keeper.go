package coordinator

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

// bookkeeper is what a term has for budgets. The term's lock guards the Bookkeeper, changed and gathering.
type bookkeeper struct {
	planner.Bookkeeper
	planner *budget.Planner // that of the Bookkeeper
	changed chan struct{}   // closed and replaced when the planner may have another answer for those who wait
	sweep   chan struct{}   // holds a token when an entry may have left shards to sweep
	ended   chan struct{}   // closed when the term has ended
	// gathering is the entry that single changes of records can still join, nil for none.
	gathering *amendments
}

func newBookkeeper() bookkeeper {
	k := planner.NewBookkeeper()
	return bookkeeper{
		Bookkeeper: k, planner: k.Planner,
		changed: make(chan struct{}), sweep: make(chan struct{}, 1), ended: make(chan struct{}),
	}
}

// announce wakes all who wait in awaitBooks. The caller holds the term's lock.
func (k *bookkeeper) announce() {
	close(k.changed)
	k.changed = make(chan struct{})
}

// sweepSoon makes keepBooks look for shards to sweep. It never blocks.
func (k *bookkeeper) sweepSoon() {
	select {
	case k.sweep <- struct{}{}:
	default:
	}
}

// withBooks is withChore for the books. It does nothing and returns false in a cluster without budgets.
func (t *term) withBooks(f func(now quota.Micros, b *budget.Books)) (ok bool) {
	t.withChore(func(now quota.Micros, l *ledger.Ledger) {
		if ok = l.Books() != nil; ok {
			f(now, l.Books())
		}
	})
	return ok
}

// awaitBooks calls look under the lock until it fails or has no more time to wait: after that time, and after each announcement. Each
// round is announced to all agents, so a pause keeps them from the lock.
func (t *term) awaitBooks(ctx context.Context, look func(now quota.Micros, l *ledger.Ledger) (wait quota.Micros, err error)) (err error) {
	for {
		var wait quota.Micros
		var changed <-chan struct{}
		t.with(func(now quota.Micros, l *ledger.Ledger) {
			wait, err = look(now, l)
			changed = t.books.changed
		})
		if err != nil || wait <= 0 {
			return err
		}
		late := time.After(wait.Duration())
		pause(ctx, min(wait.Duration(), batchDelay))
		select {
		case <-changed:
		case <-late:
		case <-t.books.ended:
			return rpc.ErrNotLeader
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// keepBooks moves the time of the books, and finds what time and edits have changed, until ctx ends.
func (t *term) keepBooks(ctx context.Context) {
	defer close(t.books.ended)
	tick := time.NewTicker(budget.TickEvery.Duration())
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			t.tickBooks(ctx)
		case <-t.books.sweep:
		}
		t.turnBehind(ctx)
		t.withBooks(func(now quota.Micros, b *budget.Books) {
			if t.books.planner.Sweep(now, b) { // one shard for each hold of the lock
				t.books.announce()
				t.books.sweepSoon()
			}
		})
	}
}

// tickBooks posts a tick.
func (t *term) tickBooks(ctx context.Context) {
	var ops []ledger.Op
	t.withBooks(func(now quota.Micros, b *budget.Books) {
		forgotten := t.books.Forgotten()
		for _, p := range t.books.Tick(now, t.node.wall(), b) {
			ops = append(ops, ledger.Post{Command: p})
		}
		t.node.metrics.books.forgotten.Add(float64(t.books.Forgotten() - forgotten))
		t.books.announce()
	})
	if len(ops) > 0 {
		_, _ = t.commit(ctx, ops) // the metrics count a failure
	}
}
