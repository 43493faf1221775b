package sim

import (
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// skip lets hours or weeks pass at once: a part of the period, a little less or more than all of it, or until just before a window ends.
func (x *explorer) skip() {
	l := x.w.keys[0].first
	d := quota.Micros(float64(l.Rate.Per) * oneOf(x.rand, x.rand.Float64()/10, x.rand.Float64(), 0.997, 1.01, 1.15))
	if l.InFixedWindows() && x.rand.IntN(3) == 0 {
		d = max(0, l.WindowAt(x.w.wall()).End-x.w.wall()-x.w.between(0, 5*quota.Second))
	}
	x.skipBy(d)
}

// skipBy moves all clocks that budgets read. To leases and to the network no time passes, so the quiet time costs nothing.
func (x *explorer) skipBy(d quota.Micros) {
	w := x.w
	w.unixZero, w.budgets.skipped = w.unixZero+d, w.budgets.skipped+d
	w.count("quiet times skipped")
	w.note("%v pass; it is %d", d.Duration(), w.wall())
}

func (x *explorer) forgive() {
	x.propose(ledger.Post{Posting: budget.Posting{Forgive: []quota.Key{x.w.keys[x.anyKey()].account}}}, func() { x.w.count("budgets reset") })
}

// loseLines wipes the lines of a store, or takes them back by some seconds. Nobody is told, as when a node of a Redis Cluster fails over.
func (x *explorer) loseLines() {
	w, r, all := x.w, x.anyRegion(), x.rand.IntN(3) == 0
	r.lines.replicate()
	w.loop.After(w.between(0, oneOf[quota.Micros](x.rand, 1, 30)*quota.Second/10), func() {
		if !w.healed {
			w.count(either(all, "lines wiped", "lines rolled back"))
			w.note("the lines of %s are %s", r.name, either(all, "wiped", "rolled back"))
			r.lines.lose(all)
		}
	})
}

// remove removes a region by force, or drains it first. It is added again later, with the store that it had.
func (x *explorer) remove() {
	w, name, force := x.w, oneOf(x.rand, x.w.regions[1:]...).name, x.rand.IntN(2) == 0
	if !force {
		x.propose(ledger.DrainRegion{Region: name}, func() {})
	}
	w.loop.After(w.between(0, 5*quota.Second), func() {
		if !w.healed {
			x.propose(ledger.RemoveRegion{Region: name, Force: force}, func() {})
		}
	})
	w.loop.After(w.between(10*quota.Second, 25*quota.Second), func() {
		if !w.healed {
			x.propose(ledger.AddRegion{Region: name, Weight: 1}, func() {})
		}
	})
}

// applied notes an operation that the ledger has taken, before the regions that it has forgotten.
func (x *explorer) applied(op ledger.Op) {
	switch op := op.(type) {
	case ledger.RemoveRegion:
		x.w.note("log: remove %s%s", op.Region, only(op.Force, " by force"))
		x.removed[op.Region] = x.removed[op.Region] || op.Force
	case ledger.AddRegion:
		delete(x.removed, op.Region)
	case ledger.Found:
		clear(x.removed)
	}
}

// forgotten says that the books have dropped the lines of a region. Without force, it must have nothing left to book, except for the
// late costs and refunds of a region that is away: they need no allowance, so nobody can know of them.
func (x *explorer) forgotten(name string, away bool) {
	w := x.w
	w.count(either(x.removed[name], "regions removed by force", "regions drained and removed"))
	w.note("log: %s is forgotten", name)
	seen := w.region(name).lines.seen
	if away {
		seen.ExcuseLate()
	}
	if x.removed[name] {
		w.region(name).excuses.unknownUpTo = w.truth.Current().Version
	}
	if n := seen.Unbooked(); n > 0 && !x.removed[name] {
		w.violate("Booked", "%s is removed without force, and %d of its charges are not booked", name, n)
	}
	seen.Fault()
}

// backUp takes a backup, and founds a new cluster from it later. No region reaches a coordinator until the sessions of the old one are over.
func (x *explorer) backUp() {
	w, c, books := x.w, x.w.truth.Current(), x.w.truth.Books()
	if books.Behind() != 0 { // a backup waits for that
		w.loop.After(quota.Second/10, x.backUp)
		return
	}
	post, restored := ledger.Post{Posting: budget.Posting{Now: books.Now(), Accounts: books.Accounts()}}, w.budgets.check.Backup()
	down, in := quota.MicrosOf(w.plan.Timing.TTL)+2*quota.Second, w.between(0, 8*quota.Second)
	if w.loop.Now()+in+down >= w.plan.Heal {
		return
	}
	w.loop.After(in, func() {
		for _, r := range w.regions {
			w.happen(Event{Kind: Cut, Region: r.name})
		}
	})
	w.loop.After(in+down, func() {
		w.count("restores")
		w.note("the cluster is restored from a backup of %d", post.Now)
		restored()
		x.found(c, post)
		for _, r := range w.regions {
			w.happen(Event{Kind: Mend, Region: r.name})
		}
	})
}

// found replaces the cluster, as coordinator's founding does.
func (x *explorer) found(c *ledger.Config, accounts ledger.Post) {
	w := x.w
	for _, l := range w.leaders {
		l.gone = true
	}
	w.log.Begin(w.log.Elect()) // nothing of the old cluster is committed any more
	after := ledger.Numbers{Config: w.truth.Current().Version, Session: quota.FirstSession(w.budgets.founded)}.Later(time.Time{})
	w.truth, w.budgets.founded = ledger.New(), after.Config
	w.audit.clock, w.audit.term, w.budgets.now = 0, 0, 0
	w.log.Append(ledger.Batch{Ops: []ledger.Op{
		ledger.Found{Cluster: "sim", Shares: c.Shares, After: after, Version: w.plan.version()},
		ledger.SetRules{Sources: c.Sources}, ledger.SetLimits{Set: c.Limits}, accounts,
	}})
	for _, r := range w.regions {
		r.loyal = nil
		r.excuses.unknownUpTo = after.Config
	}
	w.elect()
}
