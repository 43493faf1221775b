package budget

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
)

// withPartitionedEU returns withTwoOrgs after eu has lost its link, has served each customer 30 more, and was removed
// by force. 10 of these are in a sealed batch.
func withPartitionedEU(t *testing.T) *world {
	t.Helper()
	w := withTwoOrgs(t, quota.NewestVersion, 1)
	w.pass(quota.Second)
	w.site("eu").cut = true
	for range 3 {
		w.site("eu").take(askOf(w, "leaver", 10))
		w.site("eu").take(askOf(w, "leaver2", 10))
		w.pass(1500 * millisecond)
	}
	w.removeByForce("eu")
	return w
}

func askOf(w *world, org string, cost int) usage.Check {
	return w.check(cost, pair("org", org), user("ann"))
}

func (w *world) removeByForce(name string) {
	w.books.AwaitReturn(name)
	w.weigh(name, -1)
	w.pass(quota.Second)
}

// addEUAgain adds eu with the store that it had, to books that a new leader has read from a snapshot.
func (w *world) addEUAgain() {
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil || restored.Hash() != w.books.Hash() {
		w.t.Fatalf("the snapshot gives other books: %v", err)
	}
	w.books = restored
	w.elect()
	w.weigh("eu", 1)
	w.site("eu").cut = false
}

func TestARemovedRegionThatReturnsIsBilledOnce(t *testing.T) {
	for name, tc := range map[string]struct {
		meanwhile func(*world)
		want      int
	}{
		"at once":            {func(*world) {}, 150},
		"over a lossy link":  {func(w *world) { w.site("eu").lose = 0.3 }, 150},
		"in the next period": {func(w *world) { w.skip(25 * day) }, 30},
		"without its data":   {func(w *world) { w.site("eu").lines = new(allowance.Lines) }, 120},
		"too late": {func(w *world) {
			w.skip(KeepRemoved)
			w.pass(4 * quota.Second)
		}, 0},
		"after a second removal": {func(w *world) {
			w.weigh("eu", 1)
			w.removeByForce("eu")
		}, 150},
	} {
		t.Run(name, func(t *testing.T) {
			w := withPartitionedEU(t)
			tc.meanwhile(w)
			w.addEUAgain()
			w.pass(5 * quota.Second)
			if have := w.books.Usage(askOf(w, "leaver", 0).Key).Period().Charged; have != tokens(tc.want) {
				t.Errorf("the running period has %v, want %d", have, tc.want)
			}
			if absent := w.books.Unreported(); len(absent) > 0 {
				t.Errorf("have %v as absent", absent)
			}
		})
	}
}

func TestARemovedRegionReturnsWithoutItsOldAllowances(t *testing.T) {
	w := withPartitionedEU(t)
	if got := w.site("us").spend(4880, 4880, pair("org", "leaver"), user("ann")); got != 4880 {
		t.Fatalf("us serves %d of the 4,880 that the books have left", got)
	}
	w.edit(strings.Replace(orgsAndKeys, "1000", "0", 1))
	w.pass(quota.Second)
	w.addEUAgain()
	w.pass(quota.Second)
	for _, org := range []string{"leaver", "newcomer"} {
		if o := w.site("eu").take(askOf(w, org, 1)); o.Fits {
			t.Errorf("%s has nothing left, and is admitted: %+v", org, o)
		}
	}
}

func TestARemovedRegionBringsNoErasedCustomerBack(t *testing.T) {
	w := withPartitionedEU(t)
	erasure := Erase{Selector: Select("shop", []rules.Entry{pair("org", "leaver2")}), Shards: usage.All}
	w.post(Command{Erase: &erasure})
	w.pass(quota.Second)
	w.site("eu").take(askOf(w, "leaver2", 10))
	w.skip(3 * day)
	w.pass(3 * quota.Second)
	if places := w.traces("leaver2"); slices.Contains(places, "books") {
		t.Error("the books keep the name for the removed region")
	}
	w.addEUAgain()
	w.pass(2 * quota.Second)
	if places := w.traces("leaver2"); len(places) > 0 || len(w.books.erasures.kept) > 0 {
		t.Errorf("the name is in %v, and %d erasures are kept", places, len(w.books.erasures.kept))
	}
}

func TestPeriodsThatEndWithoutARemovedRegionNameIt(t *testing.T) {
	w := withPartitionedEU(t)
	end := w.books.Usage(askOf(w, "leaver", 0).Key).Window.End
	w.skip(end - began - w.now - 10*quota.Second)
	w.pass(12 * quota.Second)
	if have := w.books.AbsentAt(end); !slices.Equal(have, []string{"eu"}) {
		t.Errorf("have %v as absent, want eu", have)
	}
}

func TestARestoredClusterBooksNothingTwiceOfARemovedRegion(t *testing.T) {
	w := withPartitionedEU(t)
	key := askOf(w, "leaver", 0).Key
	eu := w.site("eu")
	w.weigh("eu", 1)
	unanswered := usage.Request{Batches: eu.lines.Seal(usage.All, 0, 7), Wall: began + w.now}
	w.post(w.planner.Receive(w.now, began+w.now, w.books, "eu", &unanswered))
	w.removeByForce("eu")
	w.restore(w.backup())
	w.addEUAgain()
	w.pass(5 * quota.Second)
	eu.take(askOf(w, "leaver", 1))
	w.pass(2 * quota.Second)
	if have := w.books.Usage(key).Period().Charged; have != tokens(151) {
		t.Errorf("%v are charged, want the 130 of the backup, the 20 that eu has held, and 1 since", have)
	}
}
