package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// outageWorld has one customer, who spends in eu.
type outageWorld struct {
	*world
	eu *site
}

func newOutageWorld(t *testing.T, v quota.ClusterVersion) outageWorld {
	w := newWorldAt(t, v, 1, limit(100_000, "month", "algorithm: fixed_window"), "eu", "us")
	w.pass(quota.Second)
	o := outageWorld{w, w.site("eu")}
	o.serve(100)
	return o
}

// serve also waits for a round, which leaves a sealed batch in a partitioned region.
func (w outageWorld) serve(cost int) {
	w.t.Helper()
	if !w.eu.take(w.check(cost, user("ann"))).Fits {
		w.t.Fatalf("%d are denied", cost)
	}
	w.pass(2 * quota.Second)
}

func (w outageWorld) serveWithoutLeader() {
	w.eu.cut = true
	w.serve(1000)
	w.serve(2000)
}

func (w outageWorld) reconnect(billed int) {
	w.t.Helper()
	w.eu.cut = false
	w.wantBilled(billed)
	w.reload()
	key := w.check(0, user("ann")).Key
	allowance, _ := w.books.Allowance("eu", key)
	if have := w.eu.lines.Lines[usage.ShardOf(key)].Read(w.now, new(w.check(1, user("ann"))),
		1); have.Allowance != allowance {
		w.t.Errorf("eu has an allowance of %v, and the books know of %v", have.Allowance, allowance)
	}
	if w.books.region("eu").lines[usage.ShardOf(key)].hasForeignTable {
		w.t.Error("every answer still replaces the table")
	}
}

func TestARestoreBooksWhatTheRegionsHoldOnce(t *testing.T) {
	for name, play := range map[string]func(w outageWorld){
		"nothing was booked after the backup": func(w outageWorld) {
			backup := w.backup()
			w.serveWithoutLeader()
			w.restore(backup)
			w.reconnect(3100)
		},
		"batches after the backup are lost": func(w outageWorld) {
			backup := w.backup()
			w.serve(7)
			w.serveWithoutLeader()
			w.restore(backup)
			w.reconnect(3100)
		},
		"the backup has the sealed batch": func(w outageWorld) {
			w.booked = func(region string, bk Booking) { w.eu.cut = w.eu.cut || len(bk.Entries) > 0 }
			w.serve(7)
			w.booked = nil
			backup := w.backup()
			w.serveWithoutLeader()
			w.restore(backup)
			w.reconnect(3107)
		},
		"the store is older than the backup": func(w outageWorld) {
			w.eu.take(w.check(7, user("ann")))
			old := w.eu.lines.Clone()
			w.serve(20)
			w.serve(30)
			w.eu.lines = old
			w.restore(w.backup())
			w.eu.reporter.Nudge(usage.All)
			w.reconnect(157)
		},
		"the same backup is restored twice": func(w outageWorld) {
			backup := w.backup()
			w.serve(7)
			w.restore(backup)
			w.serve(20)
			w.serveWithoutLeader()
			w.restore(backup)
			w.reconnect(3100)
		},
		"the region is added after the restore": func(w outageWorld) {
			backup := w.backup()
			w.serveWithoutLeader()
			w.weigh("eu", -1)
			w.restore(backup)
			w.reload()
			w.weigh("eu", 1)
			w.reconnect(3100)
		},
		"a recovered node lacks the last entries": func(w outageWorld) {
			survivor := w.books.Snapshot()
			w.serve(7)
			w.mustAmend(Change{Key: "shop|user=ann", Limit: new(tokens(900_000))})
			w.pass(quota.Second)
			w.serveWithoutLeader()
			w.books, _ = Restore(survivor, w.cfg)
			w.elect()
			if len(w.planner.Losses(w.books.now, w.books, "eu",
				&usage.Request{Batches: w.eu.lines.Seal(usage.All, 0, 1)})) != 1 {
				w.t.Error("the export would not warn of the lost batch")
			}
			w.reconnect(3100)
		},
	} {
		t.Run(name, func(t *testing.T) { play(newOutageWorld(t, quota.NewestVersion)) })
	}
}

// The ledger removes a drained region without force once it holds nothing.
func TestARegionHoldsTheAllowancesOfALostClusterUntilItHasReported(t *testing.T) {
	w := newOutageWorld(t, quota.NewestVersion)
	backup := w.backup()
	w.serveWithoutLeader()
	w.restore(backup)
	w.weigh("eu", 0)
	w.pass(10 * quota.Second)
	if !w.books.Holds("eu") {
		t.Error("eu could be removed with 3000 that are not booked")
	}
	w.eu.cut = false
	w.wantBilled(3100)
	w.pass(20 * quota.Second)
	if w.books.Holds("eu") {
		t.Error("eu could never be removed")
	}
}

func TestALineWithoutANumberIsNotBilledTwice(t *testing.T) {
	w := newOutageWorld(t, quota.ServingVersion)
	w.eu.take(w.check(7, user("ann")))
	old := w.eu.lines.Clone()
	w.pass(2 * quota.Second)
	w.upgradeTo(quota.NewestVersion)
	w.serve(20)
	w.eu.lines = old
	w.restore(w.backup())
	w.eu.reporter.Nudge(usage.All)
	w.reconnect(127)
}

func TestUsageOfAnOutageOverAPeriodsEndIsLate(t *testing.T) {
	w := newOutageWorld(t, quota.NewestVersion)
	backup := w.backup()
	w.serveWithoutLeader()
	w.now += 31 * day
	w.restore(backup)
	w.eu.cut = false
	w.pass(6 * quota.Second)
	u := w.books.Usage("shop|user=ann")
	if u.Period().Charged != tokens(3000) || u.Used != 0 || len(w.books.AbsentAt(u.Window.Start)) == 0 {
		t.Errorf("have %+v, and the absences %v", u, w.books.Absences())
	}
}
