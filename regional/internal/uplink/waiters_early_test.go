package uplink

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// A request sees that its remote charge is open, and then begins to wait. The result can arrive between the two.
func TestAResultJustBeforeItsWaitEndsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const poll = 100 * time.Millisecond
		var u Uplink
		events := u.events()
		wantWait := func(k quota.Key, want time.Duration) {
			t.Helper()
			if have, _ := u.Await(t.Context(), []quota.Key{k}, poll); have != want {
				t.Errorf("%s: waited for %s, want %s", k, have, want)
			}
		}
		for i := range 5 * minKept {
			events.Charged(quota.Key(strconv.Itoa(i)))
		}
		wantWait(quota.Key(strconv.Itoa(4*minKept)), 0)
		if kept := len(u.kept) + len(u.keptBefore); kept > 2*minKept {
			t.Errorf("%d results are kept", kept)
		}

		time.AfterFunc(time.Millisecond, func() { events.Charged("in time") })
		wantWait("in time", time.Millisecond)
		wantWait("unanswered", poll)

		events.Assigned("lease")
		wantWait("lease", poll) // the request has seen that lease, and needs the next one
	})
}
