package main

import (
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/sim/live"
)

func TestMain(m *testing.M) {
	live.Main()
	os.Exit(m.Run())
}

func TestTheEventOfEachRepeatedExperimentHappens(t *testing.T) {
	for _, e := range experiments {
		if e.once {
			continue
		}
		figures, err := e.run(t.Context(), options{scale: 0.01, customers: 1000, nodes: 1})
		if err != nil || figures[0].Value <= 0 {
			t.Errorf("%s: have %+v, %v", e.name, figures, err)
		}
	}
}

// With full lists of classes, 200 unused budgets take more than ten times the bytes. A busy machine has fewer rounds.
func TestUnusedBudgetsCauseNoCrossRegionTraffic(t *testing.T) {
	bytes, err := bytesPerCheck(t.Context(), options{scale: 0.3}, 200)
	if err != nil || bytes > 600 {
		t.Errorf("a check takes %.0f bytes, want about 160; error: %v", bytes, err)
	}
}

func TestTheTableHasMediansAndTheirRatio(t *testing.T) {
	c := comparison{current: runs{{{"ms", 9}}, {{"ms", 1}}, {{"ms", 2}}}, baseline: runs{{{"ms", 7}}, {{"ms", 9}}}}
	var table strings.Builder
	c.write(&table, "edit")
	want := "edit, runs: 3 now baseline ratio ms 2.00 8.00 0.25"
	if have := strings.Join(strings.Fields(table.String()), " "); have != want {
		t.Errorf("have %q, want %q", have, want)
	}
}
