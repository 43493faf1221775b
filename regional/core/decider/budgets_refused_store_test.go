package decider

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// loseStore gives the region the other primary, which has none of the usage in this one.
func (w *budgetWorld) loseStore() {
	w.lines = allowance.Lines{}
	w.reporter.Nudge(usage.All)
}

func TestUsageStaysOutOfARefusedStore(t *testing.T) {
	for descriptor, want := range map[string]int64{"local=a": 30, "counted=a": 30, "user=a": 0} {
		w := newBudgetWorld(t)
		isRefused := true
		w.reporter.Config.IsRefused = func() bool { return isRefused }
		for range 3 {
			if dec := w.decide(10, d(descriptor)); dec.Over {
				t.Fatalf("%s: have %+v", descriptor, dec)
			}
			now := quota.MicrosOf(w.now)
			round, _ := w.reporter.Begin(t.Context(), now)
			if err := w.reporter.End(t.Context(), now, &round, nil); err != nil {
				t.Fatal(err)
			}
		}
		w.loseStore()
		isRefused = false
		w.wantUsed(quota.Key("api|"+descriptor), want)
	}
}

func TestARequestToARefusedStorePaysAllLimitsOrNone(t *testing.T) {
	w := newBudgetWorld(t)
	isRefused := true
	w.reporter.Config.IsRefused = func() bool { return isRefused }
	admitted := 0
	for range 8 {
		if !w.decide(1, d("ip=a"), d("local=a"), d("counted=a")).Over {
			admitted++
		}
	}
	if admitted != 5 {
		t.Errorf("%d are admitted under a rate limit of 5", admitted)
	}
	w.loseStore()
	isRefused = false
	w.wantUsed("api|local=a", 5)
	w.wantUsed("api|counted=a", 5)
}
