package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const banDocument = `
domain: shop
enforcement: local_first
descriptors:
- {key: user, rate_limit: {unit: minute, requests_per_unit: 1, quota: {ban: {after: 10s, within: 60s, for: 10m}}}}
- {key: token, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 1}}
- {key: login, ignore_case: true, rate_limit: {unit: minute, requests_per_unit: 1}}
`

func mustBanKey(t *testing.T, set *Set, entries ...Entry) quota.Key {
	t.Helper()
	k, ok := set.BanKey("shop", entries)
	if !ok {
		t.Fatalf("%q cannot be banned", entries)
	}
	return k
}

func TestABanDeniesOnlyItsOwnValueAndCanBeLiftedAsItIsListed(t *testing.T) {
	set := load(t, banDocument)
	for _, row := range []struct{ key, offender, other string }{
		{"user", "0.0.0.0/0", "203.0.113.9"},
		{"user", "2001:db8::/64", "2001:db8::1"},
		{"user", "2001:db8::1", "2001:db8::/64"},
		{"user", "203.0.113.9:80", "203.0.113.9"},
		{"user", "::ffff:203.0.113.9", "203.0.113.9"},
		{"user", "=" + Digest("ann"), "ann"},
		{"token", "=" + Digest("s3cret"), "s3cret"},
		{"user", "*", "ann"},
		{"user", "ann#ban", "ann"},
		{"user", "ann|plan=x", "ann"},
		{"user", "ann\n", "ann"},
		{"user", "ann\xff", "ann"},
		{"user", "/a/../b", "/b"},
		{"user", strings.Repeat("ü", 100), "ü"},
		{"user", strings.Repeat("x", 5000), strings.Repeat("x", 5001)},
	} {
		k := mustBanKey(t, set, Entry{row.key, row.offender})
		blocks := new(Blocks).With(slices.Values([]quota.Block{{Key: k}}))
		if !denies(blocks, "shop", []Entry{{row.key, row.offender}}) {
			t.Errorf("%s does not deny %q", k, row.offender)
		}
		if denies(blocks, "shop", []Entry{{row.key, row.other}}) {
			t.Errorf("%s denies %q", k, row.other)
		}
		_, listed, _ := BlockedBy(k)
		if keys, err := UnblockKeys("shop", listed); !slices.Contains(keys, k) {
			t.Errorf("%s is not lifted by %q: %v", k, listed, err)
		}
	}
}

func TestABanIsLiftedAsOperatorsTypeIt(t *testing.T) {
	set := load(t, banDocument)
	for _, row := range []struct{ key, sent, typed string }{
		{"token", "s3cret", "s3cret"},
		{"login", " Ann", "ann"},
		{"ip", "2001:db8::/64", "2001:db8::7"},
		{"ip", "2001:db8::7", "2001:DB8:0::7"},
		{"ip", "10.9.1.1", "10.9.1.1@10.9.0.0/16"},
		{"masked_remote_address", "203.0.113.9/32", "203.0.113.9"},
	} {
		k := mustBanKey(t, set, Entry{"path", "/login"}, Entry{row.key, row.sent})
		keys, err := UnblockKeys("shop", []Entry{{row.key, row.typed}, {"path", "/login"}})
		if !slices.Contains(keys, k) || strings.Contains(string(k), "s3cret") {
			t.Errorf("%s shows a secret, or is not lifted by %q: %v", k, row.typed, err)
		}
	}
}

func TestABanNeedsItsClusterVersionAndShowsInADiff(t *testing.T) {
	set := load(t, banDocument)
	if have := set.Needs(); have != quota.ResilienceVersion {
		t.Errorf("have version %d", have)
	}
	aggressive := load(t, strings.Replace(banDocument, "10s", "2s", 1))
	const want = "ban for 10m after 10s of denials within 1m → for 10m after 2s of denials within 1m"
	if have := Diff(set, aggressive); len(have) != 1 || have[0].Detail != want {
		t.Errorf("have %v, want %s", have, want)
	}
	if len(LintDoubts(set)) != 0 || len(LintDoubts(aggressive)) != 1 {
		t.Errorf("have the doubts %v and %v, want one about 2s", LintDoubts(set), LintDoubts(aggressive))
	}
}

func TestAThresholdNeedsItsClusterVersionAndIsThreeByDefault(t *testing.T) {
	without := load(t, banDocument)
	for threshold, want := range map[string]string{
		"3":  "",
		"20": "for 10m after 10s of 20 or more denials a second within 1m",
	} {
		set := load(t, strings.Replace(banDocument, "after:", "denials_per_second: "+threshold+", after:", 1))
		var have string
		for _, change := range Diff(without, set) {
			_, have, _ = strings.Cut(change.Detail, " → ")
		}
		if have != want || set.Needs() != quota.FleetVersion {
			t.Errorf("%s: have the change %q and version %d, want %q", threshold, have, set.Needs(), want)
		}
	}
}
