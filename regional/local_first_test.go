package regional

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const visitorRules = `
domain: api
enforcement: local_first
descriptors:
  - key: ip
    rate_limit: {unit: hour, requests_per_unit: 10}
  - key: server
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region, algorithm: sliding_window_log}}
`

// admitAndReport has a request admitted, and waits until the leader has counted it or it is given up.
func (r *running) admitAndReport(t *testing.T, hits uint32, visitor string) {
	t.Helper()
	settled := func() int64 {
		counted, uncounted := r.enforcer.UseCounts()
		return counted + uncounted
	}
	before := settled()
	if over(r.ask(t, hits, visitor)) {
		t.Fatalf("%s is denied, although each region has the whole limit", visitor)
	}
	eventually(t, "the request is reported", func() bool { return settled() > before })
}

// One region has a single Redis, and the other a Redis Cluster.
func TestRegionsOnRealServersLearnOfEachOthersUse(t *testing.T) {
	t.Parallel()
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: visitorRules}}})
	eu := l.agent(t, "eu", redistest.Run(t).URL(), nil)
	us := l.agent(t, "us", redistest.RunCluster(t, 3, false).URL(), nil)

	visitors := 0
	for _, regions := range [][2]*running{{eu, us}, {us, eu}} {
		first, second := regions[0], regions[1]
		// On a busy machine a report can be too late to count. Then the next visitor tries.
		eventually(t, "the second region knows what the first has admitted", func() bool {
			visitors++
			visitor := fmt.Sprint("ip=", visitors)
			first.admitAndReport(t, 10, visitor)
			second.admitAndReport(t, 1, visitor)
			second.admitAndReport(t, 1, fmt.Sprint("ip=after-", visitors)) // then the answer before is stored
			return over(second.ask(t, 1, visitor))
		})
		if over(first.ask(t, 10, "server=a")) || !over(first.ask(t, 1, "server=a")) {
			t.Error("a region has not exactly its own limit")
		}
	}
}
