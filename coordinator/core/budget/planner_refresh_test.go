package budget

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestLostHintsReturnWithinSixHoursShardByShard(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "month", withAllowances), "eu", "us")
	w.pass(quota.Second)
	var lost []quota.Key
	for i := range 6 * usage.Shards {
		a := w.check(950, user(fmt.Sprint(i)))
		lost = append(lost, a.Key)
		if i%2 == 0 {
			w.site("eu").take(a)
		} else if err := w.amend(Change{Key: a.Key, Limit: new(tokens(7))}); err != nil {
			t.Fatal(err)
		}
	}
	negligible := w.check(1, user("negligible"))
	w.site("eu").take(negligible)
	w.pass(3 * quota.Second)
	us := w.site("us")
	for i := range us.lines.Lines {
		clear(us.lines.Lines[i].Hints)
	}

	for turn := range usage.Shards {
		w.skip(refreshEvery/usage.Shards - 2*PollFor)
		w.pass(2 * PollFor)
		var repaired usage.Set
		lost = slices.DeleteFunc(lost, func(k quota.Key) bool {
			isRight := w.wrongHint(us, k) == ""
			if isRight {
				repaired |= usage.Only(usage.ShardOf(k))
			}
			return isRight
		})
		if repaired.Len() > 1 {
			t.Errorf("turn %d has refreshed %d shards", turn, repaired.Len())
		}
	}
	if len(lost) > 0 {
		t.Errorf("%d hints are still missing, like that of %s", len(lost), lost[0])
	}
	if h, ok := us.lines.Lines[usage.ShardOf(negligible.Key)].Hints[negligible.Key]; ok {
		t.Errorf("%+v was sent, and does not matter", h)
	}
}

// The day of the edit is over before the account catches up with it. The regions' hints would last for the month.
func TestAnEditThatEndsAPeriodReplacesItsHints(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "month", withAllowances), "eu", "us")
	w.pass(quota.Second)
	a := w.check(950, user("ann"))
	w.site("eu").take(a)
	w.pass(3 * quota.Second)
	if used := w.site("us").lines.Lines[usage.ShardOf(a.Key)].Hints[a.Key].Used; used != tokens(950) {
		t.Fatalf("us has the usage %v before the edit", used)
	}
	w.edit(limit(1000, "day", withAllowances))
	w.skip(24 * 3600 * quota.Second)
	w.pass(2 * PollFor)
	if used := w.site("us").lines.Lines[usage.ShardOf(a.Key)].Hints[a.Key].Used; used != 0 {
		t.Errorf("us still has the usage %v", used)
	}
}
