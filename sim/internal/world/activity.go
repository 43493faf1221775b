package world

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

// activities maps a feature's name to the functions that start its activities.
var activities = map[string][]func(w *World){}

// activity registers begin for the runs that have feature f. It is called when the load starts, after the cluster has
// had time to boot. The dummy result allows registration at package level: var _ = activity(…).
func activity(f *draw.Feature, begin func(w *World)) bool {
	activities[f.Name] = append(activities[f.Name], begin)
	return true
}

func (w *World) beginActivities() {
	for _, name := range w.plan.Features {
		w.beginCompanyActivity(name)
		for _, begin := range activities[name] {
			w.loop.At(w.activitiesBegin(), func() { begin(w) })
		}
	}
}

func (w *World) activitiesBegin() quota.Micros { return max(w.plan.Start, 4*quota.Second) }

func (w *World) has(f *draw.Feature) bool { return slices.Contains(w.plan.Features, f.Name) }

// often calls do at random times until healing. mean is the mean interval in a one-minute run. A long run makes the
// same number of calls, further apart.
func (w *World) often(mean quota.Micros, do func()) {
	if w.has(draw.Long) {
		mean *= max(1, w.faultsEnd()/draw.FaultsFor)
	}
	w.every(mean, func() bool { return !w.healed }, do)
}

// atEnd registers a check for the end of the run. The check reports failures with violate.
func (w *World) atEnd(check func()) { w.lastChecks = append(w.lastChecks, check) }

// faultsEnd returns the time of healing, or the end of a run that never heals.
func (w *World) faultsEnd() quota.Micros { return cmp.Or(w.plan.Heal, w.plan.Duration) }

func (w *World) anyRegion() *region { return draw.OneOf(w.rand, w.regions...) }
