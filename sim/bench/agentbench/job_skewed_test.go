package agentbench

import (
	"context"
	"testing"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

type deniesAll struct{ load.Client }

func (deniesAll) Ask(context.Context, int, load.Request) (load.Answer, error) {
	return load.Denied, nil
}

func TestADenialWithinTheFirstBurstIsNotJustified(t *testing.T) {
	judge := newDenialJudge(deniesAll{})
	for range visitorBurst + 3 {
		if _, err := judge.Ask(t.Context(), 0, rateAlone.request(Quorate, 7)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := judge.Ask(t.Context(), 0, rateAlone.request(Quorate, 8)); err != nil {
		t.Fatal(err)
	}
	if judge.justified != 3 {
		t.Errorf("%d denials are justified, want 3", judge.justified)
	}
}
