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
func (wl *budgetWorkload) hintLag(k int, left int64) int64 {
	key := wl.w.keys[k]
	if !key.first.IsLocalFirstBudget() || left == 0 {
		return 0
	}
	return wl.w.budgets.check.HintLag(key.account).Floor()
}

// checkAllHaveHeard checks that the faults have left no region without the hint of a key.
func (wl *budgetWorkload) checkAllHaveHeard() {
	w := wl.w
	for _, k := range wl.keys {
		key := w.keys[k]
		endsSoon := key.first.WindowAt(w.wall()).End-w.wall() < tolerance.HintClock(key.first.Rate.Per)
		if endsSoon && w.tolerances.Permits(tolerance.Drift) {
			w.tolerances.Apply(tolerance.Drift, key.account)
			wl.askAll(k, 0, w.regions) // which renews the hints that have ended early
			wl.pass(tolerance.HintDelay)
		}
		_, most := wl.left(k)
		cost := most + wl.hintLag(k, most) + 1
		if wl.askAll(k, cost, w.regions) == 0 {
			wl.pass(tolerance.HintDelay) // the request may have changed the plan, which lowers a limit
			continue
		}
		if !wl.mayHaveRenewed(k, w.wall()) {
			w.violate("Heard", "some region admits %d of %s, which has %d left", cost, key.account, most)
		}
		return
	}
}

// mayHaveRenewed reports whether a period of a key may have ended between some time and now.
func (wl *budgetWorkload) mayHaveRenewed(k int, since quota.Micros) bool {
	return wl.w.keys[k].first.WindowAt(since-tolerance.BooksClock).End <= wl.w.wall()+tolerance.BooksClock
}

// resetAny resets a random key, and waits for the reset to propagate.
func (wl *budgetWorkload) resetAny() (k int) {
	k = wl.anyKey()
	wl.w.propose(ledger.Post{Posting: budget.Posting{Forgive: []quota.Key{wl.w.keys[k].account}}}, func() {})
	wl.pass(tolerance.HintDelay)
	return k
}

// checkHealthyExcess lets a customer spend their limit at an even pace, in all regions at once. Nothing is denied below
// the limit, and the excess is what the other regions spend in tolerance.HintDelay.
func (wl *budgetWorkload) checkHealthyExcess() {
	const pause = quota.Second / 2
	w := wl.w
	k := wl.resetAny()
	began := w.wall()
	least, most := wl.left(k)
	cost := 1 + least/50
	inAll := cost * int64(len(w.regions))
	bound := most + wl.hintLag(k, most) + (inAll-cost)*int64(tolerance.HintDelay/pause)
	for spent := int64(0); spent <= bound; wl.pass(pause) {
		got := wl.askAll(k, cost, w.regions)
		spent += got
		if got < inAll && spent+cost <= least {
			w.violate("Denials", "%s is denied %d after %d of %d", w.keys[k].account, cost, spent, least)
		}
		if got == 0 {
			return
		}
	}
	if !wl.mayHaveRenewed(k, began) {
		w.violate("Heard", "a healthy cluster admits more than %d of %s, which had %d left", bound, w.keys[k].account, most)
	}
}

// checkFailover lets a customer spend a part of their limit in one region. Then that region is partitioned, or all are.
// Any region must admit all the rest at once.
func (wl *budgetWorkload) checkFailover() {
	w := wl.w
	k := wl.resetAny()
	left, _ := wl.left(k)
	admit := func(r *region, cost int64) {
		if wl.askAll(k, cost, []*region{r}) < cost {
			w.violate("Denials", "%s denies %d of %s, which has %d left", r.name, cost, w.keys[k].account, left)
		}
		left -= cost
	}
	home := wl.anyRegion()
	admit(home, wl.rand.Int64N(left+1))
	wl.pass(w.between(0, tolerance.HintDelay))

	lost := draw.OneOf(wl.rand, []*region{home}, w.regions)
	for _, r := range lost {
		w.happen(Event{Kind: plan.Cut, Region: r.name})
	}
	if wl.rand.IntN(2) == 0 {
		w.elect()
	}
	wl.pass(w.between(0, 2*quota.MicrosOf(w.plan.Timing.TTL)))
	admit(wl.anyRegion(), left)
	wl.askAll(k, 1, w.regions) // the budget checker knows which regions may admit this
	for _, r := range lost {
		w.happen(Event{Kind: plan.Mend, Region: r.name})
	}
	w.count("local-first budgets spent in a failover")
}
