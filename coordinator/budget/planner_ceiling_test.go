package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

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
				if o, _ := eu.await(w.ask(tc.cost, user("ann")), 900*millisecond); !o.Fits {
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
	key := w.ask(0, user("ann")).Key
	w.booked = func(region string, bk Booking) {
		left := w.books.Usage(key).Left()
		allowance, _ := w.books.Allowance(region, key)
		if bk.Shard == ShardOf(key) && allowance > max(left/2, tokens(perSecond+cost)) {
			t.Errorf("with %v left, %s is granted %v", left, region, allowance)
		}
	}
	for i := range total / cost {
		if o, _ := w.site("eu").await(w.ask(cost, user("ann")), 900*millisecond); !o.Fits {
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
		if !eu.take(w.ask(1, user("bob"))).Fits {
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
	if o, _ := us.await(w.ask(295, user("ann")), quota.Second); o.Fits || !o.Withheld {
		t.Errorf("295 of 300, of which eu holds 10: %+v", o)
	}
	w.site("ap").take(w.ask(1, user("bob")))
	w.pass(2 * quota.Second)
	if o, _ := us.await(w.ask(300, user("bob")), quota.Second); o.Fits || o.Withheld {
		t.Errorf("300 of 299: %+v", o)
	}
}
