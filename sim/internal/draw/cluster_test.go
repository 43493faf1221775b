package draw

import (
	"cmp"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestMostWorldsBeginAtTheNewestVersionAndSomeAtEachOther(t *testing.T) {
	const seeds = 1000
	worlds := map[quota.ClusterVersion]int{}
	for seed := range uint64(seeds) {
		w := newWorld(seed, nil)
		w.drawVersion(w.source("version"))
		worlds[cmp.Or(w.ClusterVersion, quota.NewestVersion)]++
	}
	if len(worlds) != int(quota.NewestVersion) || worlds[quota.NewestVersion] < seeds*3/4 {
		t.Errorf("have so many worlds by their first cluster version: %v", worlds)
	}
	if have := worlds[quota.NewestVersion-1]; have < seeds/50 {
		t.Errorf("only %d worlds upgrade from the last release", have)
	}
}
