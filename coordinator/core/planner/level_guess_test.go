package planner

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// guess is a desk at which a test makes all assignments. The region eu has a standing share of 450 a month.
type guess struct{ *desk }

func (g guess) report(level, burst uint64, epoch quota.Epoch) {
	g.sync("eu", uses(quota.Usage{
		Key: shop, Window: 200 * time.Millisecond, Admitted: quota.Token, Largest: quota.Token,
		Level: quota.Whole(level), Burst: quota.Whole(burst), Epoch: epoch,
	}))
}

func (g guess) region() (*allocation, *demand) {
	e := g.term.schedule.entries[shop]
	return new(workspace).newDivision(g.at(), g.l, g.term, e).allocations[0], e.demand("eu")
}

func (g guess) must(op ledger.Op) {
	if err := g.commit(op)[0]; err != nil {
		g.t.Fatalf("%+v: %v", op, err)
	}
	g.term.observe(g.at(), g.l)
}

// send sends a lease. One that is as large as the share is a release.
func (g guess) send(burst, credit uint64) *allocation {
	s, _ := g.region()
	lease := quota.Capacity{Rate: s.share.Rate, Burst: quota.Whole(burst)}
	g.must(ledger.Assign{Region: "eu", Session: s.region.session, Key: shop, Prev: s.holding.Epoch, Lease: lease, Credit: quota.Whole(credit), Release: lease == s.share})
	s, _ = g.region()
	return s
}

// assign sends a lease, and the region confirms it without giving anything back.
func (g guess) assign(burst, credit uint64) {
	s := g.send(burst, credit)
	_, d := g.region()
	d.confirm(g.at(), &s.position, quota.Applied{})
	g.must(ledger.Confirm{Region: "eu", Session: s.region.session, Key: shop, Epoch: s.holding.Epoch})
	delete(g.term.regions["eu"].flights, shop)
}

func (g guess) pause() { g.now += 3 * quota.Second }

func (g guess) newSession() {
	g.must(ledger.EndSession{Region: "eu", Session: g.session("eu")})
	g.sync("eu")
	g.term.observe(g.at(), g.l)
}

// The region has reported 100 tokens, and got 20 more with a lease of 470, which has the epoch 1. Then something happens, and its
// requests pause. If the planner cannot know how many tokens it has, it must guess that the bucket is full.
func TestHowManyTokensARegionHas(t *testing.T) {
	for _, tt := range []struct {
		reason string
		then   func(g guess)
		want   int64
	}{
		{"nothing", func(guess) {}, 120},
		{"a report by the lease", func(g guess) { g.report(7, 470, 1) }, 7},
		{"a late report from before the lease", func(g guess) { g.pause(); g.report(90, 450, 0) }, 110},
		{"the same after one by the lease", func(g guess) { g.report(110, 470, 1); g.pause(); g.report(90, 450, 0) }, 470},
		{"a report that the next lease has overtaken", func(g guess) { g.assign(500, 30); g.report(7, 470, 1) }, 500},
		{"a report after the lease has ended", func(g guess) { g.assign(450, 0); g.report(7, 450, 0) }, 7},
		{"a report of an agent without its store", func(g guess) { g.assign(450, 0); g.report(0, 0, 0) }, 450},
		{"a recall that brings nothing, and more burst", func(g guess) { g.assign(10, 0); g.assign(300, 0) }, 10},
		{"a session that ends", func(g guess) { g.newSession() }, 120},
		{"the same with tokens in flight", func(g guess) { g.send(500, 30); g.newSession() }, 450},
		{"a report from before the session", func(g guess) { g.newSession(); g.report(7, 450, 0) }, 450},
		{"the same epoch in the next session", func(g guess) { g.report(7, 470, 1); g.newSession(); g.assign(480, 30) }, 37},
		{"a new leader", func(g guess) { g.elect() }, 470},
		{"it hears a report from before the lease", func(g guess) { g.elect(); g.report(90, 450, 0) }, 470},
		{"it recalls in vain, and gives more burst", func(g guess) { g.elect(); g.assign(10, 0); g.assign(300, 0) }, 10},
	} {
		t.Run(tt.reason, func(t *testing.T) {
			g := guess{newDesk(t, document(1000, "month", 1000, "0.9"), "eu", "us")}
			g.report(100, 450, 0)
			g.assign(470, 20)
			tt.then(g)
			g.pause()
			s, d := g.region()
			if have := countTokens(g.at(), &s.position, d, refillByLease).has; have != tt.want {
				t.Errorf("have %d, want %d", have, tt.want)
			}
		})
	}
}
