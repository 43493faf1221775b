package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestACopyAgesByItsTransitAndNotByClockSkew(t *testing.T) {
	for name, tc := range map[string]struct{ behind, transit quota.Micros }{
		"the agent's clock is behind": {behind: 39 * quota.Second},
		"the request is delayed":      {transit: 20 * quota.Second},
		"both":                        {behind: 39 * quota.Second, transit: 20 * quota.Second},
	} {
		w, eu := ticketWorld(t, quota.NewestVersion)
		reserve, _ := w.reservation()
		eu.decide(reserve)
		writtenAt := began + w.now
		sentAt := w.now + sendCopyAfter
		req := Request{Wall: began + sentAt - tc.behind}
		eu.clerk.copies.fill(sentAt, &req)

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
	w, eu := ticketWorld(t, quota.NewestVersion)
	eu.clerk = NewClerk(eu.clerk.cfg)
	reserve, _ := w.reservation()
	eu.decide(reserve)
	sentAt := w.now + sendCopyAfter
	req := Request{Wall: began + sentAt - 25*quota.Second}
	eu.clerk.copies.fill(sentAt, &req)

	parked := copiesToPark(began+sentAt, w.books.region("eu"), &req)
	if len(parked) != 1 || parked[0].Age > sendCopyAfter+quota.Second {
		t.Errorf("have %+v, want one copy that is about %v old", parked, sendCopyAfter.Duration())
	}
}
