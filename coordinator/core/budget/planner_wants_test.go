package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestAHopelessWantIsReviewedOnlyAfterAChange(t *testing.T) {
	const key, fixed = "shop|user=ann", "algorithm: fixed_window"
	pass := func(d quota.Micros) func(*bareLeader) {
		return func(l *bareLeader) {
			now := l.books.now + d
			l.post(Command{Now: now, Windows: windowsAt(l.books, now, nil)})
		}
	}
	for _, tt := range []struct {
		reason, options string
		change          func(*bareLeader)
		reviewed        bool
	}{
		{"time passes within the period", fixed, pass(hour), false},
		{"another customer spends", fixed, func(l *bareLeader) { l.round("r1", []quota.Key{"shop|user=bob"}) }, false},
		{"the period ends", fixed, pass(day), true},
		{"a bucket refills", "", pass(quota.Second), true},
		{"the usage is reset", fixed, func(l *bareLeader) { l.post(Command{Forgive: []quota.Key{key}}) }, true},
		{"the limit is raised", fixed, func(l *bareLeader) { l.edit(limit(9000, "day", fixed)) }, true},
		{"a region falls silent", fixed, func(l *bareLeader) { l.planner.regions["r2"].lastSeen -= hour }, true},
		{"an allowance changes", fixed, func(l *bareLeader) {
			l.books.region("r1").lines[usage.ShardOf(key)].perKey.set(l.books.placeOf(key), 0)
		}, true},
		{"a smaller request waits", fixed, func(l *bareLeader) {
			l.planner.addPendingWant(key, pendingWant{region: "r0", minCost: quota.Token})
		}, true},
	} {
		l := newBareLeader(t, 3, limit(1000, "day", tt.options))
		l.round("r0", []quota.Key{key}, usage.Want{Key: key, Least: quota.Whole(5000), Total: quota.Whole(5000)})
		l.settle(l.cfg.Regions...)
		tt.change(l)
		l.planner.participants = nil // a review fills it
		l.planner.reviewWants(l.now, l.books, usage.ShardOf(key), nil)
		if have := l.planner.participants != nil; have != tt.reviewed || len(l.planner.pending[key]) == 0 {
			t.Errorf("%s: reviewed is %v, with the wants %+v", tt.reason, have, l.planner.pending[key])
		}
	}
}
