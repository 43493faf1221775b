package rules

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestABlockDeniesAClientAndNoSelector(t *testing.T) {
	set := load(t, `
domain: shop
descriptors:
- key: route
  descriptors:
  - {key: masked_remote_address, value: 192.0.2.0/28, rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: masked_remote_address, value: "2001:db8::/64", rate_limit: {unit: second, requests_per_unit: 1}}
`)
	for _, c := range []struct {
		why, block, request string
		want                bool
	}{
		{"all of IPv4", "192.0.2.9/32", "0.0.0.0/0", false},
		{"all of IPv6", "2001:db8::/64", "::/0", false},
		{"a provider", "2001:db8::9", "2001:db8::/32", false},
		{"a stranger under a selector", "192.0.2.9/32", "0.0.0.0/0 remote_address=192.0.2.8", false},
		{"a stranger under a narrow selector", "192.0.2.9/32", "192.0.2.0/24 remote_address=192.0.2.8", false},
		{"the client under a selector", "192.0.2.9/32", "0.0.0.0/0 remote_address=192.0.2.9", true},
		{"an IPv6 client under a selector", "2001:db8::/64", "::/0 remote_address=2001:db8::5", true},
		{"a selector of the rules", "192.0.2.9", "192.0.2.0/28 route=a", false},
		{"the selector itself", "192.0.2.0/28", "192.0.2.0/28 route=a", true},
		{"a client that counts by their /24", "192.0.2.9", "192.0.2.0/24 route=a", true},
		{"a /64 with a rule of its own", "2001:db8::9", "2001:db8::/64 route=a", true},
		{"a mapped network", "::ffff:192.0.2.0/120", "192.0.2.9/32", true},
		{"beside a mapped network", "::ffff:192.0.2.0/121", "192.0.2.200/32", false},
		{"a mapped client", "192.0.2.9", "::ffff:192.0.2.9/128", true},
	} {
		const key = "masked_remote_address="
		have := false
		newBlocks(t, set, entriesOf(key+c.block)).EachUnder(set, "shop", entriesOf(key+c.request), func(quota.Block) bool {
			have = true
			return false
		})
		if have != c.want {
			t.Errorf("%s: have %t, want %t", c.why, have, c.want)
		}
	}
}

func TestAMappedNetworkIsUnblockedInBothSpellings(t *testing.T) {
	keys, err := UnblockKeys("shop", entriesOf("ip=::ffff:192.0.2.0/120"))
	for _, value := range []string{"192.0.2.0/24", "::ffff:192.0.2.0/120"} {
		stored := Identity{Domain: "shop", Parts: []Part{{Key: "ip", Value: value}}}.Key()
		if !slices.Contains(keys, stored) {
			t.Errorf("%q is not among %q: %v", stored, keys, err)
		}
	}
}
