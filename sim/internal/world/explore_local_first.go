package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// These are the final checks for local-first budgets. Unlike with strict ones, customers do not retry.

// hintLag returns the whole tokens that a region may admit beyond a key's remaining quota, in a quiescent cluster.
func (x *explorer) hintLag(k int, left int64) int64 {
	key := x.w.keys[k]
	if !key.first.IsLocalFirstBudget() || left == 0 {
		return 0
	}
	return x.w.budgets.check.HintLag(key.account).Floor()
}

// checkAllHaveHeard checks that the faults have left no region without the hint of a key.
func (x *explorer) checkAllHaveHeard() {
	w := x.w
	for _, k := range x.keys {
		key := w.keys[k]
		endsSoon := key.first.WindowAt(w.wall()).End-w.wall() < tolerance.HintClock(key.first.Rate.Per)
		if endsSoon && w.tolerances.Permits(tolerance.Drift) {
			w.tolerances.Apply(tolerance.Drift, key.account)
			x.askAll(k, 0, w.regions) // which renews the hints that have ended early
			x.pass(tolerance.HintDelay)
		}
		_, most := x.left(k)
		cost := most + x.hintLag(k, most) + 1
		if x.askAll(k, cost, w.regions) == 0 {
			x.pass(tolerance.HintDelay) // the request may have changed the plan, which lowers a limit
			continue
		}
		if !x.mayHaveRenewed(k, w.wall()) {
			w.violate("Heard", "some region admits %d of %s, which has %d left", cost, key.account, most)
		}
		return
	}
}

// mayHaveRenewed reports whether a period of a key may have ended between some time and now.
func (x *explorer) mayHaveRenewed(k int, since quota.Micros) bool {
	return x.w.keys[k].first.WindowAt(since-tolerance.BooksClock).End <= x.w.wall()+tolerance.BooksClock
}

// resetAny resets a random key, and waits for the reset to propagate.
func (x *explorer) resetAny() (k int) {
	k = x.anyKey()
	x.w.propose(ledger.Post{Posting: budget.Posting{Forgive: []quota.Key{x.w.keys[k].account}}}, func() {})
	x.pass(tolerance.HintDelay)
	return k
}

// checkHealthyExcess lets a customer spend their limit at an even pace, in all regions at once. Nothing is denied below
// the limit, and the excess is what the other regions spend in tolerance.HintDelay.
func (x *explorer) checkHealthyExcess() {
	const pause = quota.Second / 2
	w := x.w
	k := x.resetAny()
	began := w.wall()
	least, most := x.left(k)
	cost := 1 + least/50
	inAll := cost * int64(len(w.regions))
	bound := most + x.hintLag(k, most) + (inAll-cost)*int64(tolerance.HintDelay/pause)
	for spent := int64(0); spent <= bound; x.pass(pause) {
		got := x.askAll(k, cost, w.regions)
		spent += got
		if got < inAll && spent+cost <= least {
			w.violate("Denials", "%s is denied %d after %d of %d", w.keys[k].account, cost, spent, least)
		}
		if got == 0 {
			return
		}
	}
	if !x.mayHaveRenewed(k, began) {
		w.violate("Heard", "a healthy cluster admits more than %d of %s, which had %d left", bound, w.keys[k].account, most)
	}
}

// checkFailover lets a customer spend a part of their limit in one region. Then that region is partitioned, or all are.
// Any region must admit all the rest at once.
func (x *explorer) checkFailover() {
	w := x.w
	k := x.resetAny()
	left, _ := x.left(k)
	admit := func(r *region, cost int64) {
		if x.askAll(k, cost, []*region{r}) < cost {
			w.violate("Denials", "%s denies %d of %s, which has %d left", r.name, cost, w.keys[k].account, left)
		}
		left -= cost
	}
	home := x.anyRegion()
	admit(home, x.rand.Int64N(left+1))
	x.pass(w.between(0, tolerance.HintDelay))

	lost := draw.OneOf(x.rand, []*region{home}, w.regions)
	for _, r := range lost {
		w.happen(Event{Kind: plan.Cut, Region: r.name})
	}
	if x.rand.IntN(2) == 0 {
		w.elect()
	}
	x.pass(w.between(0, 2*quota.MicrosOf(w.plan.Timing.TTL)))
	admit(x.anyRegion(), left)
	x.askAll(k, 1, w.regions) // the budget checker knows which regions may admit this
	for _, r := range lost {
		w.happen(Event{Kind: plan.Mend, Region: r.name})
	}
	w.count("local-first budgets spent in a failover")
}
