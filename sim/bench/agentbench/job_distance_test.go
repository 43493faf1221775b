package agentbench

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

func TestARequestHasWaitedFromHalfARoundTripOn(t *testing.T) {
	took := load.Latencies{time.Millisecond, 79 * time.Millisecond, 80 * time.Millisecond, time.Second}
	for far, want := range map[bool]int{true: 2, false: 0} {
		if have := (setup{far: far}).waited(took); have != want {
			t.Errorf("far is %v: have %d, want %d", far, have, want)
		}
	}
}

// The median of the rounds would be 0.
func TestWaitsAndDenialsOfASingleRoundAreReported(t *testing.T) {
	calm := JobRound{Far: true, Requests: 100}
	rough := JobRound{Far: true, Requests: 200, Waited: 50, Denied: 2}
	var table strings.Builder
	writeJobs(&table, []JobResult{
		{Job: "near", System: Quorate, Rounds: roundsOf(10)},
		{Job: "far", System: Quorate, Rounds: []JobRound{calm, rough, calm}},
	})
	have := table.String()
	if want := waitsHead + "far, quorate\t400\t12.5\t0.5\t\n"; !strings.HasSuffix(have, want) {
		t.Errorf("want %q at the end of\n%s", want, have)
	}
}
