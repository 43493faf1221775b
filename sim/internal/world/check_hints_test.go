package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/internal/vclock"
)

// A clock that is slow by 0.49 % loses 85 minutes in twelve days.
func TestASlowClockExcusesAHintOnlyForTheTimeThatItHasLost(t *testing.T) {
	const minute = 60 * quota.Second
	const age = 12 * 24 * 60 * minute
	for _, tt := range []struct {
		reason string
		ppm    int64
		left   quota.Micros
		want   string
	}{
		{"a right clock would have dropped it", -4900, 80 * minute, ""},
		{"a right clock would keep it too", -4900, 90 * minute, "Hints"},
		{"the clock is right", 0, 80 * minute, "Hints"},
		{"the clock is fast", 4900, 80 * minute, "Hints"},
	} {
		w := newShop(t, monthlyHundred+", enforcement: local_first}", "eu")
		eu := w.region("eu")
		w.request(eu, 0, 1, "")
		w.pass(10 * quota.Second)
		w.tolerances.Happen(tolerance.ClockError)
		shown := eu.time()
		eu.clock = vclock.NewClock(0, tt.ppm)
		eu.clock.Step(w.loop.Now(), shown-eu.time())

		k := w.keys[0].account
		stale := usage.Hint{Key: k, Used: quota.Whole(19), Lasts: age + tt.left, Next: age + tt.left}
		storeHint(eu.lines, eu.lines.time()-age, stale)
		w.checkHints()
		if have := broken(w); have != tt.want {
			t.Errorf("%s: have %q broken, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestTheWaitForHintsBeginsAfterTheLastStallOfTheLog(t *testing.T) {
	for _, tt := range []struct {
		reason string
		isLost bool
		want   string
	}{
		{"the hint waits for the log", false, ""},
		{"no hint is on its way", true, "Hints"},
	} {
		w := newShop(t, monthlyHundred+", enforcement: local_first}", "eu")
		eu := w.region("eu")
		w.request(eu, 0, 1, "")
		w.pass(10 * quota.Second)

		k := w.keys[0].account
		if tt.isLost {
			storeHint(eu.lines, eu.lines.time(), usage.Hint{Key: k, Used: quota.Whole(19), Lasts: 3600 * quota.Second})
		} else {
			w.serving.amend(budget.Change{Key: k, Limit: new(quota.Whole(50))})
			w.pass(w.faults.Log.Commit)
		}
		const stall = tolerance.RolloutTakes + quota.Second
		w.log.Stall(stall)
		w.healed = true
		w.checkHints()
		if have := broken(w); have != tt.want {
			t.Errorf("%s: have %q broken, want %q", tt.reason, have, tt.want)
		}
	}
}

// storeHint puts a hint into a store as of some time. The line stays in step with the books, so no resync follows.
func storeHint(l *lines, at quota.Micros, h usage.Hint) {
	shard := usage.ShardOf(h.Key)
	only := usage.Only(shard)
	next := l.store.Clone().Seal(only, only, 1)[0]
	l.store.Seal(only, only, next.Prev)
	answer := usage.Answer{Shard: shard, To: next.Prev, Last: next.Prev, Hints: []usage.Hint{h}, Mark: next.Mark}
	l.store.Apply(at, []usage.Answer{answer})
}
