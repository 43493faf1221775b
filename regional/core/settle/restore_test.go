package settle

import (
	"errors"
	"fmt"
	"strconv"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// pass lets some agents notice the store's incarnation and retry, in their order, until they are idle.
func (r *region) pass(t *testing.T, agents ...*Settler) {
	t.Helper()
	for range 2 * AwaitMarksFor / RetryEvery {
		for _, s := range agents {
			s.NoteIncarnation()
			s.Retry(t.Context())
		}
		r.now += RetryEvery
	}
	for _, s := range agents {
		if s.Busy() {
			t.Errorf("an agent is still busy, with %d attempts", s.Waiting())
		}
	}
}

func TestARepeatAfterAFailoverCountsOnce(t *testing.T) {
	for seed := range uint64(200) {
		r := []*region{newRegion(seed), newCluster(seed)}[seed%2]
		id := bothKindsOfID[seed/2%2]
		first, second := r.agent(), r.agent()
		second.NoteIncarnation()
		r.loses = 0.3 // so the store may have run a take that is not resolved yet
		_, _ = first.Settle(t.Context(), id, budgetRefund())
		r.loses = 0
		r.failOver()
		if _, err := second.Settle(t.Context(), id, budgetRefund()); !errors.Is(err, ErrDeferred) {
			t.Errorf("seed %d: have %v", seed, err)
		}
		r.pass(t, second, first)
		r.wantChargedOnce(t, fmt.Sprint("seed ", seed))
	}
}

func TestAgentsWaitForEachOtherWhileTheNewStoreIsDown(t *testing.T) {
	r := newRegion(1)
	first, second := r.agent(), r.agent()
	second.NoteIncarnation()
	_, _ = first.Settle(t.Context(), "id", job("a", 5))
	r.failOver()
	_, _ = second.Settle(t.Context(), "id", job("a", 5))
	r.loses = 1
	for end := r.now + 3*AwaitMarksFor; r.now < end; r.now += RetryEvery {
		second.Retry(t.Context())
	}
	r.loses = 0
	r.pass(t, second, first)
	r.wantChargedOnce(t, "after the outage")
}

func TestAnAgentRestoresItsNewestMarks(t *testing.T) {
	const perPartition = enforce.MarksPerPartition / 3
	r := newCluster(1)
	s := r.agent()
	s.NoteIncarnation()
	named := func(i, partition int) enforce.Mark {
		return mark{Name: MarkName(strconv.Itoa(i)), Value: "contents_nonce"}.in(partition)
	}
	for i := range enforce.MarksPerRegion {
		s.keep(named(i, enforce.SharedMark), r.incarnation())
	}
	if have := len(s.kept.all); have != enforce.MarksPerRegion/3 {
		t.Errorf("one of three agents keeps %d marks", have)
	}
	r.now += quota.MicrosOf(enforce.MarkLife)
	for i := range perPartition + 1 {
		s.keep(named(i, 2), r.incarnation())
	}
	r.failOver()
	r.pass(t, s)
	restored := len(r.marks)
	if newest := named(perPartition, 2); restored != perPartition || r.write(newest) != newest.Value {
		t.Errorf("it has restored %d marks, want the newest %d", restored, perPartition)
	}
}

func TestMarksAreRestoredToAServerThatKeepsTheIncarnation(t *testing.T) {
	r := newRegion(1)
	first, second := r.agent(), r.agent()
	_, _ = first.Settle(t.Context(), "id", job("a", 5))
	clear(r.marks)
	first.NoteNewServer()
	second.NoteNewServer()
	_, _ = second.Settle(t.Context(), "id", job("a", 5))
	r.pass(t, second, first)
	r.wantChargedOnce(t, "under redis_durable")
}
