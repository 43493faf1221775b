package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

func TestAReadOfARefusedStoreShowsNoPayment(t *testing.T) {
	for name, tc := range map[string]struct {
		isRefused bool
		budgets   []usage.Check
		want      bool
	}{
		"it only reads a refused store":    {isRefused: true, budgets: []usage.Check{{}}},
		"it charges a budget there":        {isRefused: true, budgets: []usage.Check{{Cost: 1}}, want: true},
		"it has only the rate limits left": {isRefused: true, want: true},
		"the store is not refused":         {budgets: []usage.Check{{}}, want: true},
	} {
		w := newShop(t, monthlyHundred+"}", "eu")
		a := w.region("eu").agents[0]
		a.rounds.reporter.Config.IsRefused = func() bool { return tc.isRefused }
		charge := new(remoteCharge)
		charge.use.Key = quota.Key("shop|address=a")
		probe := take{
			Take:  enforce.Take{Asks: []bucket.Ask{{Key: charge.use.Key}}, Budgets: tc.budgets},
			agent: a, rounds: a.rounds, rules: a.enforcer.InForce(),
			caller: &caller{remote: remoteCharges{made: []*remoteCharge{charge}}},
		}
		probe.noteProbe()
		if charge.probed != tc.want {
			t.Errorf("%s: have %v, want %v", name, charge.probed, tc.want)
		}
	}
}
