package rules

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const addressRules = `
- {key: remote_address, value: "2001:db8:1::5", rate_limit: {unlimited: true}}
- {key: remote_address, value: "2001:DB8:1::6", rate_limit: {unlimited: true}}
- {key: remote_address, range: "2001:db8:1::7", rate_limit: {unlimited: true}}
- {key: remote_address, range: "2001:db8:2::/48", rate_limit: {unlimited: true}}
- {key: remote_address, range: "2001:db8:3::/112", rate_limit: {unlimited: true}}
- {key: remote_address, value: "2001:db8:4::/64", rate_limit: {unlimited: true}}
- {key: remote_address, value: "2001:db8:5:*", rate_limit: {unlimited: true}}
- {key: remote_address, range: "2001:db8:6::/48", dialect: envoyproxy, rate_limit: {unlimited: true}}
- {key: remote_address, value: 10.9.0.0/16, rate_limit: {unlimited: true}}
- {key: remote_address, rate_limit: {unit: hour, requests_per_unit: 5}}
- {key: path, value: /login, descriptors: [{key: remote_address, rate_limit: {unit: hour, requests_per_unit: 5}}]}`

func countedAs(set *Set, address string, ipv6Bits int) string {
	resolved := set.Resolve("shop", []Entry{{remoteAddressKey, address}}, nil)
	return set.Grouped("shop", resolved, nil, ipv6Bits)[0].Value
}

func TestRemoteAddressCountsAsItsClient(t *testing.T) {
	set := parseDescriptors(t, addressRules)
	for sent, want := range map[string]string{
		"2001:db8::5":       "2001:db8::/64",
		"2001:db8::/64":     "2001:db8::/64",
		"192.0.2.7":         "192.0.2.7",
		"::ffff:192.0.2.7":  "192.0.2.7",
		"64:ff9b::c000:207": "192.0.2.7",
		"not:an:address":    "not:an:address",
		"2001:db8:1::5":     "2001:db8:1::5",
		"2001:db8:1::6":     "2001:DB8:1::6",
		"2001:db8:1::7":     "2001:db8:1::7@2001:db8:1::7/128",
		"2001:db8:1::8":     "2001:db8:1::/64",
		"2001:db8:2:9::1":   "2001:db8:2:9::/64@2001:db8:2::/48",
		"2001:db8:3::1":     "2001:db8:3::/64@2001:db8:3::/112",
		"2001:db8:3::1:1":   "2001:db8:3::/64",
		"2001:db8:4::1":     "2001:db8:4::/64",
		"2001:db8:5::1":     "2001:db8:5::/64",
		"2001:db8:6::1":     "2001:db8:6::1@2001:db8:6::/48",
		"10.9.1.1":          "10.9.0.0/16",
	} {
		if have := countedAs(set, sent, 64); have != want {
			t.Errorf("%s: have %s, want %s", sent, have, want)
		}
	}
	if have := countedAs(set, "2001:db8::5", 128); have != "2001:db8::5" {
		t.Errorf("with 128 bits: have %s", have)
	}
	peer := parseDescriptors(t, "- {key: remote_address, rate_limit: {unlimited: true}}\ndialect: envoyproxy")
	for _, sent := range []string{"2001:db8::5", "::ffff:192.0.2.7"} {
		if have := countedAs(peer, sent, 64); have != sent {
			t.Errorf("%s in the dialect envoyproxy: have %s", sent, have)
		}
	}
}

func TestAnOperatorsAddressNamesItsClient(t *testing.T) {
	set := parseDescriptors(t, addressRules)
	for typed, want := range map[string]string{
		"2001:db8::5": "2001:db8::/64", "2001:db8::5/128": "2001:db8::5", "2001:db8:1::5": "2001:db8:1::5",
	} {
		client := set.AsClient("shop", []Entry{{remoteAddressKey, typed}})
		if have := set.Readings("shop", client)[0][0].Value; have != want {
			t.Errorf("%s: have %s, want %s", typed, have, want)
		}
	}
}

func TestABanCoversAllSpellingsAndABlockOneAddress(t *testing.T) {
	set := parseDescriptors(t, addressRules)
	request := func(path, address string) []Entry { return []Entry{{"path", path}, {remoteAddressKey, address}} }
	ban, _ := set.BanKey("shop", set.Offender("shop", request("/Login", "2001:db8:7::1"), nil, 64))
	keys, _ := set.BlockKeys("shop", request("/login", "2001:db8:8::1"))
	blocks := (*Blocks)(nil).With(slices.Values([]quota.Block{{Key: ban}, {Key: keys[0]}}))
	for _, c := range []struct {
		path, address string
		want          bool
	}{
		{"/login", "2001:db8:7::2", true},
		{"/LOGIN", "2001:db8:7::3", true},
		{"/login", "2001:db8:9::1", false},
		{"/login", "2001:db8:8::1", true},
		{"/Login", "2001:db8:8::1", true},
		{"/Login", "2001:db8:8::2", false},
	} {
		have := false
		found := func(quota.Block) bool {
			have = true
			return false
		}
		blocks.EachUnder(set, "shop", request(c.path, c.address), found)
		blocks.EachOfAliases(set, "shop", request(c.path, c.address), nil, 64, found)
		if have != c.want {
			t.Errorf("%s from %s: have denied %t", c.path, c.address, have)
		}
	}
}
