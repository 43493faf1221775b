package planner

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// The share of an idle region sleeps when another one needs it. A steady load then costs no log
// entries, and when nobody asks any more the shares wake and the account is forgotten.
func TestSharesSleepWhileAnotherRegionNeedsThem(t *testing.T) {
	w := newWorld(1, large, "ap", "eu", "us")
	w.region("eu").demand[shop] = steady(3000)
	w.run(3 * quota.Second)
	a := w.l.Account(shop)
	if have := a.Reserved("eu").Rate.PerSecond(); have < 990 {
		t.Errorf("eu has %.0f a second, want all", have)
	}
	for _, r := range []string{"ap", "us"} {
		// The few tokens that are left admit its first requests.
		if c := a.Reserved(r); c.Rate.Tokens > 0 || c.Burst != 10*quota.Token {
			t.Errorf("%s has %v, want 10 tokens and no rate", r, c)
		}
	}
	clear(w.ops)
	w.run(5 * 60 * quota.Second)
	if len(w.ops) != 0 {
		t.Errorf("five steady minutes cost %v", w.ops)
	}
	w.elect()
	clear(w.ops)
	w.run(60 * quota.Second)
	if n := w.ops["Assign"]; n != 0 {
		t.Errorf("an election costs %d assignments", n)
	}

	w.region("eu").demand[shop] = steady(0)
	w.run(5 * quota.Second)
	if n := w.ops["Assign"]; n != 1 {
		t.Errorf("the recall at rest took %d assignments", n)
	}
	clear(w.ops)
	w.run(15 * quota.Second)
	if w.l.Len() != 0 {
		t.Errorf("nobody asks: have %+v", w.l.Account(shop).Holdings())
	}
	if n := w.ops["Assign"]; n > 3 {
		t.Errorf("waking the shares took %d assignments", n)
	}
}

// A region that asks again has its part within a few round trips.
func TestASleepingShareWakesWhenItIsNeeded(t *testing.T) {
	for _, net := range []network{lan, wan} {
		w := newWorld(1, large, "ap", "eu", "us")
		w.delay, w.commit = net.delay, net.commit
		w.region("eu").demand[shop] = steady(3000)
		w.run(20 * quota.Second)
		w.region("us").demand[shop] = steady(3000)
		start := w.now
		for w.l.Account(shop).Reserved("us").Rate.PerSecond() < 450 {
			if w.run(1000); w.now-start > 5*quota.Second {
				t.Fatalf("%s: us has %v", net.name, w.l.Account(shop).Reserved("us"))
			}
		}
		// Reports every 150 ms, and twice the way to a region and back.
		if took := w.now - start; took > 200_000+2*(2*net.delay+net.commit) {
			t.Errorf("%s: took %v", net.name, took.Duration())
		}
	}
}

func TestNoShareSleepsInVain(t *testing.T) {
	for _, tt := range []struct {
		reason string
		rules  []quota.Source
		load   float64 // of eu
		sleeps bool
	}{
		{"all of it is asked for", large, 3000, true},
		{"more than the share and the pool", large, 600, true},
		{"the share and the pool suffice", large, 330, false},
		{"the share suffices", large, 200, false},
		{"a window that one region uses up", inWindows(1000, "minute", "0.9"), 100, true},
	} {
		w := newWorld(1, tt.rules, "ap", "eu", "us")
		key := shop
		if tt.rules[0] != large[0] {
			key = minutes
		}
		w.region("eu").demand[key] = steady(tt.load)
		w.run(20 * quota.Second)
		slept := false
		w.l.Accounts(func(a *ledger.Account) bool {
			for _, h := range a.Holdings() {
				slept = slept || h.Asleep(a.Share(h.Region))
			}
			return true
		})
		if slept != tt.sleeps {
			t.Errorf("%s: slept %t, want %t", tt.reason, slept, tt.sleeps)
		}
	}
}

// The share of a region that is lost wakes. Whoever uses it gives it back at once, though it is
// busy, and the region may return.
func TestTheShareOfALostRegionIsRecalled(t *testing.T) {
	w := newWorld(1, large, "ap", "eu", "us")
	w.region("eu").demand[shop] = steady(3000)
	w.run(10 * quota.Second)
	us := w.region("us")
	us.cut = true
	for w.l.Region("us").Session != nil {
		w.run(1000)
	}
	if w.l.Overdrawn() != 1 {
		t.Fatalf("%d accounts are overdrawn", w.l.Overdrawn())
	}
	w.run(quota.Second / 2)
	if a := w.l.Account(shop); w.l.Overdrawn() != 0 || a.Reserved("eu").Rate.PerSecond() < 690 {
		t.Errorf("%d accounts are overdrawn, eu has %v of the 700 that are left", w.l.Overdrawn(), a.Reserved("eu"))
	}
	us.cut = false
	w.run(15 * quota.Second)
	if w.l.Region("us").Session == nil || w.l.Account(shop).Reserved("eu").Rate.PerSecond() < 990 {
		t.Errorf("us is back: eu has %v, want all", w.l.Account(shop).Reserved("eu"))
	}
	if c := w.central[shop]; c.worst < -quota.Token/1000 {
		t.Errorf("%v too many were admitted", -c.worst)
	}
}
