package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const pathCounterRules = `
- {key: path, value: "*.php", rate_limit: &rate {unit: hour, requests_per_unit: 3}}
- key: path
  value: /auth/*
  rate_limits: [{name: rate, unit: hour, requests_per_unit: 3}, {name: plan, unit: month, requests_per_unit: 9}]
- {key: path, value: /Shop/*/Cart, rate_limit: *rate}
- {key: path, value: /peer/*, dialect: envoyproxy, rate_limit: *rate}
- {key: path, value: /reset/*, hash_value: true, rate_limit: *rate}
- {key: path, rate_limit: *rate}
- {key: user, rate_limit: *rate}`

// counterOf returns the key of a limit for a request, without its domain, and the limit's number.
func counterOf(t *testing.T, set *Set, cluster quota.ClusterVersion, e Entry, limit int) (string, uint32) {
	t.Helper()
	domain := set.Domains()[0]
	entries := set.Resolve(domain, []Entry{e}, nil)
	rule, entries := set.ForLimit(cluster, set.Match(domain, entries), entries, limit)
	key := rule.Key(domain, entries, limit)
	if _, l := set.LimitOf(key); l != &rule.Limits[limit] {
		t.Errorf("%v: the coordinators find the limit %v for %s", e, l, key)
	}
	return strings.TrimPrefix(EntriesOf(key), domain+"|"), rule.Limits[limit].RequestsPerUnit
}

func TestSpellingsOfAPathShareARateLimit(t *testing.T) {
	set := parseDescriptors(t, pathCounterRules)
	for sent, want := range map[Entry]string{
		{"path", "/auth/Token"}:    "path=/auth/token",
		{"path", "/AUTH/TOKEN"}:    "path=/auth/token",
		{"path", "/auth/CAFÉ"}:     "path=/auth/caf%C3%A9",
		{"path", "/shop/Ann/CART"}: "path=/Shop/ann/Cart",
		{"path", "/Other"}:         "path=/other",
		{"path", "/auth/x.Php"}:    "path=/auth/X.PHP",
		{"path", "/peer/Ann"}:      "path=/peer/Ann",
		{"path", "/reset/Ab"}:      "path=/reset/*=" + Digest("/reset/Ab"),
		{"user", "Ann"}:            "user=Ann",
	} {
		if have, _ := counterOf(t, set, quota.NewestVersion, sent, 0); have != want {
			t.Errorf("%v: have %s, want %s", sent, have, want)
		}
	}
	sent := Entry{"path", "/auth/Token"}
	if have, _ := counterOf(t, set, quota.NewestVersion, sent, 1); have != "path=/auth/Token" {
		t.Errorf("the account has moved to %s", have)
	}
	if have, _ := counterOf(t, set, quota.DefaultsVersion, sent, 0); have != "path=/auth/Token" {
		t.Errorf("beside older agents: have %s", have)
	}
}

func TestAStoredLimitAppliesToAllSpellingsOfItsPath(t *testing.T) {
	documents := parseDescriptors(t, pathCounterRules)
	limit := func(path string, index int, requests, end int64) quota.KeyLimit {
		entries := []Entry{{"path", path}}
		rule := documents.Match(documents.Domains()[0], entries)
		key := rule.SingleKey(rule.Domain, entries, index)
		per := rule.Limits[index].Rate.Per
		return quota.KeyLimit{Key: key, Requests: requests, Per: per, Expiry: quota.Expiry{At: end}}
	}
	set := documents.With([]quota.KeyLimit{
		limit("/auth/Ann", 0, 10, 0), limit("/auth/Bob", 0, 20, 0), limit("/auth/bob", 0, 30, 0),
		limit("/auth/Cy", 0, 40, 0), limit("/auth/cy", 0, 0, 99), limit("/auth/Di", 1, 50, 99),
	})
	for _, c := range []struct {
		sent    string
		limit   int
		counted string
		want    uint32
	}{
		{"/auth/Ann", 0, "/auth/Ann", 10}, {"/auth/ann", 0, "/auth/Ann", 10}, {"/auth/ANN", 0, "/auth/Ann", 10},
		{"/auth/Bob", 0, "/auth/Bob", 20}, {"/auth/bob", 0, "/auth/bob", 30},
		{"/auth/Cy", 0, "/auth/cy", 0},
		{"/auth/Di", 0, "/auth/di", 3}, {"/auth/Di", 1, "/auth/Di", 50}, {"/auth/di", 1, "/auth/di", 9},
	} {
		key, have := counterOf(t, set, quota.NewestVersion, Entry{"path", c.sent}, c.limit)
		if key != "path="+c.counted || have != c.want {
			t.Errorf("%s: have %d under %s, want %d under %s", c.sent, have, key, c.want, c.counted)
		}
	}
}

func TestAQueryOrATrailingSlashBringsNoFurtherCounter(t *testing.T) {
	set := parseDescriptors(t, pathCounterRules)
	for sent, want := range map[string]string{
		"/auth/token?a=1": "path=/auth/token",
		"/auth/Token/?a":  "path=/auth/token",
		"/auth/?a":        "path=/auth/",
		"/other//":        "path=/other",
		"/?a=1":           "path=/",
		"/x.php?a=1":      "path=/x.php",
		"/peer/a?b":       "path=/peer/a?b",
		"/auth/token?" + strings.Repeat("a", 300): "path=/auth/token",
	} {
		if have, _ := counterOf(t, set, quota.NewestVersion, Entry{"path", sent}, 0); have != want {
			t.Errorf("%.30s: have %s, want %s", sent, have, want)
		}
	}
	if have, _ := counterOf(t, set, quota.NewestVersion, Entry{"path", "/auth/a?b"}, 1); have != "path=/auth/a?b" {
		t.Errorf("the account has moved to %s", have)
	}
}
