package redisbucket

import (
	"testing"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestAShardedAddressGetsAllScriptsOnlyOnce(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL()+"?sharded=true", nil)
	state(t, s)
	before := executed(t, r)["script|load"]
	succeed(t, second(r.Do("SCRIPT", "FLUSH")))
	succeed(t, second(r.Do("CLIENT", "KILL", "TYPE", "normal")))

	st := connected(t, s)
	giveTables(t, s.Budgets(), 5)
	if res := take(t, s, both(st, ask("all", 1, tenADay), spend("ann", 3))); !res.Admitted {
		t.Errorf("without preloaded scripts: have %+v", res)
	}
	if after := executed(t, r)["script|load"]; before == 0 || after != before {
		t.Errorf("the first connection loads %d scripts, and later ones %d", before, after-before)
	}
}
