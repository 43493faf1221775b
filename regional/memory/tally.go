package memory

import (
	"context"
	"maps"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// tally is the tally of a rule, and the time of its last look.
type tally struct {
	enforce.Tally
	last quota.Micros
}

func (t tally) age(now quota.Micros) time.Duration { return max(0, now-t.last).Duration() }

// AddTally implements enforce.Store.
func (s *Store) AddTally(ctx context.Context, rule string, more enforce.Tally) (sum enforce.Tally, age time.Duration, err error) {
	err = s.do(ctx, func(_ *bucket.Store, now quota.Micros) error {
		t := s.tallies[rule]
		if t.age(now) >= enforce.TallyLife {
			t = tally{}
		}
		if more.Looks > 0 {
			t.last = now
		}
		if t.Tally = t.Add(more); t.Looks > 0 {
			s.tallies[rule], sum, age = t, t.Tally, t.age(now)
		}
		return nil
	})
	return sum, age, err
}

// sweepTallies drops the tallies that have ended. The caller holds the mutex.
func (s *Store) sweepTallies(now quota.Micros) {
	maps.DeleteFunc(s.tallies, func(_ string, t tally) bool { return t.age(now) >= enforce.TallyLife })
}
