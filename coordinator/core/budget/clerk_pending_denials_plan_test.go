package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestADenialIsJudgedByItsOwnPlanAndNotByThatOfAnOlderWant(t *testing.T) {
	const k quota.Key = "api|org=acme"
	pending := pendingDenials{wants: map[quota.Key]Want{k: {Key: k, Chosen: 2000, Made: 2, Denied: 50}}}
	wants := map[quota.Key]Want{k: {Key: k, Chosen: 10, Made: 1, Least: 2}}
	pending.addTo(wants, Only(ShardOf(k)))
	if want := (Want{Key: k, Chosen: 2000, Made: 2, Least: 2, Denied: 50}); wants[k] != want {
		t.Errorf("have %+v, want %+v", wants[k], want)
	}
}
