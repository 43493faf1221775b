package regional

import (
	"encoding/json"
	"testing"

	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestExplainKnowsWhatAllRegionsHaveUsed(t *testing.T) {
	t.Parallel()
	l := startLeader(t)
	eu, us := l.agent(t, "eu", redistest.Run(t).URL(), nil), l.agent(t, "us", "", memory.New())
	spend(t, 7, us)
	spend(t, 2, eu)
	explain := func(query string) (x Explanation) {
		_, _, body := eu.get(t, eu.admin+"/v1/explain?domain=api&"+query)
		if err := json.Unmarshal([]byte(body), &x); err != nil || len(x.Limits) != 1 || x.Limits[0].Budget == nil {
			t.Fatalf("have %s, %v", body, err)
		}
		return x
	}
	eventually(t, "eu knows of all 9", func() bool { return explain("user=ann").Limits[0].Budget.Used == "9" })
	x := explain("user=ann")
	if one := x.Limits[0]; x.Over || one.Key != string(ann) || one.Budget.Left != "291" ||
		one.Budget.WindowEndUS <= int64(machineTime()) || !one.Now.AdmitsOne {
		t.Errorf("have %+v with %+v", one, one.Budget)
	}
	if _, header, _ := eu.get(t, eu.http+"/v1/check?domain=api&user=ann"); header.Get("X-RateLimit-Remaining") != "290" {
		t.Errorf("the next request leaves %s, want 290", header.Get("X-RateLimit-Remaining"))
	}
	if one := explain("user=ann&override=50/day").Limits[0]; one.Budget.Used != "0" || one.Budget.Left != "50" {
		t.Errorf("a limit that the request brings: have %+v", one.Budget)
	}
}
