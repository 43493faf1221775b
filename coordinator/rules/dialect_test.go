package rules

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// oneRule returns a document with the top-level lines in head and a single descriptor with the given fields.
func oneRule(head, descriptor string) []quota.Source {
	return []quota.Source{{Name: "a.yaml", Text: "domain: a\n" + head + "descriptors:\n  - {key: user, " + descriptor + "}\n"}}
}

// describeCounting summarizes the settings of a limit that depend on the dialect.
func describeCounting(l *Limit) string {
	text := l.Algorithm.String()
	if l.InFixedWindows() {
		text += fmt.Sprintf(" %s, standing %d", l.Align, l.Standing)
	}
	if l.CountsDenied {
		text += ", counts denied to -" + l.SpentDebt().String()
	}
	return text
}

func TestDialectChoosesDefaults(t *testing.T) {
	const envoyproxy, window = "dialect: envoyproxy\n", "fixed_window epoch, standing 100000, counts denied to -50"
	limit := func(settings string) string { return "rate_limit: {requests_per_unit: 50, " + settings + "}" }
	for _, c := range []struct {
		reason, head, descriptor, want string
	}{
		{"no dialect, by the hour", "", limit("unit: hour"), "token_bucket"},
		{"no dialect, by the day", "", limit("unit: day"), "token_bucket"},
		{"a bucket on purpose", "", limit("unit: day, quota: {algorithm: token_bucket}"), "token_bucket"},
		{"nothing is admitted either way", "", "rate_limit: {requests_per_unit: 0, unit: day}", "token_bucket"},
		{"by the hour", envoyproxy, limit("unit: hour"), "token_bucket, counts denied to -50"},
		{"by the day", envoyproxy, limit("unit: day"), window},
		{"by the week", envoyproxy, limit("unit: week"), window},
		{"by the year", envoyproxy, limit("unit: year"), window},
		{"one of several", envoyproxy, "rate_limits: [{name: m, unit: month, requests_per_unit: 50}]", window},
		{"the rule says it", "", "dialect: envoyproxy, " + limit("unit: month"), window},
		{"the rule says otherwise", envoyproxy, "dialect: quorate, " + limit("unit: month"), "token_bucket"},
		{
			"its own algorithm", envoyproxy, limit("unit: day, quota: {algorithm: token_bucket}"),
			"token_bucket, counts denied to -50",
		},
		{
			"a named window keeps its keys", envoyproxy, limit("unit: day, quota: {algorithm: fixed_window}"),
			"fixed_window calendar, standing 100000, counts denied to -50",
		},
		{
			"its own alignment", envoyproxy, limit("unit: day, quota: {align: calendar, standing_share: 1}"),
			"fixed_window calendar, standing 1000000, counts denied to -50",
		},
		{
			"only buckets have a burst", envoyproxy, limit("unit: day, quota: {burst: 5}"),
			"token_bucket, counts denied to -50",
		},
		{
			"only buckets have overdrafts", envoyproxy, limit("unit: day, quota: {on_cold_start: admit}"),
			"token_bucket, counts denied to -50",
		},
		{"its own debt", envoyproxy, limit("unit: day, quota: {max_debt: 7}"), "token_bucket, counts denied to -7"},
		{"costs are not spent yet", envoyproxy, limit("unit: hour, quota: {settle: false}"), "token_bucket"},
		{"costs are never denied", envoyproxy, limit("unit: day, quota: {settle: true, max_debt: 7}"), "token_bucket"},
	} {
		set, err := Parse(oneRule(c.head, c.descriptor))
		if err != nil {
			t.Errorf("%s: %v", c.reason, err)
			continue
		}
		if have := describeCounting(&set.Rules()[0].Limits[0]); have != c.want || len(LintDoubts(set)) > 0 {
			t.Errorf("%s: have %q and doubts %v, want %q and none", c.reason, have, LintDoubts(set), c.want)
		}
		want := quota.FirstVersion
		if strings.Contains(c.head+c.descriptor, "dialect") {
			want = quota.DialectVersion
		}
		if set.Needs() != want {
			t.Errorf("%s: it needs version %d, want %d", c.reason, set.Needs(), want)
		}
	}
}

func TestDialectOfLimitsThatRequestsBring(t *testing.T) {
	set, err := Parse(oneRule("dialect: envoyproxy\n", "dialect: quorate, rate_limit: {unlimited: true}"))
	if err != nil {
		t.Fatal(err)
	}
	o, _ := ParseOverride("9/hour")
	for key, want := range map[string]string{"user": "token_bucket", "no rule": "token_bucket, counts denied to -9"} {
		if _, l, _ := set.Overridden("a", []Entry{{key, "ann"}}, o); describeCounting(l) != want {
			t.Errorf("%s: have %q, want %q", key, describeCounting(l), want)
		}
	}
}

func TestDiffShowsTheDialect(t *testing.T) {
	for unit, want := range map[string]string{
		"hour": "dialect none → envoyproxy",
		"day": "dialect none → envoyproxy; standing_share 0.9 → 0.1; algorithm token_bucket → fixed_window; align none → epoch; time_zone none → UTC; " +
			"existing usage still counts",
	} {
		sources := oneRule("", "rate_limit: {requests_per_unit: 5, unit: "+unit+"}")
		old, _ := Parse(sources)
		now, _, _ := DialectEnvoyproxy.Parse(sources)
		if have := Diff(old, now); len(have) != 1 || have[0].Detail != want {
			t.Errorf("%s: have %+v, want %q", unit, have, want)
		}
	}
}

func TestDialectIsStoredWithTheDocument(t *testing.T) {
	for _, c := range []struct{ reason, text, want string }{
		{"plain", "# why\ndomain: a\n", "# why\ndomain: a\ndialect: envoyproxy\n"},
		{"no last line end", "domain: a # why", "domain: a # why\ndialect: envoyproxy\n"},
		{"Windows", "\ufeffdomain: a\r\n", "\ufeffdomain: a\r\ndialect: envoyproxy\r\n"},
		{"old Mac", "domain: a\r---\rdomain: b\r", "domain: a\rdialect: envoyproxy\r---\rdomain: b\rdialect: envoyproxy\r"},
		{"indented", "---\n  domain: a\n...\n", "---\n  domain: a\n  dialect: envoyproxy\n...\n"},
		{"JSON", "{\n  \"domain\": \"a\"\n}\n", "{\"dialect\": \"envoyproxy\", \n  \"domain\": \"a\"\n}\n"},
		{"it has its own", "dialect: quorate\ndomain: a\n", "dialect: quorate\ndomain: a\n"},
		{
			"several", "domain: a\n---\ndomain: b\ndialect: quorate\n---\ndomain: c\n---\n# the end\n",
			"domain: a\ndialect: envoyproxy\n---\ndomain: b\ndialect: quorate\n---\ndomain: c\ndialect: envoyproxy\n---\n# the end\n",
		},
	} {
		given := []quota.Source{{Name: "a.yaml", Text: c.text}}
		set, stored, err := DialectEnvoyproxy.Parse(given)
		if err != nil || stored[0].Text != c.want || given[0].Text != c.text || set.Needs() != quota.DialectVersion {
			t.Errorf("%s: have %q and %v, want %q", c.reason, stored, err, c.want)
		}
		if _, stored, _ := DialectQuorate.Parse(given); !slices.Equal(stored, given) {
			t.Errorf("%s: the default dialect has changed the text to %q", c.reason, stored)
		}
	}
}

func TestDialectFitsEveryFormOfDocument(t *testing.T) {
	sources, _ := corpus(t, "2816024")
	sources = slices.DeleteFunc(sources, func(s quota.Source) bool { return s.Name == "zone.yaml" })
	_, stored, err := DialectEnvoyproxy.Parse(sources)
	if err != nil {
		t.Fatal(err)
	}
	set, reparsed, err := DialectEnvoyproxy.Parse(stored)
	if err != nil || !slices.Equal(reparsed, stored) {
		t.Fatalf("the stored documents change a second time: %v", err)
	}
	for _, r := range append(set.Unmatched(), set.Rules()...) {
		if r.dialect != DialectEnvoyproxy {
			t.Errorf("%s has the dialect %q", r.ID, r.dialect)
		}
	}
}

func TestDialectIsNotStoredWhereItWouldChangeAValue(t *testing.T) {
	text := "domain: a\ndescriptors:\n  - key: k\n    rate_limit: {unlimited: true}\n    value: |\n      without a line end"
	if _, stored, err := DialectEnvoyproxy.Parse([]quota.Source{{Text: text}}); err == nil ||
		!strings.Contains(err.Error(), "next to each `domain`") {
		t.Errorf("have %q and %v", stored, err)
	}
}

func TestDialectKeepsTheLines(t *testing.T) {
	const text = "domain: a\n---\ndomain: b\ndescriptors:\n  - {key: k, rate_limit: {unit: %s, requests_per_unit: 1}}\n"
	set, _, err := DialectEnvoyproxy.Parse([]quota.Source{{Text: fmt.Sprintf(text, "day")}})
	if err != nil || set.Rules()[0].Line != 5 {
		t.Errorf("have %+v and %v, want a rule on line 5", set.Rules(), err)
	}
	var problems Problems
	_, _, err = DialectEnvoyproxy.Parse([]quota.Source{{Text: fmt.Sprintf(text, "dais")}})
	if !errors.As(err, &problems) || problems[0].Line != 5 {
		t.Errorf("have %v, want a problem on line 5", err)
	}
}

// For any input, Parse either fails or returns documents that preserve the dialect.
func FuzzDialect(f *testing.F) {
	for _, text := range []string{"domain: a", "--- &a\n? domain\n: a\n...\n", "{domain: a}\n---\n <<: {domain: b}\r\n", "# \u2028\u0085\ndomain: a\n---\ndomain: b"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		set, stored, err := DialectEnvoyproxy.Parse([]quota.Source{{Text: text}})
		if err != nil {
			return
		}
		reparsed, err := Accepted(stored)
		if err != nil {
			t.Fatal(err)
		}
		for i, r := range reparsed.Unmatched() {
			if want := set.Unmatched()[i].dialect; r.dialect != want {
				t.Errorf("%s has the dialect %q in %q, want %q", r.Domain, r.dialect, stored[0].Text, want)
			}
		}
	})
}
