package coordinator

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestSingleChangesShareAnEntryAndHaveTheirOwnOutcomes(t *testing.T) {
	t.Parallel()
	term, err := budgetCluster(t, 1).leader().node.servedTerm()
	if err != nil {
		t.Fatal(err)
	}
	create := func(n int) budget.Change {
		return budget.Change{Key: quota.Key(fmt.Sprint("api|user=", n)), Version: new(uint64)}
	}
	type place struct {
		entry *amendments
		i     int
	}
	var places []place
	term.with(func(now quota.Micros, l *ledger.Ledger) { // no entry can close meanwhile
		add := func(changes ...budget.Change) {
			entry, i := term.gather(t.Context(), term.books.planner.Amend(now, rpc.UnixTime(), l.Books(), &budget.Amendment{Changes: changes}))
			places = append(places, place{entry, i})
		}
		add(create(0))
		add(create(-1), create(-2))
		for n := range keysPerPost {
			add(create(n))
		}
	})
	sizes := map[int]int{}
	for n, p := range places {
		<-p.entry.done
		var want error
		if sizes[len(p.entry.posts)]++; n == 2 { // the record is made by the first change
			want = budget.ErrRecordVersion
		}
		if have := p.entry.errs[p.i]; !errors.Is(have, want) {
			t.Errorf("change %d: have %v, want %v", n, have, want)
		}
	}
	if sizes[keysPerPost] != keysPerPost || sizes[1] != 2 {
		t.Errorf("have so many changes in entries of each size: %v; want a full one, the import, and the rest", sizes)
	}
	term.withBooks(func(_ quota.Micros, b *budget.Books) {
		if b.Records() != keysPerPost+2 {
			t.Errorf("have %d records", b.Records())
		}
	})
}

func TestRegionsHearOfAChangeWhoseOutcomeIsUnknown(t *testing.T) {
	bubbletest.Run(t, testRegionsHearOfAChangeWhoseOutcomeIsUnknown)
}

func testRegionsHearOfAChangeWhoseOutcomeIsUnknown(t *testing.T) {
	c := budgetCluster(t, 1)
	term, err := c.leader().node.servedTerm()
	if err != nil {
		t.Fatal(err)
	}
	// poll sends an empty batch, whose answer has only the hints that the leader has queued.
	poll := func() (hints int) {
		req := c.spending(0)
		req.Batches[0].Entries = nil
		return len(c.book(req).GetAnswers()[0].GetHints())
	}
	for range 10 { // a new leader resends all hints at first
		poll()
		time.Sleep(time.Second)
	}

	m := &budget.Amendment{Changes: []budget.Change{{Key: ada, Limit: new(77 * quota.Token)}}}
	entry := &amendments{done: make(chan struct{})}
	term.with(func(now quota.Micros, l *ledger.Ledger) {
		entry.posts = append(entry.posts, term.books.planner.Amend(now, rpc.UnixTime(), l.Books(), m))
	})
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	term.amend(expired, entry)
	if !errors.Is(entry.errs[0], rpc.ErrUnknown) {
		t.Fatalf("have %v, want an unknown outcome", entry.errs[0])
	}
	eventually(t, "eu hears of the custom limit", func() bool { return poll() > 0 })
}
