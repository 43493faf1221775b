package redisbucket

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Other histories seldom return to a limit, which is when a record's peak counts.
func TestScriptsFollowEditsOfAWholeLimitLikeTheReference(t *testing.T) {
	historiesOf(t, withTestClock, func(w *twins) {
		const period = 33 * quota.Second
		limits := []quota.Capacity{per(100, period, 100), per(10, period, 10), per(7, quota.Second, 40), w.capacity("a")}
		for range 8 {
			w.tick(rapid.SampledFrom([]quota.Micros{0, 70_001, 3 * quota.Second, 20 * quota.Second}).Draw(w.t, "time"))
			u := usualHistory{twins: w, share: full(rapid.SampledFrom(limits).Draw(w.t, "limit"))}
			u.share.Whole = true
			a := bucket.Ask{Key: "a", Standing: u.share}
			if rapid.IntRange(0, 3).Draw(w.t, "may owe") == 3 {
				a.Settle = true
				a.Debt = u.share.Burst
			}
			ask := func(quota.Key) bucket.Ask { return a }
			w.takeSets(setDraws{keys: [][]quota.Key{{"a"}}, runs: []int{1}, ask: ask, ahead: u.ahead, cost: u.cost})
			w.compare()
		}
	})
}
