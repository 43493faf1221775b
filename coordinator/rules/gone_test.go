package rules

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestLimitsThatDisappear(t *testing.T) {
	parse := func(descriptors string) *Set {
		t.Helper()
		set, err := Parse([]quota.Source{{Name: "a.yaml", Text: "domain: a\ndescriptors:\n" + descriptors}})
		if err != nil {
			t.Fatal(err)
		}
		return set
	}
	const (
		user  = "  - {key: user, rate_limit: {unit: minute, requests_per_unit: 10}}\n"
		alice = "  - {key: user, value: alice, rate_limit: {unit: minute, requests_per_unit: 99}}\n"
		other = "  - {key: ip, rate_limit: {unit: minute, requests_per_unit: 10}}\n"
		two   = "  - {key: user, rate_limits: [{name: fast, unit: second, requests_per_unit: 1}, {name: slow, unit: hour, requests_per_unit: 100}]}\n"
		teams = "  - key: org\n    rate_limit: {unit: minute, requests_per_unit: 9}\n    descriptors: [{key: team, rate_limit: {unit: minute, requests_per_unit: 3}}]\n"
		acme  = "  - {key: org, value: acme, rate_limit: {unit: minute, requests_per_unit: 99}}\n"
		more  = "  - {key: org, value: acme, rate_limit: {unit: minute, requests_per_unit: 99}, descriptors: [{key: team, rate_limit: {unit: minute, requests_per_unit: 3}}]}\n"
		fast  = "  - {key: user, rate_limits: [{name: fast, unit: second, requests_per_unit: 1}]}\n"
	)
	for _, tt := range []struct {
		reason   string
		old, new string
		gone     []string
		kept     []bool // whether the key of each limit of old still has one
	}{
		{"nothing changes", user, user, nil, []bool{true}},
		{"another amount", user, "  - {key: user, rate_limit: {unit: hour, requests_per_unit: 1}}\n", nil, []bool{true}},
		{"another key of the same limit", user, "  - {key: user, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}\n", nil, []bool{true}},
		{"the value is hidden", user, "  - {key: user, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 10}}\n", nil, []bool{true}},
		{"the value is hidden no more", "  - {key: user, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 10}}\n", user, nil, []bool{true}},
		{"the rule is gone", user, other, []string{"a/user"}, []bool{false}},
		{"it is unlimited", user, "  - {key: user, rate_limit: {unlimited: true}}\n", []string{"a/user"}, []bool{false}},
		{"a general rule is left", alice + user, user, []string{"a/user=alice"}, []bool{true, true}},
		{"one of two limits", two, fast, []string{"a/user (slow)"}, []bool{true, false}},
		{"a new rule for one customer hides the limits of its teams", teams, teams + acme, []string{"a/org=acme|team"}, []bool{true, true}},
		{"it has them, too", teams, teams + more, nil, []bool{true, true}},
	} {
		old, next := parse(tt.old), parse(tt.new)
		if have := Gone(old, next); !slices.Equal(have, tt.gone) {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.gone)
		}
		var kept []bool
		for _, r := range old.Rules() {
			for i := range r.Limits {
				kept = append(kept, next.StillLimits(r.Sample(i)))
			}
		}
		if !slices.Equal(kept, tt.kept) {
			t.Errorf("%s: the keys of the old limits have one: %v, want %v", tt.reason, kept, tt.kept)
		}
	}
}

func TestDoubts(t *testing.T) {
	set := load(t, `domain: shop
descriptors:
  - key: user
    rate_limits: [{name: second, unit: second, requests_per_unit: 10}, {name: hour, unit: hour, requests_per_unit: 500}]
  - {key: ip, rate_limit: {name: ip, unit: minute, requests_per_unit: 5}}
  - {key: partner, rate_limit: {unit: minute, requests_per_unit: 5000, replaces: [{name: ip}, {name: hour}, {name: iq}]}}
  - {key: plan, value: free, shadow_mode: true, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 60}}]}
`)
	var have []string
	for _, d := range LintDoubts(set) {
		have = append(have, d.String())
	}
	for i, want := range []string{"7: `shadow_mode` and `quota_mode` have no effect on a descriptor without a limit", "replaces `hour`, which is one of several limits", "replaces `iq`, and no rule of this domain has that name"} {
		if len(have) != 3 || !strings.Contains(have[i], want) {
			t.Fatalf("have %q, want %q", have, want)
		}
	}
}

func TestUnitsStay(t *testing.T) {
	limit := func(quota string) *Set {
		return load(t, "domain: a\ndescriptors: [{key: team, rate_limits: [{name: m, unit: month, requests_per_unit: 9, quota: {algorithm: fixed_window"+quota+"}}]}]\n")
	}
	if err := SameUnits(limit(""), limit(", hits_per_request: 1000")); !errors.Is(err, ErrUnits) ||
		!strings.Contains(err.Error(), "a/team (m) changed from 1 to 1000") {
		t.Errorf("another unit: have %v", err)
	}
	if err := SameUnits(limit(""), limit(", hits_per_request: 1")); err != nil {
		t.Errorf("the default, written out: have %v", err)
	}
}

func TestIdentityNames(t *testing.T) {
	const secret = "s3cr3t"
	for _, tt := range []struct {
		key     string
		entries []Entry
		want    bool
	}{
		{"a|user=ann|path=/x", []Entry{{"path", "/x"}, {"user", "ann"}}, true},
		{"a|user=ann|path=/x", []Entry{{"user", "ann"}}, false},
		{"a|user=ann", []Entry{{"user", "ann"}, {"path", "/x"}}, false},
		{"b|user=ann", []Entry{{"user", "ann"}}, false},
		{"a|token==" + Digest(secret), []Entry{{"token", secret}}, true},
		{"a|token==" + Digest(secret), []Entry{{"token", "=" + Digest(secret)}}, true},
		{"a|token==" + Digest(secret), []Entry{{"token", "other"}}, false},
		{"a|path=/x*", []Entry{{"path", "/xy"}}, true},
		{"a|path=/x*", []Entry{{"path", "/y"}}, false},
	} {
		d, err := DecodeKey(quota.Key(tt.key))
		if err != nil {
			t.Fatal(err)
		}
		if have := d.Names("a", tt.entries); have != tt.want {
			t.Errorf("%s, %v: have %v", tt.key, tt.entries, have)
		}
	}
}

func TestLoweredSlowBuckets(t *testing.T) {
	parse := func(limit string) *Set {
		t.Helper()
		set, err := Parse([]quota.Source{{Name: "a.yaml", Text: "domain: a\ndescriptors: [{key: user, rate_limit: {" + limit + "}}]"}})
		if err != nil {
			t.Fatal(err)
		}
		return set
	}
	const window = ", quota: {algorithm: fixed_window}"
	const slow = "unit: hour, requests_per_unit: 1, quota: {burst: "
	for _, tt := range []struct{ reason, old, new, want string }{
		{"a burst that takes days to refill", slow + "100}", slow + "50}", "a/user from 100 to 50 tokens"},
		{"a budget keeps its usage", "unit: day, requests_per_unit: 7", "unit: day, requests_per_unit: 6", ""},
		{"a larger burst", slow + "50}", slow + "100}", ""},
		{"raised", "unit: day, requests_per_unit: 6", "unit: day, requests_per_unit: 7", ""},
		{"by the hour it is soon full again", "unit: hour, requests_per_unit: 7", "unit: hour, requests_per_unit: 6", ""},
		{"a small burst is soon full again", "unit: day, requests_per_unit: 900, quota: {burst: 9}", "unit: day, requests_per_unit: 900, quota: {burst: 5}", ""},
		{"a window keeps its count", "unit: day, requests_per_unit: 7" + window, "unit: day, requests_per_unit: 6" + window, ""},
		{"a new window begins a new count", "unit: day, requests_per_unit: 7", "unit: day, requests_per_unit: 6" + window, ""},
	} {
		if have := strings.Join(LoweredOnLeases(parse(tt.old), parse(tt.new)), "; "); have != tt.want {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}
