package xds

import (
	"testing"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

func TestTheURLCanTurnQuotaGroupsOff(t *testing.T) {
	server := xdstest.New(t, nil)
	hourly := &configv3.RateLimitPolicy{Unit: configv3.RateLimitUnit_HOUR, RequestsPerUnit: 30}
	server.Set(DefaultNode, xdstest.Listener("web", &configv3.RateLimitDescriptor{Key: "plan", RateLimit: hourly}))
	for query, want := range map[string]bool{"": true, "?quota_groups=true": true, "?quota_groups=false": false} {
		s, err := ParseServer(Scheme + server.Address + query)
		if err != nil {
			t.Fatal(err)
		}
		r := watch(t, s)
		r.await("", "key: plan")
		set, _, err := rules.DialectEnvoyproxy.Parse(r.inForce)
		if err != nil {
			t.Fatal(err)
		}
		if have := set.Rules()[0].JoinsQuotaGroups(); have != want {
			t.Errorf("%q: have groups %v", query, have)
		}
	}
	if _, err := ParseServer(Scheme + server.Address + "?quota_groups=off"); err == nil {
		t.Error("quota_groups=off is accepted")
	}
}
