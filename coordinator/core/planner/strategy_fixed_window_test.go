package planner

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// inWindows writes a rule document with one rule for every user, in windows.
func inWindows(requests int, unit, share string) []quota.Source {
	return []quota.Source{{Name: "shop.yaml", Text: fmt.Sprintf(`domain: shop
descriptors:
  - key: user
    rate_limit:
      unit: %s
      requests_per_unit: %d
      quota:
        algorithm: fixed_window
        standing_share: %s
`, unit, requests, share)}}
}

const (
	today   = quota.Key("shop|user=alice##0+86400")
	minutes = quota.Key("shop|user=alice##0+60")
)

// whole asserts that no window admitted more than it has, and no operation but the
// first of an account was refused.
func (w *world) whole(t *testing.T) {
	t.Helper()
	for k, c := range w.central {
		if c.worst < 0 {
			t.Errorf("%s admitted %v more than it has", k, -c.worst)
		}
	}
	if len(w.refusals) > 0 {
		t.Errorf("%d operations were refused, the first: %s", len(w.refusals), w.refusals[0])
	}
}

// With all regions busy, in parts that differ, the limit is spent as fast as
// one central counter would.
func TestABusyWindowIsSpentInTime(t *testing.T) {
	w := newWorld(7, inWindows(3000, "minute", "0.1"), "ap", "eu", "us")
	w.run(8 * quota.Second)
	w.region("ap").demand[minutes] = steady(80)
	w.region("eu").demand[minutes] = steady(15)
	w.region("us").demand[minutes] = steady(5)
	w.run(25 * quota.Second)
	c := w.central[minutes]
	if have := c.efficiency(); have < 99 {
		t.Errorf("while it lasts %.1f %% of what one counter admits is admitted", have)
	}
	w.run(35 * quota.Second)
	w.whole(t)
	if c.admitted < 2999*quota.Token {
		t.Errorf("have %v admitted of 3000", c.admitted)
	}
	if w.entries > 200 || w.ops["Assign"] > 80 {
		t.Errorf("a minute took %d entries with %v", w.entries, w.ops)
	}
}

// A region that is lost takes what it has of the window with it: of a large one that is
// what it asks for in about a minute, not a part of the whole.
func TestARegionStocksAMinuteOfAWindow(t *testing.T) {
	w := newWorld(5, inWindows(1_000_000, "day", "0"), "ap", "eu", "us")
	for _, r := range w.regions {
		r.demand[today] = steady(100)
	}
	for range 12 {
		w.run(10 * quota.Second)
		a := w.l.Account(today)
		left := a.Level(w.l.Clock()) + w.central[today].admitted
		if out := 1_000_000*quota.Token - left; out > 3*100*70*quota.Token {
			t.Fatalf("%v of a million is with three regions that ask for 100/s each", out)
		}
	}
	w.whole(t)
	if have := w.central[today].efficiency(); have < 99 {
		t.Errorf("%.1f %% of what one counter admits is admitted", have)
	}
	if w.ops["Assign"] > 40 {
		t.Errorf("two minutes took %v", w.ops)
	}
}

// One request may need more than a fair part.
func TestLargeRequestsOfAWindowTakeTurns(t *testing.T) {
	w := newWorld(3, inWindows(100, "day", "0"), "ap", "eu", "us")
	for _, r := range w.regions {
		r.demand[today], r.cost[today] = steady(2), 30*quota.Token
	}
	w.run(30 * quota.Second)
	w.whole(t)
	if have := w.central[today].admitted; have != 90*quota.Token {
		t.Errorf("have %v admitted in requests of 30, want 90", have)
	}
}

// When a window is over nobody asks for its key: the leases are released within one
// and a half minutes, and the account is dropped when nobody can be in it.
func TestAWindowThatIsOverIsForgotten(t *testing.T) {
	w := newWorld(1, inWindows(1000, "minute", "0.1"), "ap", "eu", "us")
	for _, r := range w.regions {
		r.demand[minutes] = stepAt(20, 100, 0)
	}
	w.run(20 * quota.Second)
	if len(w.l.Account(minutes).Holdings()) == 0 {
		t.Fatal("nobody had a lease")
	}
	w.run(windowIdleAge + releaseSpread + 5*quota.Second)
	if have := w.l.Account(minutes).Holdings(); len(have) > 0 {
		t.Errorf("still held: %+v", have)
	}
	entries := w.ops["Assign"]
	w.run(580 * quota.Second)
	if w.l.Account(minutes) == nil {
		t.Error("the account was dropped while an agent that is behind may be in it")
	}
	w.run(180 * quota.Second)
	if w.l.Account(minutes) != nil || len(w.term.schedule.entries) > 0 {
		t.Errorf("the account is still there, with %v left", w.l.Account(minutes).Left(w.l.Clock()).Duration())
	}
	if w.ops["Assign"] != entries {
		t.Errorf("%d assignments for a window that is over", w.ops["Assign"]-entries)
	}
	w.whole(t)
}

// A lowered limit, and shares of a newer configuration, find room although a window's
// leases never come back by themselves.
func TestSpentLeasesOfAWindowMakeRoom(t *testing.T) {
	w := newWorld(1, inWindows(300, "day", "0.1"), "ap", "eu", "us")
	for _, r := range w.regions {
		r.demand[today] = steady(20)
	}
	w.run(30 * quota.Second)
	w.apply(ledger.SetRules{Sources: inWindows(300, "day", "0.9")})
	w.run(20 * quota.Second)
	for _, r := range w.l.Regions() {
		if r.Confirmed != w.l.Current().Version {
			t.Errorf("%s has not adopted the larger shares", r.Name)
		}
	}
	w.apply(ledger.SetRules{Sources: inWindows(100, "day", "0.9")})
	w.run(20 * quota.Second)
	if pool := w.l.Account(today).Pool(); pool.Burst < 0 {
		t.Errorf("the lowered limit is not in force: the pool has %v", pool)
	}
	w.whole(t)
}

// All busy keys of a new window want their first leases at once. A leader gives them in
// some rounds and is done.
func TestAWindowThatBeginsWithManyKeys(t *testing.T) {
	d := newDesk(t, inWindows(100, "minute", "0"), "ap", "eu", "us")
	for _, r := range []string{"ap", "eu", "us"} {
		d.sync(r)
	}
	d.wait(time.Second)
	keys := make([]quota.Usage, 10_000)
	for i := range keys {
		keys[i] = quota.Usage{
			Key: quota.Key(fmt.Sprintf("shop|user=%d##0+60", i)), Window: 5 * time.Millisecond,
			Denied: quota.Token, Largest: quota.Token,
		}
	}
	for _, r := range []string{"ap", "eu", "us"} {
		d.sync(r, uses(keys...))
	}
	assigned, rounds := 0, 0
	for rounds < 50 {
		ops, _, propose := d.term.Next(d.at(), d.l)
		if !propose {
			break
		}
		if len(ops) > maxOps+10 {
			t.Fatalf("a round of %d operations", len(ops))
		}
		d.term.Done(d.at(), d.l, ops, d.commit(ops...))
		assigned, rounds = assigned+count[ledger.Assign](ops), rounds+1
	}
	if assigned != 30_000 || rounds > 9 {
		t.Errorf("have %d assignments in %d rounds, want one for each region and key in 8 or 9", assigned, rounds)
	}
}

// What a region had of a window is forgotten with the region. Each later leader stumbled over it.
func TestARegionIsRemovedWithWhatItHasOfAWindow(t *testing.T) {
	d := newDesk(t, inWindows(100, "day", "0.1"), "ap", "eu", "us")
	d.lease("eu", today)
	for d.l.Region("eu").Session != nil {
		for _, r := range []string{"ap", "us"} {
			d.sync(r)
		}
		d.wait(time.Second)
	}
	if _, held := d.l.Account(today).Holding("eu"); !held {
		t.Fatal("eu has lost what it has of the window")
	}
	if errs := d.commit(ledger.RemoveRegion{Region: "eu", Force: true}); errs[0] != nil {
		t.Fatal(errs)
	}
	if held := d.l.Account(today).Holdings(); len(held) > 0 {
		t.Errorf("have %+v", held)
	}
	d.elect()
}
