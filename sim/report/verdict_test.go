package report

import (
	"testing"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/check/findings"
)

func TestARunWithAKnownFindingHasNotKeptEveryPromise(t *testing.T) {
	p := &page{result: sim.Report{Known: []findings.Violation{{Promise: "a rate has come back", What: "one too many"}}}}
	p.verdict()
	if have, want := p.String(), "\nKNOWN FINDING: a rate has come back, at 0s: one too many\n"; have != want {
		t.Errorf("have %q, want %q", have, want)
	}
}
