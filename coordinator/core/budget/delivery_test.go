package budget

import (
	"errors"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// booksWithEvents returns books whose events have the ids 10, 20, 30 and so on.
func booksWithEvents(t rapid.TB, n int) *Books {
	var s State
	for i := range n {
		s.Queue.Events = append(s.Queue.Events, Event{ID: uint64(10 * (i + 1))})
	}
	return restored(t, s)
}

func restored(t rapid.TB, s State) *Books {
	b, err := Restore(s, Config{Rules: &rules.Set{}, Cluster: quota.NewestVersion})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestTheBooksKnowWhichEventsAreDelivered(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const events = 30
		b := booksWithEvents(t, events)
		done := map[uint64]bool{}
		for range rapid.IntRange(1, 12).Draw(t, "marks") {
			ends := rapid.SliceOfNDistinct(rapid.Uint64Range(1, events), 1, 4, rapid.ID).Draw(t, "ends")
			slices.Sort(ends)
			var spans []Span
			var before uint64
			for _, last := range ends {
				first := rapid.Uint64Range(before+1, last).Draw(t, "first")
				spans = append(spans, Span{10 * first, 10 * last})
				for n := first; n <= last; n++ {
					done[10*n] = true
				}
				before = last
			}
			earlier := b.Queue()
			kept := slices.Clone(earlier.Done)
			if err := b.Post(Command{Done: spans}); err != nil {
				t.Fatal(err)
			}
			q := b.Queue()
			if !slices.Equal(earlier.Done, kept) {
				t.Fatalf("an earlier copy has changed from %v to %v", kept, earlier.Done)
			}
			checkDone(t, q, done)
			if missing := q.Lacks(spans, events); len(missing) > 0 {
				t.Fatalf("%+v lacks %v", q, missing)
			}
			checkDone(t, earlier.Finish(earlier.Lacks(spans, events)), done)
			if have := restored(t, b.Snapshot()).Hash(); have != b.Hash() {
				t.Fatalf("the hash is %d, and %d after a snapshot", b.Hash(), have)
			}
		}
	})
}

// checkDone compares a queue with the set of the events that are done. It must have no more spans than it needs.
func checkDone(t *rapid.T, q Queue, done map[uint64]bool) {
	runs := 0
	for i, e := range q.Events {
		if q.Awaits(e.ID) == done[e.ID] {
			t.Fatalf("event %d is done: %v, but have %d and %v", e.ID, done[e.ID], q.Delivered, q.Done)
		}
		if i > 0 && done[e.ID] && !done[q.Events[i-1].ID] {
			runs++
		}
	}
	if len(q.Done) != runs {
		t.Fatalf("have the spans %v, want %d", q.Done, runs)
	}
}

func TestDeliveredEventsAreInTheHashAndAreNotDropped(t *testing.T) {
	b := booksWithEvents(t, 3)
	if err := b.Post(Command{Delivered: 1}); err != nil {
		t.Fatal(err)
	}
	before := b.Hash()
	mark := Command{Done: []Span{{20, 30}}}
	if err := b.Post(mark); err != nil || b.Hash() == before || mark.Needs() != quota.InvoiceVersion {
		t.Errorf("have %v, the hash %d after %d, and the version %d", err, b.Hash(), before, mark.Needs())
	}
	for _, wrong := range [][]Span{{{30, 40}}, {{20, 10}}, {{20, 20}, {10, 10}}} {
		if err := b.Post(Command{Done: wrong}); !errors.Is(err, ErrCommand) {
			t.Errorf("%v: have %v", wrong, err)
		}
	}
	if err := b.Post(Command{Now: 2 * KeepEvents}); err != nil || b.Queue().Dropped != 1 {
		t.Errorf("have %v and %+v, want one event dropped", err, b.Queue())
	}
}
