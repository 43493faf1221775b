package world

import (
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// skip lets hours or weeks pass at once: a part of the period, a little less or more than all of it, or until just
// before a window ends.
func (wl *budgetWorkload) skip() {
	l := wl.w.keys[wl.keys[0]].first
	periods := draw.OneOf(wl.rand, wl.rand.Float64()/10, wl.rand.Float64(), 0.997, 1.01, 1.15)
	d := quota.Micros(float64(l.Rate.Per) * periods)
	if l.InFixedWindows() && wl.rand.IntN(3) == 0 {
		d = max(0, l.WindowAt(wl.w.wall()).End-wl.w.wall()-wl.w.between(0, 5*quota.Second))
	}
	wl.w.skip(d)
}

// skip advances all wall clocks and the clocks that budgets read. No time passes for leases or the network, so idle
// time is free to simulate.
func (w *World) skip(d quota.Micros) {
	w.unixZero += d
	w.budgets.skipped += d
	w.tolerances.Happen(tolerance.Suspension)
	if w.company != nil {
		w.company.Skipped()
	}
	w.count("quiet times skipped")
	w.note("%v pass; it is %s", d.Duration(), date(w.wall()))
}

func (wl *budgetWorkload) forgive() {
	forgive := budget.Posting{Forgive: []quota.Key{wl.w.keys[wl.anyKey()].account}}
	wl.w.propose(ledger.Post{Posting: forgive}, func() { wl.w.count("budgets reset") })
}

// loseLines silently wipes a store's lines or rolls them back a few seconds, as in a Redis Cluster failover.
func (wl *budgetWorkload) loseLines() {
	w := wl.w
	r := wl.anyRegion()
	all := wl.rand.IntN(3) == 0
	r.lines.replicate()
	w.loop.After(w.between(0, draw.OneOf[quota.Micros](wl.rand, 1, 30)*quota.Second/10), func() {
		if !w.healed {
			w.count(either(all, "lines wiped", "lines rolled back"))
			w.tolerances.Happen(tolerance.StoreLoss)
			w.note("the lines of %s are %s", r.name, either(all, "wiped", "rolled back"))
			r.lines.lose(all)
		}
	})
}
