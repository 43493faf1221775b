package xds

import (
	"strings"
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

func TestTheURLSetsTheEnforcement(t *testing.T) {
	server := xdstest.New(t, nil)
	limit := func(key string, unit configv3.RateLimitUnit) *configv3.RateLimitDescriptor {
		return &configv3.RateLimitDescriptor{Key: key, RateLimit: &configv3.RateLimitPolicy{Unit: unit, RequestsPerUnit: 30}}
	}
	server.Set(DefaultNode, xdstest.Listener("web",
		limit("rate", configv3.RateLimitUnit_HOUR), limit("budget", configv3.RateLimitUnit_MONTH)))
	for query, want := range map[string]struct{ rate, budget string }{
		"enforcement=strict":                             {"strict", "strict"},
		"enforcement=local_first":                        {"local_first", "local_first"},
		"enforcement=local_first&algorithm=token_bucket": {"local_first", "strict"},
		"enforcement=per_region&algorithm=fixed_window":  {"per_region", "strict"},
	} {
		s, err := ParseServer(Scheme + server.Address + "?" + query)
		if err != nil {
			t.Fatal(err)
		}
		r := watch(t, s)
		r.await("", "key: budget")
		set, err := rules.Parse(r.inForce)
		if err != nil {
			t.Fatal(err)
		}
		of := func(key string) string {
			return set.Match("web", []rules.Entry{{Key: key, Value: "x"}}).Limits[0].Enforcement.String()
		}
		if of("rate") != want.rate || of("budget") != want.budget {
			t.Errorf("%s: have %s and %s, want %v", query, of("rate"), of("budget"), want)
		}
	}
}

func TestAURLWithAnImpossibleEnforcementIsRefused(t *testing.T) {
	for query, want := range map[string]string{
		"enforcement=nearby":                             "local_first",
		"enforcement=local_first&algorithm=fixed_window": "omit algorithm",
		"enforcement=local_first&on_disconnect=hold":     "remove it",
	} {
		if _, err := ParseServer("xds://gateway:18001?" + query); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", query, err, want)
		}
	}
}
