package rules

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

func TestABlockCoversOnlyTheAddressesThatItNames(t *testing.T) {
	set := load(t, blockDocument)
	for _, key := range []string{"ip", "peer"} { // the second is hashed
		for _, c := range []struct {
			block, client string
			want          bool
		}{
			{"2001:db8::9", "2001:db8::9", true},
			{"2001:db8::9", "2001:db8::a", false},
			{"2001:db8::8/127", "2001:db8::9", true},
			{"2001:db8::8/127", "2001:db8::a", false},
			{"2001:db8::/64", "2001:db8::a", true},
			{"=" + Digest("2001:db8::/64"), "2001:db8::a", true},
		} {
			blocks := newBlocks(t, set, []Entry{{key, c.block}, {"path", "/a/"}})
			source, value := SourceOf(key, normal.Address, c.client, normal.IPv6Bits)
			have := false
			request := []Entry{{key, value}, {"path", "/a"}}
			blocks.EachFrom(set, "shop", request, []Source{source}, func(quota.Block) bool {
				have = true
				return false
			})
			if have != c.want {
				t.Errorf("%s=%s denies %s: have %t", key, c.block, c.client, have)
			}
		}
	}
}

func TestTheHashedNetworkOfAnOlderClusterCanBeUnblocked(t *testing.T) {
	entries := []Entry{{"peer", "2001:db8::9"}}
	removed, _ := UnblockKeys("shop", entries)
	network := quota.Key("shop|peer==" + Digest("2001:db8::/64"))
	if !slices.Contains(removed, network) {
		t.Errorf("%s must be removed: have %v", network, removed)
	}
}

func TestABanCoversWhatItsRuleCounts(t *testing.T) {
	set, err := Parse(documentWithLimits("key: ip", "key: ip, value: '2001:db8::1'"))
	if err != nil {
		t.Fatal(err)
	}
	for address, want := range map[string]string{"2001:db8::1": "2001:db8::1", "2001:db8::2": "2001:db8::/64"} {
		source, value := SourceOf("ip", normal.Address, address, normal.IPv6Bits)
		if have := set.Offender("d", []Entry{{"ip", value}}, []Source{source}, normal.IPv6Bits); have[0].Value != want {
			t.Errorf("%s: have %v, want %s", address, have, want)
		}
	}
}
