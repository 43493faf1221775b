package bansearch

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const document = `
domain: api
descriptors:
- {key: requests, value: free, descriptors: [{key: org, rate_limit: &limit {unit: hour, requests_per_unit: 1}}]}
- {key: tokens, value: free, descriptors: [{key: org, rate_limit: *limit}]}
- {key: path, descriptors: [{key: ip, rate_limit: *limit}, {key: org, rate_limit: *limit}]}
- {key: login, ignore_case: true, rate_limit: *limit}
`

// entries parses "a=b c=#d", where # marks a value to hash.
func entries(text string) (all []rules.Entry) {
	for pair := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(pair, "=")
		if secret, isHidden := strings.CutPrefix(value, "#"); isHidden {
			value = "=" + rules.Digest(secret)
		}
		all = append(all, rules.Entry{Key: key, Value: value})
	}
	return all
}

func TestWhatASearchFinds(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Text: document}})
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct{ ban, search, want string }{
		{"org=acme requests=free", "requests=free org=acme", "same"},
		{"org=acme requests=free", "org=acme", "more"},
		{"org=acme requests=free", "tokens=free org=acme", "more"},
		{"org=acme requests=free", "org=acme path=/", "more"},
		{"org=acme requests=free", "requests=pro org=acme", ""},
		{"org=acme requests=free", "requests=free org=other", ""},
		{"org=acme requests=free", "requests=free ip=192.0.2.1", ""},
		{"ip=192.0.2.1 path=/", "org=acme path=/", ""},
		{"org=acme", "org=acme path=/", "fewer"},
		{"org=acme", "org=", ""},
		{"org=acme", "", ""},
		{"org=#acme", "org=acme", "same"},
		{"org=acme path=/a", "org=#acme path=/a/", "same"},
		{"login=Ann", "login=ANN", "same"},
		{"login=#ann", "login=ANN", "same"},
		{"ip=::ffff:192.0.2.1", "ip=192.0.2.1", "same"},
		{"ip=#::ffff:192.0.2.1", "ip=192.0.2.1", "same"},
		{"ip=192.0.2.1:443", "ip=::ffff:c000:201", "same"},
		{"ip=10.9.1.1", "ip=10.9.1.1@10.9.0.0/16", "same"},
		{"ip=2001:db8:0:700::/56", "ip=2001:DB8:0:7ff::9", "same"},
		{"ip=#2001:db8:0:700::/56", "ip=2001:db8:0:7ff::/64", "same"},
		{"ip=2001:db8:0:700::/56", "ip=2001:db8:0:800::9", ""},
		{"ip=2001:db8::1", "ip=2001:db8::2", ""},
		{"ip=2001:db8::1", "ip=2001:db8::/64", "same inside"},
		{"ip=192.0.2.1 path=/", "ip=::ffff:192.0.2.0/120", "more inside"},
		{"ip=0.0.0.0/0", "ip=192.0.2.1", ""},
		{"ip=0.0.0.0/0", "ip=0.0.0.0/8", ""},
		{"ip=0.0.0.0/0", "ip=0.0.0.0/0", "same"},
		{"ip=unknown", "ip=::/0", ""},
	} {
		x := New[string](set, "api")
		x.Add(row.ban, entries(row.ban))
		var have string
		for _, m := range x.Find(entries(row.search)) {
			have += []string{SameKeys: "same", FewerKeys: "fewer", MoreKeys: "more"}[m.Scope]
			if m.Inside {
				have += " inside"
			}
		}
		if have != row.want {
			t.Errorf("the ban %q and the search %q: have %q, want %q", row.ban, row.search, have, row.want)
		}
	}
}

func TestANetworkFindsExactlyTheBansThatOverlapIt(t *testing.T) {
	networks := rapid.Custom(func(t *rapid.T) netip.Prefix {
		addr := netip.AddrFrom4([4]byte{192, 0, 2, rapid.Byte().Draw(t, "host")})
		return netip.PrefixFrom(addr, rapid.IntRange(25, 32).Draw(t, "bits")).Masked()
	})
	rapid.Check(t, func(t *rapid.T) {
		x := New[netip.Prefix](nil, "api")
		search := networks.Draw(t, "search")
		var have, want []netip.Prefix
		for _, ban := range rapid.SliceOf(networks).Draw(t, "bans") {
			x.Add(ban, entries("ip="+ban.String()))
			if ban.Overlaps(search) {
				want = append(want, ban)
			}
		}
		for _, m := range x.Find(entries("ip=" + search.String())) {
			have = append(have, m.Ban)
		}
		if !slices.Equal(have, want) {
			t.Fatalf("have %v, want %v", have, want)
		}
	})
}
