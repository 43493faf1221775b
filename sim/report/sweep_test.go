package report

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/internal/world"
)

func TestASweepsHeadlineCountsEveryRun(t *testing.T) {
	doubt := tolerance.EarlyErasure.Name
	s := Sweep{Sweep: sim.Sweep{
		Seeds: 10, WorstOvershoot: 12, Known: map[string][]uint64{"one finding": {3, 4}, "another": {4, 9}},
		SeenOvershoot: map[string]sim.Overshoots{"some kind": {Runs: 9, Overshot: 2, WorstBursts: 0.6, WorstSeed: 4}},
		Drawn:         sim.Counts{"a company": 2}, KeySeconds: 1000, Tolerated: sim.Counts{doubt: 10},
		Sometimes: sim.Counts{tolerance.Customers: 8, tolerance.CustomersWith(doubt): 2},
	}}
	var b strings.Builder
	if err := s.Write(&b); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"promises      known findings in 3 of 10 runs\n",
		"12 tokens over the Bound",
		"  some kind: in 2 of 9 runs, at most 0.60 bursts (seed 4)\n",
		"25.0000 %  " + doubt + " (share of 8 customers)",
	} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("have\n%s\nwant %q", b.String(), want)
		}
	}
}

func TestTooManyWrongDenialsBreakASweepWithoutAFailedRun(t *testing.T) {
	for _, afterFaults := range []bool{false, true} {
		for denied, want := range map[int]bool{3: false, 15: false, 16: true} {
			offered, wrong := world.ServedCounts(afterFaults)
			s := Sweep{Sweep: sim.Sweep{Seeds: 3000, Sometimes: sim.Counts{offered: 260_000, wrong: denied}}}
			verdict := strings.Join(s.verdict(), ", ")
			if s.Broken() != want || strings.Contains(verdict, "BROKEN") != want {
				t.Errorf("%d %s: have broken %v and %q, want %v", denied, wrong, s.Broken(), verdict, want)
			}
		}
	}
}
