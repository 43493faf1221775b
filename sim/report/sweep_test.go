package report

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

func TestASweepsHeadlineCountsEveryRun(t *testing.T) {
	doubt := tolerance.EarlyErasure.Name
	s := Sweep{Sweep: sim.Sweep{
		Seeds: 10, WorstOvershoot: 12, Known: map[string][]uint64{"one finding": {3, 4}, "another": {4, 9}},
		Drawn: sim.Counts{"a company": 2}, KeySeconds: 1000, Tolerated: sim.Counts{doubt: 10},
		Sometimes: sim.Counts{tolerance.Customers: 8, tolerance.CustomersWith(doubt): 2},
	}}
	var b strings.Builder
	if err := s.Write(&b); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"promises      known findings in 3 of 10 runs\n",
		"12 tokens over the Bound",
		"25.0000 %  " + doubt + " (share of 8 customers)",
	} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("have\n%s\nwant %q", b.String(), want)
		}
	}
}
