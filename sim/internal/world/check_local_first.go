package world

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/ratecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// trouble records that the region's reports may go uncounted for d plus tolerance.TroubleLasts.
func (r *region) trouble(d quota.Micros) {
	r.excuses.troubledUntil = max(r.excuses.troubledUntil, r.w.loop.Now()+d+tolerance.TroubleLasts)
}

func (w *World) troubleAll(d quota.Micros) {
	for _, r := range w.regions {
		r.trouble(d)
	}
}

// noteDelay marks the region as troubled if a sync is overdue.
func (l *link) noteDelay() {
	if r := l.a.region; l.open != 0 && r.w.loop.Now()-l.sentAt > tolerance.SlowSync {
		r.trouble(0)
	}
}

// isCounted reports whether the leader must count the region's local_first usage promptly.
func (r *region) isCounted() bool {
	w := r.w
	if !w.tolerances.Permits(tolerance.Uncounted) {
		return true
	}
	for _, a := range r.agents {
		a.link.noteDelay()
	}
	if w.lost || r.loyal != nil || r.excuses.isCut || w.loop.Now() < r.excuses.troubledUntil {
		return false
	}
	reportsWithoutStore := r.down && w.truth.Region(r.name) != nil
	return (reportsWithoutStore || w.session(r) != nil) && !r.decidesBefore(w.truth.Current().Version)
}

// checkNoWait checks that a request does not wait for the coordinators if its region has the whole limit.
func (w *World) checkNoWait(r *region, d *enforce.Decision) {
	for _, s := range d.Statuses {
		if s.Rule == nil || s.Limit == nil || !s.Limit.Whole || len(s.Rule.Limits) > 1 {
			return
		}
	}
	if d.Waited && len(d.Statuses) > 0 {
		w.violate("Denials", "a request in %s has waited, although its rate is %v", r.name, d.Statuses[0].Limit.Enforcement)
	}
}

// checkNoDenial checks that, without faults, a region with the whole limit denies nothing if a central bucket would
// not.
func (w *World) checkNoDenial(k int) {
	t := w.audit.keys[k]
	key := w.keys[k]
	if !key.limit.Whole || !w.has(draw.Calm) || key.first.InFixedWindows() || t.ideal.Admitted() < t.offered {
		return
	}
	w.count("customers below a limit that each region has whole")
	if denied := t.denied - t.deniedByOthers; denied > 0 {
		w.violate("Denials", "%v tokens of %s were denied, which is %v", denied, key.key, key.first.Enforcement)
	}
}

// checkLongRun checks Liveness for local_first. Demand above the limit is admitted in waves, so only the total across
// regions is guaranteed, minus their overshoot at the start of the measurement.
func (w *World) checkLongRun(k int) {
	limit := w.keys[k].limit
	var wants, have float64
	for _, l := range w.plan.Final {
		if l.Key == k {
			wants += l.Demand(0)
		}
	}
	for _, r := range w.regions {
		have += float64(w.audit.keys[k].final[r.name]) / float64(quota.Token)
	}
	span := (w.plan.Duration - w.measureFrom()).Duration().Seconds()
	want := min(wants, limit.Rate.PerSecond()) * max(0, span)
	ahead := float64(ratecheck.Ahead(limit.Capacity, len(w.regions))) / float64(quota.Token)
	if have < tolerance.FairShare*want-4*math.Sqrt(want)-ahead {
		w.violate("Liveness", "the regions admitted %.0f of %s in the last %.0f s, and its limit has room for %.0f",
			have, w.keys[k].key, span, want)
	}
}

func (k *key) isLocalFirst() bool { return k.first.Enforcement == rules.EnforcementLocalFirst }
