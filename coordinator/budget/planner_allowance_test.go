package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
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
