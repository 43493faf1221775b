package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func part(file, head, key string) quota.Source {
	return quota.Source{
		Name: file, Text: head + "\ndescriptors:\n  - {key: " + key + ", rate_limit: " + onePerHour + "}\n",
	}
}

func idsOf(t *testing.T, sources []quota.Source) string {
	t.Helper()
	set, err := Parse(sources)
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, r := range set.Rules() {
		ids = append(ids, r.ID)
	}
	return strings.Join(ids, " ")
}

func TestPartsOfADomainJoin(t *testing.T) {
	set, err := Parse([]quota.Source{
		part("a", "domain: d\nmerge: true\nallow_override: false", "team"), part("b", "domain: d", "token, hash_value: true"), part("c", "domain: d\nmerge: yes", "ip"),
	})
	if err != nil {
		t.Fatal(err)
	}
	for key, noOverride := range map[string]bool{"team": true, "token": false, "ip": false} {
		if r := set.Match("d", []Entry{{key, "x"}}); r == nil || r.NoOverride != noOverride {
			t.Errorf("%s: have %+v, want a rule with the allow_override of its own document", key, r)
		}
	}
	if _, trace := set.Explain("d", []Entry{{"token", "secret"}}); strings.Contains(strings.Join(trace, ""), "secret") {
		t.Errorf("a value that a later document hides is shown: %q", trace)
	}
	if !set.Unmatched()[0].NoOverride || set.Needs() != quota.CustomerVersion {
		t.Errorf("have %+v and version %d, want no overrides without a rule, and %d", set.Unmatched()[0], set.Needs(), quota.CustomerVersion)
	}
	_, err = Parse([]quota.Source{part("a", "domain: d", "ip"), part("b", "domain: d\nmerge: true", "ip")})
	if err == nil || !strings.Contains(err.Error(), "b:4:11: the descriptor `ip` appears twice at this level; it is already at a:3") {
		t.Errorf("one descriptor in two documents: have %v", err)
	}
}

func TestMergeDomainsIsStoredWithTheDocuments(t *testing.T) {
	two := part("a", "domain: d", "team")
	two.Text += "---\n" + part("", "domain: d", "ip").Text
	_, stored, err := Input{MergeDomains: true, Dialect: DialectEnvoyproxy}.Parse([]quota.Source{
		two, {Name: "b", Text: `{"domain": "d", "descriptors": [{"key": "user", "rate_limit": {"unlimited": true}}]}`},
	})
	if err != nil {
		t.Fatal(err)
	}
	if have, want := idsOf(t, stored), "d/team d/ip d/user"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

func TestAPartReplacesOnlyThatOfItsFile(t *testing.T) {
	const merge = "domain: d\nmerge: true"
	mixed := part("c", merge, "c")
	mixed.Text += "---\n" + part("", "domain: e", "e").Text
	current := []quota.Source{part("a", "domain: d", "a"), part("b", merge, "b"), mixed}
	for _, tt := range []struct {
		reason string
		given  quota.Source
		want   string
	}{
		{"a new part", part("z", merge, "new"), "d/a d/b d/c e/e d/new"},
		{"a part is edited", part("b", merge, "new"), "d/a d/new d/c e/e"},
		{"the document that is no part, under any name", part("z", "domain: d", "new"), "d/b d/c e/e d/new"},
		{"a document becomes a part", part("a", merge, "new"), "d/new d/b d/c e/e"},
		{"the file of a part has another domain, too", part("c", "# ours\n---\n"+merge, "new"), "d/a d/b e/e d/new"},
	} {
		once, err := Merge(current, []quota.Source{tt.given})
		if err != nil {
			t.Fatal(err)
		}
		if have := idsOf(t, once); have != tt.want {
			t.Errorf("%s: have %s, want %s", tt.reason, have, tt.want)
		}
		if twice, err := Merge(once, []quota.Source{tt.given}); err != nil || !slices.Equal(once, twice) {
			t.Errorf("%s, again: have %q, %v, want %q", tt.reason, twice, err, once)
		}
	}
}
