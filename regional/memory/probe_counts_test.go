package memory

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

func TestTallies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New()
		for _, c := range []struct {
			reason     string
			after      time.Duration
			more, want enforce.ProbeCounts
			age        time.Duration
		}{
			{"charges before the first look", 0, enforce.ProbeCounts{Charges: 9}, enforce.ProbeCounts{}, 0},
			{"the first look", 0, enforce.ProbeCounts{Looks: 1}, enforce.ProbeCounts{Looks: 1}, 0},
			{"charges", time.Minute, enforce.ProbeCounts{Charges: 2}, enforce.ProbeCounts{Looks: 1, Charges: 2}, time.Minute},
			{"many are halved", time.Minute, enforce.ProbeCounts{Looks: 99, Charges: 998},
				enforce.ProbeCounts{Looks: 50, Charges: 500}, 0},
			{"the last look is too old", enforce.ProbeCountsLife, enforce.ProbeCounts{Charges: 1}, enforce.ProbeCounts{}, 0},
		} {
			time.Sleep(c.after)
			if have, age, err := s.AddTally(t.Context(), "api/team", c.more); have != c.want || age != c.age || err != nil {
				t.Errorf("%s: have %+v of age %v and %v, want %+v of age %v", c.reason, have, age, err, c.want, c.age)
			}
		}
		if len(s.tallies) != 0 {
			t.Errorf("the store keeps %v", s.tallies)
		}
	})
}
