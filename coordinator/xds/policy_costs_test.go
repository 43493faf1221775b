package xds

import (
	"testing"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

func TestTheURLSaysWhenCostsArrive(t *testing.T) {
	server := xdstest.New(t, nil)
	monthly := &configv3.RateLimitPolicy{Unit: configv3.RateLimitUnit_MONTH, RequestsPerUnit: 30}
	server.Set(DefaultNode, xdstest.Listener("web", &configv3.RateLimitDescriptor{Key: "plan", RateLimit: monthly}))
	for costs, isAfter := range map[string]bool{"before": false, "after": true} {
		s, err := ParseServer(Scheme + server.Address + "?costs=" + costs)
		if err != nil {
			t.Fatal(err)
		}
		r := watch(t, s)
		r.await("", "key: plan")
		set, _, err := rules.DialectEnvoyproxy.Parse(r.inForce)
		if err != nil {
			t.Fatal(err)
		}
		if l := &set.Rules()[0].Limits[0]; l.CostsAfter() != isAfter || l.AsksFirst == isAfter {
			t.Errorf("costs=%s gives %#v", costs, l)
		}
	}
	if _, err := ParseServer(Scheme + server.Address + "?costs=later"); err == nil {
		t.Error("costs=later is accepted")
	}
}
