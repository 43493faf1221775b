package sim_test

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/scenario"
)

// A round trip takes 40 ms, so a token that is recalled and granted again in each would make 24 changes a second.
func TestATokenOfAnIdleKeyDoesNotMoveBackAndForth(t *testing.T) {
	s, err := scenario.Load("testdata/churn/small-override.yaml")
	if err != nil {
		t.Fatal(err)
	}
	changes := map[quota.Micros]int{}
	peak := 0
	_, err = sim.Trace(s.Plan, s.Seed, func(at quota.Micros, line string) {
		if strings.HasPrefix(line, "log: assign") && strings.Contains(line, "guest=") {
			changes[at/quota.Second]++
			peak = max(peak, changes[at/quota.Second])
		}
	})
	if err != nil || peak == 0 || peak > 12 {
		t.Errorf("have at most %d lease changes a second, want 1 to 12: %v", peak, err)
	}
}
