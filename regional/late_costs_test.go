package regional

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestDecideChargesALateCostAfterItsContextHasEnded(t *testing.T) {
	c := startCoordinator(t, `
domain: api
costs: after
descriptors:
  - key: user
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region}}
`)
	a := startAgent(t, redistest.Run(t).URL(), nil, c.addr)
	a.ready(t)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	eve := []enforce.Descriptor{{Entries: []Entry{{Key: "user", Value: "eve"}}}}
	for hits, want := range map[uint32]error{1: context.Canceled, 10: nil} {
		if _, err := a.Decide(ended, Request{Domain: "api", Hits: hits, Descriptors: eve}); !errors.Is(err, want) {
			t.Errorf("%d hits: have %v, want %v", hits, err, want)
		}
	}
	if !over(a.ask(t, 1, "user=eve")) {
		t.Error("the late cost is not charged")
	}
}

func TestASlidingWindowInRedisCountsAWholeLateCost(t *testing.T) {
	c := startCoordinator(t, `
domain: api
costs: after
descriptors:
  - key: user
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region, algorithm: sliding_window_log}}
`)
	a := startAgent(t, redistest.Run(t).URL(), nil, c.addr)
	a.ready(t)
	eve := []enforce.Descriptor{{Entries: []Entry{{Key: "user", Value: "eve"}}}}
	d, err := a.Decide(t.Context(), Request{Domain: "api", Hits: 25, Descriptors: eve})
	if err != nil || d.Degraded || d.Statuses[0].Uncharged != 0 {
		t.Errorf("have %+v, %v", d, err)
	}
}

func TestAnUndeclaredCostIsLoggedAndReported(t *testing.T) {
	c := startCoordinator(t, `
domain: api
descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region}}}]
`)
	a := startAgent(t, redistest.Run(t).URL(), nil, c.addr)
	a.ready(t)
	a.ask(t, 25, "user=eve")
	if a.passesProbe(t, "user") {
		t.Fatal("the probe has passed")
	}
	eventually(t, "the coordinator and the log have the rule", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		namesRule := func(r quota.SyncRequest) bool { return slices.Equal(r.UndeclaredCosts, []string{"api/user"}) }
		return slices.ContainsFunc(c.heard, namesRule) && strings.Contains(a.log.String(), "set `costs: after`")
	})
}

// Envoy sends its requests to two agents in turn, so one gets all probes and the other all costs.
func TestProbesAtOneAgentFollowADeniedCostAtAnother(t *testing.T) {
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: `
domain: api
descriptors:
- {key: rate, rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region}}}
- {key: budget, rate_limit: {unit: year, requests_per_unit: 10, quota: {algorithm: fixed_window}}}
`}}})
	url := redistest.Run(t).URL()
	probed := startAgent(t, url, nil, l.addr)
	charged := startAgent(t, url, func(cfg *Config) { cfg.Agent = "second" }, l.addr)
	probed.ready(t)
	charged.ready(t)
	for _, key := range []string{"rate", "budget"} {
		eventually(t, "the first probe passes", func() bool { return probed.passesProbe(t, key) })
		eventually(t, "a denied cost stops the probes", func() bool {
			charged.ask(t, 25, key+"=eve")
			return !probed.passesProbe(t, key)
		})
	}
	eventually(t, "another cost is admitted", func() bool { return !over(charged.ask(t, 1, "budget=eve")) })
	eventually(t, "the probe passes again", func() bool { return probed.passesProbe(t, "budget") })
}

func (r *running) passesProbe(t *testing.T, key string) bool {
	const probe = `{"domain": "api", "descriptors": [{"entries": [{"key": %q, "value": "eve"}], "hitsAddend": 0}]}`
	code, _ := r.send(t, "/json", fmt.Sprintf(probe, key), "")
	return code == http.StatusOK
}
