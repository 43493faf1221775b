package rules

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

const blockDocument = `
domain: shop
descriptors:
- {key: user, rate_limit: {unit: second, requests_per_unit: 1}}
- {key: token, hash_value: true, rate_limit: {unit: second, requests_per_unit: 1}}
- {key: peer, hash_value: true, rate_limit: {unit: second, requests_per_unit: 1}}
`

func newBlocks(t fataler, set *Set, all ...[]Entry) *Blocks {
	var blocks []quota.Block
	for _, entries := range all {
		keys, err := set.BlockKeys("shop", entries)
		if err != nil {
			t.Fatalf("%v", err)
		}
		for _, k := range keys {
			blocks = append(blocks, quota.Block{Key: k})
		}
	}
	return new(Blocks).With(slices.Values(blocks))
}

func denies(b *Blocks, domain string, entries []Entry) (found bool) {
	b.Each(domain, entries, func(quota.Block) bool { found = true; return false })
	return found
}

func TestWhatABlockDenies(t *testing.T) {
	set := load(t, blockDocument)
	long := strings.Repeat("x", maxValue+1)
	for _, c := range []struct {
		why, block, request string
		want                bool
	}{
		{"beside other entries", "user=mal", "plan=gold user=mal path=/", true},
		{"another value", "user=mal", "user=Mal", false},
		{"another key", "user=mal", "team=mal", false},
		{"in any order", "user=mal team=red", "team=red user=mal", true},
		{"only some of its entries", "user=mal team=red", "user=mal", false},
		{"a repeated key", "tag=b", "tag=a tag=b", true},
		{"a star is no pattern", "user=m*", "user=mal", false},
		{"a star", "user=m*", "user=m*", true},
		{"a secret", "token=s3cret", "token=s3cret", true},
		{"a secret by its digest", "token==" + Digest("s3cret"), "token=s3cret", true},
		{"a digest in a request is a value", "token=s3cret", "token==" + Digest("s3cret"), false},
		{"a long value", "user=" + long, "user=" + long, true},
		{"IPv6 from Envoy", "ip=2001:DB8:0:7:0::9", "ip=2001:db8:0:7::9", true},
		{"IPv6 from a source", "ip=2001:db8:0:7::9", "ip=2001:db8:0:7::/64", true},
		{"IPv6 from a source with a shorter prefix", "ip=2001:db8:0:7::9", "ip=2001:db8::/56", true},
		{"the next IPv6 network", "ip=2001:db8:0:7::9", "ip=2001:db8:0:8::/64", false},
		{"a neighbour from Envoy", "ip=2001:db8:0:7::9", "ip=2001:db8:0:7::a", false},
		{"hidden IPv6 from a source", "peer=2001:db8:0:7::9", "peer=2001:db8:0:7::/64", true},
		{"hidden IPv6 from Envoy", "peer=2001:DB8:0:7::9", "peer=2001:db8:0:7::9", true},
		{"a range of hidden addresses", "peer=198.51.100.0/24", "peer=198.51.100.200", true},
		{"outside a range", "ip=198.51.100.0/25", "ip=198.51.100.200", false},
		{"IPv4 in IPv6", "ip=198.51.100.3", "ip=::ffff:198.51.100.3", true},
		{"a path from a source", "path=/old//feed/", "path=/old/feed", true},
		{"a path from Envoy", "path=/old//feed/", "path=/old//feed/", true},
		{"a host from a source", "host=Evil.Example.ORG", "host=evil.example.org", true},
	} {
		b := newBlocks(t, set, entriesOf(c.block))
		if have := denies(b, "shop", entriesOf(c.request)); have != c.want || denies(b, "other", entriesOf(c.request)) {
			t.Errorf("%s: have %t, want %t, and only in its domain", c.why, have, c.want)
		}
	}
}

func TestBlocksDenyWhatALoopOverAllWould(t *testing.T) {
	set := load(t, blockDocument)
	values := rapid.SampledFrom([]string{"a", "b", "10.0.0.1", "10.0.0.130", "10.0.0.0/25", "10.0.0.0/8", "11.0.0.0/8", "fd00::1", "fd00::/64", "fd00:1::/32"})
	entry := rapid.Custom(func(t *rapid.T) Entry {
		return Entry{rapid.SampledFrom([]string{"user", "ip", "team"}).Draw(t, "key"), values.Draw(t, "value")}
	})
	matches := func(a, b Entry) bool {
		x, ok := normal.ParseNetwork(a.Value)
		y, otherOK := normal.ParseNetwork(b.Value)
		isClient := b.Value == "10.0.0.0/25" || b.Value == "fd00::/64"
		return a == b || a.Key == b.Key && ok && otherOK && x.Overlaps(y) && (x.Bits() <= y.Bits() || isClient)
	}
	rapid.Check(t, func(t *rapid.T) {
		blocks := rapid.SliceOfN(rapid.SliceOfNDistinct(entry, 1, 3, func(e Entry) string { return e.Key }), 0, 8).Draw(t, "blocks")
		request := rapid.SliceOfN(entry, 0, 5).Draw(t, "request")
		lacks := func(e Entry) bool { return !slices.ContainsFunc(request, func(r Entry) bool { return matches(e, r) }) }
		want := slices.ContainsFunc(blocks, func(b []Entry) bool { return !slices.ContainsFunc(b, lacks) })
		if have := denies(newBlocks(t, set, blocks...), "shop", request); have != want {
			t.Fatalf("have %t, want %t", have, want)
		}
	})
}

func TestABlockHidesASecretAndCanBeEndedUnderOtherRules(t *testing.T) {
	entries := entriesOf("user=mal token=s3cret")
	keys, err := load(t, blockDocument).BlockKeys("shop", entries)
	if err != nil || len(keys) != 1 || strings.Contains(string(keys[0]), "s3cret") {
		t.Fatalf("have %q, %v", keys, err)
	}
	_, shown, err := BlockedBy(keys[0])
	for _, typed := range [][]Entry{entries, shown} {
		if all, _ := UnblockKeys("shop", typed); !slices.Contains(all, keys[0]) || err != nil {
			t.Errorf("%v does not name it: %v", typed, err)
		}
	}
	if have := new(Blocks).Rule("shop").Shown(1, "s3cret"); strings.Contains(have, "s3cret") {
		t.Errorf("an answer shows %q", have)
	}
}

func TestWhatCannotBeBlocked(t *testing.T) {
	set := load(t, blockDocument)
	for text, want := range map[string]string{
		"": "0 entries", "a=1 b=1 c=1 d=1 e=1": "5 entries", "=x": "no key", "user": "no value", "user=a user=b": "twice",
		strings.Repeat("k", maxBlockKey) + "=v": "bytes",
	} {
		if _, err := set.BlockKeys("shop", entriesOf(text)); !errors.Is(err, ErrBlock) || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20s: have %v, want %q", text, err, want)
		}
	}
}

func BenchmarkBlocks(b *testing.B) {
	for _, n := range []int{10_000, 50_000} {
		var all []quota.Block
		for i := range n / 2 {
			all = append(all, quota.Block{Key: quota.Key(fmt.Sprint("shop|user=u", i))}, quota.Block{Key: quota.Key(fmt.Sprintf("shop|ip=10.0.%d.%d", i>>8, i&255))})
		}
		blocks := new(Blocks).With(slices.Values(all))
		b.Run(fmt.Sprint("change of ", n), func(b *testing.B) {
			for b.Loop() {
				blocks.With(slices.Values(all))
			}
		})
		for _, text := range []string{"user=ann", "ip=192.0.2.1"} {
			b.Run(fmt.Sprint(text, " among ", n), func(b *testing.B) {
				b.ReportAllocs()
				for entries := entriesOf(text); b.Loop(); {
					denies(blocks, "shop", entries)
				}
			})
		}
	}
}
