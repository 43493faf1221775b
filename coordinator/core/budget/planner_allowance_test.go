package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// allowances returns each region's present allowance of a key, and their sum, in whole tokens.
func (w *world) allowances(k quota.Key) (all []int, sum int) {
	for _, region := range w.cfg.Regions {
		n, _ := w.books.Allowance(region, k)
		all = append(all, int(n.Floor()))
		sum += int(n.Floor())
	}
	return all, sum
}

func (w *world) mustAmend(c Change) {
	w.t.Helper()
	if err := w.amend(c); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) wantNoRounds() {
	w.t.Helper()
	w.booked = func(region string, bk Booking) { w.t.Fatalf("%s is idle, but sends a batch: %+v", region, bk) }
	w.pass(2 * quota.Second)
	w.booked = nil
}

// The planner needs no upgrade for this, so version 11 is tested too.
func TestALowCustomLimitIsDividedAmongTheRegions(t *testing.T) {
	blocks := []string{
		"algorithm: fixed_window", "algorithm: sliding_window_log", "algorithm: token_bucket",
		"algorithm: fixed_window, enforcement: local_first",
	}
	limits := []int{0, 1, 3, 1000, 99_000, 500_000}
	keyOf := func(n int) quota.Key { return quota.Key(fmt.Sprint("shop|user=", n)) }
	for _, version := range []quota.ClusterVersion{quota.TeamsVersion, quota.NewestVersion} {
		for _, block := range blocks {
			t.Run(fmt.Sprint(version, " ", block), func(t *testing.T) {
				w := newWorldAt(t, version, 1, limit(1_000_000, "month", block), "ap", "eu", "us")
				w.pass(quota.Second)
				for _, n := range limits {
					w.mustAmend(Change{Key: keyOf(n), Limit: new(tokens(n))})
				}
				w.pass(3 * quota.Second)
				for _, n := range limits {
					all, sum := w.allowances(keyOf(n))
					if sum > n || n >= len(all) && min(all[0], all[1], all[2]) == 0 {
						t.Errorf("a limit of %d has the allowances %v", n, all)
					}
				}
				w.wantNoRounds()
			})
		}
	}
}

// distantWorld has a monthly budget in three regions that are 160 ms from the leader and back.
func distantWorld(t *testing.T, requests int) *world {
	t.Helper()
	w := newWorld(t, 1, limit(requests, "month", "algorithm: fixed_window"), "ap", "eu", "us")
	w.oneWay = 80 * millisecond
	w.pass(2 * quota.Second)
	return w
}

func TestARegionThatDiesAfterABurstLeavesHalfToTheOthers(t *testing.T) {
	for name, tc := range map[string]struct{ limit, requests, cost, perSecond int }{
		"a few large requests":   {100_000, 8, 3000, 4},
		"a small budget":         {100, 40, 1, 20},
		"steadily, near its end": {5000, 60, 50, 10},
	} {
		t.Run(name, func(t *testing.T) {
			w := distantWorld(t, tc.limit)
			eu := w.site("eu")
			for i := range tc.requests {
				if o, _ := eu.await(w.check(tc.cost, user("ann")), 900*millisecond); !o.Fits {
					t.Fatalf("request %d is denied", i+1)
				}
				w.pass(quota.Second / quota.Micros(tc.perSecond))
			}
			w.pass(quota.Second)
			eu.cut = true
			w.pass(4 * quota.Second)

			half := (tc.limit - tc.requests*tc.cost) / 2
			if got := w.site("us").spend(half, half, user("ann")); got != half {
				t.Errorf("another region serves %d, want %d", got, half)
			}
		})
	}
}

func TestNoAllowanceIsGrantedAboveItsCeiling(t *testing.T) {
	const total, cost, perSecond = 4000, 10, 500
	w := distantWorld(t, total)
	key := w.check(0, user("ann")).Key
	w.booked = func(region string, bk Booking) {
		left := w.books.Usage(key).Left()
		allowance, _ := w.books.Allowance(region, key)
		if bk.Shard == usage.ShardOf(key) && allowance > max(left/2, tokens(perSecond+cost)) {
			t.Errorf("with %v left, %s is granted %v", left, region, allowance)
		}
	}
	for i := range total / cost {
		if o, _ := w.site("eu").await(w.check(cost, user("ann")), 900*millisecond); !o.Fits {
			t.Fatalf("request %d is denied", i+1)
		}
		w.pass(quota.Second * cost / perSecond)
	}
}

func TestADrainedRegionKeepsOnlyTheAllowancesThatItUses(t *testing.T) {
	w := distantWorld(t, 1000)
	eu := w.site("eu")
	eu.spend(100, 50, user("ann"))
	w.pass(3 * quota.Second)
	w.weigh("eu", 0)
	w.pass(2 * quota.Second)
	if w.books.Holds("eu") {
		t.Error("the region keeps an allowance from before the drain")
	}

	eu.spend(1, 1, user("bob"))
	for i := range 3 {
		w.pass(3 * quota.Second)
		if !eu.take(w.check(1, user("bob"))).Fits {
			t.Errorf("request %d of a customer who stays has to wait", i+2)
		}
	}
	if have := w.books.Unspent("eu"); len(have) != 1 || have["shop/user"] != 1 {
		t.Errorf("have %v unspent, want one key of shop/user", have)
	}
	w.pass(recallAfter + 3*quota.Second)
	if w.books.Holds("eu") {
		t.Error("the region keeps an allowance after its requests have ended")
	}
}

func TestADenialSaysWhetherAnUnreachableRegionHoldsTheHeadroom(t *testing.T) {
	w := distantWorld(t, 300)
	us := w.site("us")
	w.site("eu").cut = true
	w.pass(4 * quota.Second)
	if o, _ := us.await(w.check(295, user("ann")), quota.Second); o.Fits || !o.Withheld {
		t.Errorf("295 of 300, of which eu holds 10: %+v", o)
	}
	w.site("ap").take(w.check(1, user("bob")))
	w.pass(2 * quota.Second)
	if o, _ := us.await(w.check(300, user("bob")), quota.Second); o.Fits || o.Withheld {
		t.Errorf("300 of 299: %+v", o)
	}
}
