package adminapi

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestAnUpgradeNamesTheCoordinatorsThatAreOldOrAway(t *testing.T) {
	members := []rpc.Member{{ID: "n1/a", Node: "n1"}, {ID: "n2/b", Node: "n2"}, {ID: "n3/c", Node: "n3"}}
	o := memberObstacles(members, map[string]uint32{"n1/a": 15, "n2/b": 14}, quota.DefaultsVersion)
	if len(o) != 2 || o[0].GetName() != "n2" || !strings.Contains(o[0].GetReason(), "only version 14") ||
		o[1].GetName() != "n3" || !strings.Contains(o[1].GetReason(), "is not responding") {
		t.Errorf("have %v", o)
	}
}
