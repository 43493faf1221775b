package play

import (
	"context"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check/findings"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/live"
)

// progress is how often the progress is printed.
const progress = 10 * time.Second

// series records each second what was offered, admitted and leased in each region, for the charts
// of the report.
type series struct {
	tracks []*live.Track
	watch  *live.Watch // has leases only if there is one key

	mu    sync.Mutex
	cells map[string][]findings.Cell
	last  map[string]live.Counts
}

func newSeries(tracks []*live.Track, watch *live.Watch) *series {
	return &series{tracks: tracks, watch: watch, cells: map[string][]findings.Cell{}, last: map[string]live.Counts{}}
}

// note adds the last second of the regions.
func (s *series) note(regions []plan.Region) {
	sums := map[string]live.Counts{}
	for _, t := range s.tracks {
		t.AddTo(sums)
	}
	leases := s.watch.Sight().Leases
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range regions {
		now, before := sums[r.Name], s.last[r.Name]
		s.cells[r.Name] = append(s.cells[r.Name], findings.Cell{
			Offered: now.Offered - before.Offered, Admitted: now.Admitted - before.Admitted, Lease: leases[r.Name].Capacity.Rate,
		})
	}
	s.last = sums
}

// sums returns what was offered and admitted up to the last second.
func (s *series) sums() (offered, admitted quota.Tokens) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.last {
		offered += c.Offered
		admitted += c.Admitted
	}
	return offered, admitted
}

// sample records every second until ctx ends, and prints the progress.
func (r *run) sample(ctx context.Context) {
	printed := time.Duration(0)
	for second := time.Second; r.until(ctx, second); second += time.Second {
		r.series.note(r.plan.Regions)
		if second-printed < progress {
			continue
		}
		printed = second
		offered, admitted := r.series.sums()
		r.conductor.print("%d of %d admitted, about %v to go", admitted.Floor(), offered.Floor(),
			max(0, max(r.repeat, r.span.Duration())-r.conductor.now()).Round(time.Second))
	}
	r.series.note(r.plan.Regions) // the last part of a second
}
