package allowance

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestADenialIsJudgedByItsOwnPlanAndNotByThatOfAnOlderWant(t *testing.T) {
	const k quota.Key = "api|org=acme"
	pending := pendingDenials{wants: map[quota.Key]usage.Want{k: {Key: k, Chosen: 2000, Made: 2, Denied: 50}}}
	wants := map[quota.Key]usage.Want{k: {Key: k, Chosen: 10, Made: 1, Least: 2}}
	pending.addTo(wants, usage.Only(usage.ShardOf(k)))
	if want := (usage.Want{Key: k, Chosen: 2000, Made: 2, Least: 2, Denied: 50}); wants[k] != want {
		t.Errorf("have %+v, want %+v", wants[k], want)
	}
}
