package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

func TestACopyAgesByItsTransitAndNotByClockSkew(t *testing.T) {
	for name, tc := range map[string]struct{ behind, transit quota.Micros }{
		"the agent's clock is behind": {behind: 39 * quota.Second},
		"the request is delayed":      {transit: 20 * quota.Second},
		"both":                        {behind: 39 * quota.Second, transit: 20 * quota.Second},
	} {
		w, eu := writeIDWorld(t)
		reserve, _ := w.reservation()
		eu.decide(reserve)
		writtenAt := began + w.now
		sentAt := w.now + allowance.SendCopyAfter
		req := usage.Request{Wall: began + sentAt - tc.behind}
		eu.reporter.CopyBuffer.Fill(sentAt, &req)

		postedAt := began + sentAt + tc.transit
		parked := copiesToPark(postedAt, w.books.region("eu"), &req)
		if len(parked) != 1 {
			t.Fatalf("%s: have %d copies, want 1", name, len(parked))
		}
		if early := writtenAt - (postedAt - parked[0].Age); early < 0 || early > quota.Second {
			t.Errorf("%s: the write is dated %v too early, want 0 to 1s", name, early.Duration())
		}
	}
}

func TestASlowClockDoesNotAgeTheCopiesOfAnAgentThatNoLeaderHasAnswered(t *testing.T) {
	w, eu := writeIDWorld(t)
	eu.reporter = allowance.NewReporter(eu.reporter.Config)
	reserve, _ := w.reservation()
	eu.decide(reserve)
	sentAt := w.now + allowance.SendCopyAfter
	req := usage.Request{Wall: began + sentAt - 25*quota.Second}
	eu.reporter.CopyBuffer.Fill(sentAt, &req)

	parked := copiesToPark(began+sentAt, w.books.region("eu"), &req)
	if len(parked) != 1 || parked[0].Age > allowance.SendCopyAfter+quota.Second {
		t.Errorf("have %+v, want one copy that is about %v old", parked, allowance.SendCopyAfter.Duration())
	}
}

// The backup may have the write, but it has no write IDs.
func TestALeaderThatIsAheadParksNoCopyFromBeforeARestore(t *testing.T) {
	for name, tc := range map[string]struct {
		age      quota.Micros
		isParked bool
	}{
		"a write from before the restore": {age: 15 * quota.Second},
		"a write from after it":           {age: 3 * quota.Second, isParked: true},
	} {
		w := newWorld(t, 1, limit(100, "day", "algorithm: fixed_window"), "eu")
		w.restore(Command{Now: began + w.now, Restored: true})
		agents := began + w.now + 20*quota.Second
		const ahead = 50 * quota.Second
		key := w.check(1, user("ann")).Key
		first := usage.Request{Wall: agents, Batches: []usage.Batch{{Shard: usage.ShardOf(key), ID: 1, First: true}}}
		w.post(w.planner.Receive(0, agents+ahead, w.books, "eu", &first))

		const later = 5 * quota.Second
		writeID := usage.WriteID{Series: 7, Number: 1}
		entry := usage.Entry{Key: key, Net: quota.Token, Made: agents + later - tc.age}
		second := usage.Request{
			Wall: agents + later, SentAfter: agents + later + ahead, Released: []usage.WriteID{{Series: writeID.Series}},
			Copies: []usage.WriteCopy{{WriteID: writeID, Shard: usage.ShardOf(key), Entries: []usage.Entry{entry}, Age: tc.age}},
		}
		w.post(w.planner.Receive(later, agents+later+ahead, w.books, "eu", &second))
		register := &w.books.region("eu").writeIDs
		if have := register.awaitsBatch(usage.ShardOf(key)); have != tc.isParked || !register.hasSeen(writeID) {
			t.Errorf("%s: parked %t, seen %t; want %t and true", name, have, register.hasSeen(writeID), tc.isParked)
		}
	}
}
