package demo

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/live"
)

func TestWrongDenialsAreBookedUnderTheirFault(t *testing.T) {
	c := newCauses()
	sums := map[string]uint64{}
	book := func(second time.Duration, m moment, region string, more uint64) {
		sums[region] += more
		m.at, m.wrong = second*time.Second, map[string]quota.Tokens{}
		for name, n := range sums {
			m.wrong[name] = quota.Whole(n)
		}
		c.book(m)
	}
	book(1, moment{}, virginia, 1)
	admitted := func(n uint64) map[string]live.Counts {
		return map[string]live.Counts{tokyo: {Admitted: quota.Whole(n)}}
	}
	c.wiped(2*time.Second, tokyo)
	book(3, moment{counts: admitted(5)}, tokyo, 1)
	book(8, moment{counts: admitted(5), cut: []string{frankfurt}}, tokyo, 1)
	book(9, moment{counts: admitted(6)}, tokyo, 0)
	book(10, moment{leaderless: true}, virginia, 3)
	book(12, moment{}, virginia, 4)
	book(20, moment{cut: []string{frankfurt}}, frankfurt, 2)
	book(21, moment{cut: []string{frankfurt}, leaderless: true}, frankfurt, 3)
	book(22, moment{cut: []string{frankfurt}}, virginia, 6)
	book(30, moment{}, frankfurt, 7)
	book(33, moment{crowd: true}, tokyo, 8)
	want := []CauseSummary{
		{tokyo, "while demand moved faster than the tokens, with the crowd in Tokyo", 8},
		{frankfurt, "just after Frankfurt was connected again", 7},
		{virginia, "while tokens were kept for Frankfurt, cut off", 6},
		{frankfurt, "while it was cut off, and had only its own part", 5},
		{virginia, "just after the election of a new leader", 4},
		{virginia, "while there was no leader to move tokens", 3},
		{tokyo, "after it lost its Redis, until its old lease had surely ended", 2},
		{virginia, "just after the start", 1},
	}
	if have := c.summary(); !slices.Equal(have, want) {
		t.Errorf("have %v\nwant %v", have, want)
	}
	if lines := (Summary{Causes: want}).whyWrong(); len(lines) != 7 || lines[6] != "     3 at other times" {
		t.Errorf("the smallest causes are not summed up: %q", lines)
	}
}

// Answers to the requests of the second before arrive in this one.
func TestNoMoreIsAdmittedThanAskedFor(t *testing.T) {
	r := rates(tokyo, live.Counts{Offered: quota.Whole(50)}, live.Counts{Offered: quota.Whole(100), Admitted: quota.Whole(90), Denied: quota.Whole(5)}, 1)
	if r.admitted != 90 || r.demand != 95 {
		t.Errorf("have %v of %v admitted, want 90 of 95", r.admitted, r.demand)
	}
}
