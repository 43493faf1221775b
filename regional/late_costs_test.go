package regional

import (
	"context"
	"errors"
	"testing"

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
