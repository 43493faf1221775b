package world

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// window returns the fixed window of the key at a wall-clock time, zero if the key has none.
func (k *key) window(wall quota.Micros) rules.Window {
	if k.first.InFixedWindows() {
		return windowAt(k.first, wall)
	}
	return rules.Window{}
}

// windowAt returns the window of a limit. The auditor computes windows that are shorter than a day by itself.
func windowAt(l *rules.Limit, wall quota.Micros) rules.Window {
	if l.Rate.Per >= 24*3600*quota.Second {
		return l.WindowAt(wall)
	}
	start := wall - wall%l.Rate.Per
	return rules.Window{Start: start, End: start + l.Rate.Per}
}

// in returns the name of the key in one of its windows.
func (k *key) in(win rules.Window) quota.Key {
	if win.IsZero() {
		return k.key
	}
	return k.rule.WindowKey(k.Domain, k.Entries, 0, win)
}

// current returns the name of the key now, by the true time.
func (w *World) current(k *key) quota.Key { return k.in(k.window(w.wall())) }

// in returns the meters of a window, which is a bucket that is never refilled.
func (t *tally) in(win rules.Window) *meters {
	if win.IsZero() {
		return &t.meters
	}
	m := t.windows[win]
	if m == nil {
		one := bucketMeters(t.limit)
		m = &one
		t.windows[win] = m
	}
	return m
}

// sum adds up all windows of the tally.
func (t *tally) sum(k *findings.KeyReport) {
	add := func(m *meters) {
		k.Admitted += m.admitted
		k.Ideal += m.ideal.Admitted()
	}
	add(&t.meters)
	byStart := func(a, b rules.Window) int { return cmp.Compare(a.Start, b.Start) }
	for _, win := range slices.SortedFunc(maps.Keys(t.windows), byStart) {
		add(t.windows[win])
		k.Windows = append(k.Windows, t.windows[win].admitted)
	}
}

// checkWindows checks that the windows that began after healing were used. That takes longer after an edit for which
// no census can be taken, because the tokens of a standing share that has shrunk may be spent.
func (w *World) checkWindows(k int) {
	t, limit := w.audit.keys[k], w.keys[k].limit
	from := w.unixZero + w.measureFrom()
	if w.plan.Faults.Steps > 0 {
		from += stepSkew // by every agent's clock
	}
	recovered := w.unixZero + w.measureFrom() + tolerance.WindowsRecover + limit.Rate.Per
	isEdited := w.plan.Faults.Edits > 0 || w.plan.Faults.Limits > 0 || w.hasChangedRegions()
	lacksCensus := w.tolerances.HasHappened(tolerance.LostRecords) || w.firstVersion() < quota.CommandsVersion
	for win, m := range t.windows {
		if win.Start < from {
			continue
		}
		if isEdited && lacksCensus && win.Start < recovered {
			w.tolerances.Apply(tolerance.EditedWindow, w.keys[k].key)
			continue
		}
		owned := limit.Burst / quota.PPM * quota.Tokens(limit.Standing)
		want := min(m.ideal.Admitted(), limit.Burst-owned)
		if have := m.admitted + t.retried[win]; float64(have+2*quota.Token) < tolerance.WindowUse*float64(want) {
			w.violate("Liveness", "%v of %s were admitted, and %v could have been", have, w.keys[k].in(win), want)
		}
		w.count("windows measured after healing")
	}
}

// hasChangedRegions reports whether the run has had other regions or weights than it has now.
func (w *World) hasChangedRegions() bool {
	differs := func(c *ledger.Config) bool { return !slices.Equal(c.Shares, w.truth.Current().Shares) }
	return slices.ContainsFunc(w.audit.configs, differs)
}
