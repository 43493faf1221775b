package xds

import (
	"strings"
	"testing"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
)

func TestTheURLHashesValuesThatAreNoAddresses(t *testing.T) {
	t.Parallel()
	shop := xdstest.Route(t, "shop", "api_key=1", "remote_address=1", "masked_remote_address=1", "method=1")
	shop.Descriptors[3].Value = "GET"
	tenant := &configv3.RateLimitDescriptor{Key: "tenant", Descriptors: xdstest.Route(t, "", "user=1").GetDescriptors()}
	// Envoy Gateway has a key without a value in one route, and repeats it as its value in another.
	fixed := xdstest.Route(t, "fixed", "api_key=1")
	fixed.Descriptors[0].Value = "api_key"
	server := xdstest.New(t, nil)
	server.Set(DefaultNode, xdstest.Listener("web", shop, tenant, fixed))

	route := rules.Entry{Key: "shop", Value: "shop"}
	secrets := map[string]bool{"k1": true, "acme": true, "ann": true}
	requests := [][]rules.Entry{
		{route, {Key: "api_key", Value: "k1"}},
		{route, {Key: "remote_address", Value: "192.0.2.7"}},
		{route, {Key: "masked_remote_address", Value: "192.0.2.0"}},
		{route, {Key: "method", Value: "GET"}},
		{{Key: "fixed", Value: "fixed"}, {Key: "api_key", Value: "api_key"}},
		{{Key: "tenant", Value: "acme"}, {Key: "user", Value: "ann"}},
	}
	for query, hashes := range map[string]bool{"": true, "?hash_value=false": false, "?hash_value=true": true} {
		t.Run(query, func(t *testing.T) {
			t.Parallel()
			s, err := ParseServer(Scheme + server.Address + query)
			if err != nil {
				t.Fatal(err)
			}
			r := watch(t, s)
			r.await("", "key: tenant")
			set, _, err := rules.Input{Defaults: &rules.Defaults{HashAll: true}}.Parse(r.inForce)
			if err != nil {
				t.Fatal(err)
			}
			for _, entries := range requests {
				key := string(set.Match("web", entries).Key("web", entries, 0))
				for _, e := range entries {
					want := hashes && secrets[e.Value]
					if strings.Contains(key, rules.Digest(e.Value)) != want || strings.Contains(key, e.Value) == want {
						t.Errorf("the key is %s; want that %s is hashed: %t", key, e.Value, want)
					}
				}
			}
		})
	}
}

func TestAURLWithAnUnclearHashValueIsRefused(t *testing.T) {
	for query, want := range map[string]string{
		"hash_value=yes":   `hash_value must be true or false, not "yes"`,
		"hash_value":       "needs one value for hash_value",
		"hash_values=true": "valid parameters: certs, server_name, node, hash_value,",
	} {
		if _, err := ParseServer("xds://gateway:18001?" + query); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", query, err, want)
		}
	}
}
