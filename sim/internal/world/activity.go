package world

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

// activities has what each feature does during a run, by its name.
var activities = map[string][]func(w *World){}

// activity says what happens in the worlds with a feature. begin is called when the load begins, and the cluster has
// had time to start. The result lets a file declare it: var _ = activity(…).
func activity(f *draw.Feature, begin func(w *World)) bool {
	activities[f.Name] = append(activities[f.Name], begin)
	return true
}

func (w *World) beginActivities() {
	for _, name := range w.plan.Features {
		for _, begin := range activities[name] {
			w.loop.At(w.activitiesBegin(), func() { begin(w) })
		}
	}
}

func (w *World) activitiesBegin() quota.Micros { return max(w.plan.Start, 4*quota.Second) }

func (w *World) has(f *draw.Feature) bool { return slices.Contains(w.plan.Features, f.Name) }

// often calls do at random times until the healing. mean is their distance in a world of a minute. A long world has as
// many calls, further apart.
func (w *World) often(mean quota.Micros, do func()) {
	if w.has(draw.Long) {
		mean *= max(1, w.faultsEnd()/draw.FaultsFor)
	}
	w.every(mean, func() bool { return !w.healed }, do)
}

// atEnd calls check when the run is over. It reports with violate.
func (w *World) atEnd(check func()) { w.lastChecks = append(w.lastChecks, check) }

// faultsEnd returns when the world heals, or ends without that.
func (w *World) faultsEnd() quota.Micros { return cmp.Or(w.plan.Heal, w.plan.Duration) }

func (w *World) anyRegion() *region { return draw.OneOf(w.rand, w.regions...) }
