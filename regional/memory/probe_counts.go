package memory

import (
	"context"
	"maps"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// probeCounts is the probe count of a rule, and the time of its last look.
type probeCounts struct {
	enforce.ProbeCounts
	last quota.Micros
}

func (t probeCounts) age(now quota.Micros) time.Duration { return max(0, now-t.last).Duration() }

// AddTally implements enforce.Store.
func (s *Store) AddTally(
	ctx context.Context, rule string, more enforce.ProbeCounts,
) (sum enforce.ProbeCounts, age time.Duration, err error) {
	err = s.do(ctx, func(_ *bucket.Store, now quota.Micros) error {
		t := s.tallies[rule]
		if t.age(now) >= enforce.ProbeCountsLife {
			t = probeCounts{}
		}
		if more.Looks > 0 {
			t.last = now
		}
		if t.ProbeCounts = t.Add(more); t.Looks > 0 {
			s.tallies[rule], sum, age = t, t.ProbeCounts, t.age(now)
		}
		return nil
	})
	return sum, age, err
}

// sweepProbeCounts drops the probe counts that have ended. The caller holds the mutex.
func (s *Store) sweepProbeCounts(now quota.Micros) {
	maps.DeleteFunc(s.tallies, func(_ string, t probeCounts) bool { return t.age(now) >= enforce.ProbeCountsLife })
}
