package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const caselessRules = `domain: a
descriptors:
  - {key: login, value: Root@Example.com, rate_limit: {unit: minute, requests_per_unit: 1}}
  - {key: login, value: "*@Staff.example.com", rate_limit: {unit: minute, requests_per_unit: 2}}
  - {key: login, ignore_case: true, rate_limit: {unit: minute, requests_per_unit: 5}}
  - {key: token, rate_limit: {unit: minute, requests_per_unit: 5}}
  - {key: mail, ignore_case: true, hash_value: true, detailed_metric: true,
     rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window}}}
  - key: org
    ignore_case: true
    value: Acme
    descriptors:
      - {key: user, ignore_case: true, rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window}}}
`

func caselessSet(t *testing.T, text string) *Set {
	t.Helper()
	set, err := Parse([]quota.Source{{Name: "a.yaml", Text: text}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestAllSpellingsHaveOneKey(t *testing.T) {
	set := caselessSet(t, caselessRules)
	if set.Needs() != quota.EnforcementVersion || len(LintDoubts(set)) > 0 {
		t.Errorf("the rules need version %d, and have the doubts %v", set.Needs(), LintDoubts(set))
	}
	for _, c := range []struct {
		entries []Entry
		rule    string
		key     quota.Key
	}{
		{[]Entry{{"login", " Ann@Example.com "}}, "a/login", "a|login=ann@example.com"},
		{[]Entry{{"login", "ROOT@example.com"}}, "a/login=root@example.com", "a|login=root@example.com"},
		{[]Entry{{"login", "Bo@STAFF.example.com "}}, "a/login=*@staff.example.com", "a|login=bo@staff.example.com"},
		{[]Entry{{"login", " "}}, "a/login", "a|login"},
		{[]Entry{{"token", "Ab "}}, "a/token", "a|token=Ab%20"},
		{[]Entry{{"mail", "Ann"}}, "a/mail", quota.Key("a|mail==" + Digest("ann"))},
		{[]Entry{{"user", "Ann"}, {"org", "ACME"}}, "a/org=acme|user", "a|org=acme|user=ann"},
	} {
		asked := slices.Clone(c.entries)
		set.Arrange("a", asked)
		for who, entries := range map[string][]Entry{
			"a request": set.Resolve("a", asked, nil), "a command": set.Readings("a", c.entries)[0],
		} {
			rule := set.Match("a", entries)
			if rule == nil || rule.ID != c.rule || rule.SingleKey("a", entries, 0) != c.key {
				t.Fatalf("%s has %v as %v with the rule %v, want %s", who, c.entries, entries, rule, c.key)
			}
		}
		if rule, _ := set.Explain("a", asked); rule == nil || rule.ID != c.rule {
			t.Errorf("%v is explained by %v", c.entries, rule)
		}
	}
}

func TestAnOverrideWithoutARuleIgnoresCaseToo(t *testing.T) {
	set := caselessSet(t, caselessRules)
	o, _ := NewOverride(5, UnitMinute)
	_, _, key := set.Overridden("a", set.Resolve("a", []Entry{{"page", "A"}, {"login", "Ann"}}, nil), o)
	if have := EntriesOf(key); have != "a|page=A|login=ann" {
		t.Errorf("have %s", have)
	}
}

func TestLogsAndMetricsShowTheDigestOfTheKey(t *testing.T) {
	entries := []Entry{{"mail", "Ann"}}
	rule := caselessSet(t, caselessRules).Match("a", entries)
	for _, have := range []string{rule.Shown(0, "Ann"), string(rule.AppendMetricValue(nil, entries))} {
		if !strings.HasSuffix(have, Digest("ann")) {
			t.Errorf("have %s", have)
		}
	}
}

func TestOnlyAValueThatChangesCostsMemory(t *testing.T) {
	set := caselessSet(t, caselessRules)
	entries := []Entry{{"login", "ann@example.com"}, {"token", "Ab"}}
	if n := testing.AllocsPerRun(10, func() { set.Resolve("a", entries, nil) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

func TestMistakesWithIgnoreCase(t *testing.T) {
	for descriptor, want := range map[string]string{
		"{key: login, value: root@example.COM}": "appears twice",
		"{key: login, value: ' '}":              "contains only whitespace",
		"{key: login, value: a＊}":               "reads as `*`",
		"{key: user, ignore_case: false}":       "which applies to the whole domain",
	} {
		_, err := Parse([]quota.Source{{Name: "a.yaml", Text: caselessRules + "  - " + descriptor}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", descriptor, err, want)
		}
	}
	doubts := LintDoubts(caselessSet(t, caselessRules+"  - {key: user}"))
	if len(doubts) != 1 || !strings.Contains(doubts[0].Message, "ignores case here too") {
		t.Errorf("have the doubts %v", doubts)
	}
}

func TestBlocksFromBeforeAndAfterDenyAllSpellings(t *testing.T) {
	before := caselessSet(t, withoutIgnoreCase())
	after := caselessSet(t, caselessRules)
	for _, c := range []struct {
		blockedUnder, askedUnder *Set
		key, asked               string
		want                     bool
	}{
		{after, after, "login", "aNN ", true},
		{before, after, "login", "aNN ", true},
		{before, before, "login", "aNN", false},
		{after, after, "login", "anne", false},
		{after, after, "token", "ann", false},
		{after, after, "mail", "aNN", true},
		{before, after, "mail", "Ann", true}, // a digest matches only the original case
	} {
		keys, err := c.blockedUnder.BlockKeys("a", []Entry{{c.key, "Ann"}})
		if err != nil {
			t.Fatal(err)
		}
		have := false
		blocks := new(Blocks).With(slices.Values([]quota.Block{{Key: keys[0]}}))
		blocks.EachUnder(c.askedUnder, "a", []Entry{{c.key, c.asked}}, func(quota.Block) bool {
			have = true
			return false
		})
		if have != c.want {
			t.Errorf("the block %s denies %q: %t", keys[0], c.asked, have)
		}
	}
}

func TestWhatAnEditToIgnoreCaseLeavesBehind(t *testing.T) {
	before := caselessSet(t, strings.ReplaceAll(withoutIgnoreCase(), "Acme", "acme"))
	after := caselessSet(t, caselessRules)
	changes := Diff(before, after)
	i := slices.IndexFunc(changes, func(c Change) bool { return c.RuleID == "a/login" })
	if want := "ignore_case none → login; " + usageCaseFolded; i < 0 || changes[i].Detail != want {
		t.Errorf("have %v, want %s", changes, want)
	}
	if KeepsClasses(before, after) {
		t.Error("nobody would look for stranded accounts")
	}
	edit := NewEdit(before, after, quota.NewestVersion)
	for key, want := range map[quota.Key]bool{
		"a|org=acme|user=ann": true, "a|org=acme|user=Ann": false, quota.Key("a|mail==" + Digest("Ann")): false,
	} {
		_, was := before.BudgetOf(key)
		if _, is := edit.Keeps(key, was); (is != nil) != want {
			t.Errorf("%s is kept: %t", key, is != nil)
		}
	}
	_, _, err := after.Replaced(quota.KeyLimit{Key: "a|login=Ann", Per: 60 * quota.Second})
	if err == nil || !strings.Contains(err.Error(), "ignore_case") {
		t.Errorf("a temporary limit of another spelling: have %v", err)
	}
}

func withoutIgnoreCase() string {
	return strings.ReplaceAll(caselessRules, "ignore_case: true", "shadow_mode: false")
}
