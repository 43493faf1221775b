package xds

import (
	"testing"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

func TestTheURLSetsThePoliciesOfAllLimits(t *testing.T) {
	server := xdstest.New(t, nil)
	limit := func(key string, unit configv3.RateLimitUnit) *configv3.RateLimitDescriptor {
		return &configv3.RateLimitDescriptor{Key: key, RateLimit: &configv3.RateLimitPolicy{Unit: unit, RequestsPerUnit: 30}}
	}
	free := &configv3.RateLimitDescriptor{Key: "free", RateLimit: &configv3.RateLimitPolicy{Unlimited: true}}
	server.Set(DefaultNode, xdstest.Listener("web", limit("quick", configv3.RateLimitUnit_SECOND), limit("slow", configv3.RateLimitUnit_MINUTE), free))
	s, err := ParseServer(Scheme + server.Address + "?algorithm=fixed_window&on_disconnect=allow&on_store_failure=deny")
	if err != nil {
		t.Fatal(err)
	}
	r := watch(t, s)
	r.await("", "key: slow", "unlimited: true")
	set, err := rules.Parse(r.inForce)
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]rules.Algorithm{"quick": rules.TokenBucket, "slow": rules.FixedWindow} {
		l := set.Match("web", []rules.Entry{{Key: key, Value: "x"}}).Limits[0]
		if l.Algorithm != want || l.OnDisconnect != rules.OnDisconnectAllow || l.OnStoreFailure != rules.OnStoreFailureDeny {
			t.Errorf("%s: have %v, %v and %v", key, l.Algorithm, l.OnDisconnect, l.OnStoreFailure)
		}
	}
}
