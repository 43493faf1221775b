package budget

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

func planCounted(counter string) string {
	return limit(1000, "month", "algorithm: fixed_window, enforcement: local_first, counter: "+counter)
}

// newRetiringWorld returns a world in which both regions have the terms of a customer's key, and us is partitioned.
func newRetiringWorld(t *testing.T, v quota.ClusterVersion) (*world, quota.Key) {
	t.Helper()
	w := newWorldAt(t, v, 1, planCounted("old"), "eu", "us")
	w.pass(quota.Second)
	k := w.check(0, user("ann")).Key
	if err := w.amend(Change{Key: k, Limit: new(tokens(900))}); err != nil {
		t.Fatal(err)
	}
	w.pass(2 * quota.Second)
	if have := w.regionsWithHint(k); len(have) != 2 {
		t.Fatalf("only %v have the terms", have)
	}
	w.site("us").cut = true
	w.pass(2 * silentAfter)
	return w, k
}

func (w *world) regionsWithHint(k quota.Key) (names []string) {
	for _, s := range w.sites {
		if !s.lines.Lines[usage.ShardOf(k)].Hints[k].IsOver(w.now) {
			names = append(names, s.name)
		}
	}
	return names
}

func TestTermsLeaveARegionThatWasAway(t *testing.T) {
	remove := func(w *world, k quota.Key) {
		if err := w.amend(Change{Key: k, Remove: true}); err != nil {
			t.Fatal(err)
		}
	}
	for name, end := range map[string]func(w *world, k quota.Key){
		"a rename":         func(w *world, _ quota.Key) { w.edit(planCounted("new, was: old")) },
		"a removed record": remove,
		"a removed budget": func(w *world, k quota.Key) {
			w.edit(limit(10, "second", ""))
			remove(w, k)
		},
		"a log that has overflowed": func(w *world, k quota.Key) {
			remove(w, k)
			w.pass(quota.Second)
			for i := range maxRetired {
				w.books.retired[usage.ShardOf(k)].add(k + quota.Key(fmt.Sprint("#", i)))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, k := newRetiringWorld(t, quota.NewestVersion)
			end(w, k)
			w.pass(2 * quota.Second)
			w.books.remove(k) // as a sweep does in time
			restored, err := Restore(w.books.Snapshot(), w.cfg)
			if err != nil || restored.Hash() != w.books.Hash() {
				t.Fatalf("the snapshot differs: %v", err)
			}
			w.books = restored
			w.elect()
			w.site("us").cut = false
			w.pass(25 * quota.Second)
			if have := w.regionsWithHint(k); len(have) > 0 {
				t.Errorf("%v still have the terms", have)
			}
			if kept := len(w.books.retired[usage.ShardOf(k)].Keys); kept > 0 {
				t.Errorf("the books still name %d keys", kept)
			}
		})
	}
}

// newRestoredWorld is newRetiringWorld after a restore, in which us has had one round. That has brought it all hints,
// but has booked nothing.
func newRestoredWorld(t *testing.T) (*world, quota.Key) {
	t.Helper()
	w, old := newRetiringWorld(t, quota.NewestVersion)
	us := w.site("us")
	backup := w.backup()
	backup.Positions = nil // so that the lines get a break
	w.restore(backup)
	w.pass(quota.Second)
	us.round = nil
	us.reporter.Nudge(usage.All)
	us.lastRound(true)
	if !slices.Contains(w.regionsWithHint(old), "us") || w.books.region("us").lines[usage.ShardOf(old)].at != 0 {
		t.Fatal("us lacks the terms, or has a booked batch")
	}
	w.pass(2 * silentAfter)
	return w, old
}

func TestTermsLeaveARegionThatWasAwayRightAfterARestore(t *testing.T) {
	w, old := newRestoredWorld(t)
	us := w.site("us")
	w.edit(planCounted("new, was: old"))
	w.pass(5 * quota.Second)
	w.books.remove(old) // as a sweep does in time
	w.elect()
	us.cut = false
	for end := w.now + 10*quota.Second; w.now < end; w.pass(step) {
		if us.round != nil && len(w.planner.Losses(w.books.now, w.books, "us", &us.round.Request)) > 0 {
			t.Fatal("the export would warn of lost usage")
		}
	}
	if have := w.regionsWithHint(old); len(have) > 0 {
		t.Errorf("%v still have the old terms", have)
	}
	if have := w.regionsWithHint(w.check(0, user("ann")).Key); len(have) != 2 {
		t.Errorf("only %v have the present terms", have)
	}
}

// renameAndLoseFirstAnswer retires a key in a restored world. Then us has its first batch booked, and gets no answer.
func (w *world) renameAndLoseFirstAnswer(old quota.Key) *site {
	w.t.Helper()
	w.edit(planCounted("new, was: old"))
	w.pass(5 * quota.Second)
	w.books.remove(old)
	us := w.site("us")
	us.round = nil
	us.reporter.Nudge(usage.All)
	us.lastRound(false)
	if w.books.region("us").lines[usage.ShardOf(old)].at == 0 {
		w.t.Fatal("the first batch is not booked")
	}
	return us
}

func TestTermsLeaveAfterARestoreAlthoughAnotherLeaderAnswersTheFirstBatch(t *testing.T) {
	w, old := newRestoredWorld(t)
	us := w.renameAndLoseFirstAnswer(old)

	w.elect()
	us.cut = false
	w.pass(10 * quota.Second)
	if have := w.regionsWithHint(old); len(have) > 0 {
		t.Errorf("%v still have the old terms", have)
	}
}

// The retry of the answer is built while us needs the hints of old keys, but its batch has already retired them.
func TestTermsLeaveAfterARestoreAlthoughAnEditFollowsALostAnswer(t *testing.T) {
	w, old := newRestoredWorld(t)
	oldRules := w.cfg.Rules
	w.eraseIn(domainOf(old), "user=bob") // so the first answer replaces all hints
	w.site("eu").cut = true              // so the log keeps the retired key
	us := w.renameAndLoseFirstAnswer(old)

	w.cfg.Older = []*rules.Set{oldRules}
	w.follow()
	if !w.books.needsOldHints(w.books.region("us")) {
		t.Fatal("us needs no hints of old keys")
	}
	us.cut = false
	w.pass(10 * quota.Second)
	w.site("eu").cut = false
	w.cfg.Older = nil
	w.follow()
	w.pass(25 * quota.Second)
	if have := w.regionsWithHint(old); len(have) > 0 {
		t.Errorf("%v still have the old terms", have)
	}
}

func TestAnErasureReachesARegionThatWasAwayRightAfterARestore(t *testing.T) {
	w, k := newRestoredWorld(t)
	w.eraseIn(domainOf(k), "user=ann")
	w.pass(5 * quota.Second)
	w.site("us").cut = false
	w.pass(10 * quota.Second)
	if have := w.regionsWithHint(k); len(have) > 0 {
		t.Errorf("%v still have the terms", have)
	}
}

func TestAnUpgradeVoidsOldTermsAndLosesNoUsage(t *testing.T) {
	w, old := newRetiringWorld(t, quota.TeamsVersion)
	w.edit(planCounted("new, was: old"))
	w.pass(2 * quota.Second)
	w.books.remove(old)
	us := w.site("us")
	us.cut = false
	w.pass(5 * quota.Second)
	if !slices.Contains(w.regionsWithHint(old), "us") {
		t.Fatal("version 11 has left nothing behind")
	}

	w.upgradeTo(quota.StrictVersion)
	for i := range 300 { // each request is above the region's allowance, so it needs the line's mark
		if !us.take(w.check(600, user(fmt.Sprint(i)))).Fits {
			t.Fatalf("request %d is denied", i)
		}
		if us.round != nil && len(w.planner.Losses(w.books.now, w.books, "us", &us.round.Request)) > 0 {
			t.Fatal("the export would warn of lost usage")
		}
		w.pass(step)
	}
	w.pass(3 * quota.Second)
	for i := range 300 {
		if have := w.books.Usage(w.check(0, user(fmt.Sprint(i))).Key).Used; have != tokens(600) {
			t.Fatalf("customer %d has used %v", i, have)
		}
	}
	if have := w.regionsWithHint(old); len(have) > 0 {
		t.Errorf("%v still have the old terms", have)
	}
	if have := w.regionsWithHint(w.check(0, user("ann")).Key); len(have) != 2 {
		t.Errorf("only %v have the present terms", have)
	}
}

func TestCustomersWhoHaveLeftAreEvictedFirst(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	var all []quota.Key
	for i := 0; len(all) < 3; i++ {
		if k := w.check(0, user(fmt.Sprint(i))).Key; usage.ShardOf(k) == 0 {
			all = append(all, k)
		}
	}
	for i, used := range []int{900, 20, 10} {
		w.skip(day)
		w.hand(usage.Entry{Key: all[i], Net: tokens(used), Made: began + w.now})
	}
	have := smallest(w.books, 0, w.check(0, user("ann")).Class, 3)
	if want := []quota.Key{all[0], all[2], all[1]}; !slices.Equal(have, want) {
		t.Errorf("have %v, want %v", have, want)
	}
}
