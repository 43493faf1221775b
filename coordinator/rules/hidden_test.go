package rules

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestADescriptorThatCannotWorkGetsAWarning(t *testing.T) {
	for _, c := range []struct {
		first, second string
		want          string // the warning of the second, "" for none
	}{
		{"value: /api/*", "value: /api/login*", "`/api/login*` never matches, because `/api/*` on line 3 comes first"},
		{"value: '*'", "value: '*.pdf'", "`*.pdf` never matches"},
		{"value: /a/*/c*", "value: /a/b/*/c/*", "never matches"},
		{"value: /a/*", "value: /a/**", "never matches"},
		{"value: /API/*, ignore_case: true", "value: /api/v1/*, ignore_case: true", "never matches"},
		{"value: '*'", "hash_value: false", "`k` without a `value` never matches"},
		{"value: '*'", "range: '2001:db8::/32'", "`range: 2001:db8::/32` never matches"},
		{"value: '*'", "range: 10.9.0.1", "never matches"},
		{"value: 10.9.*", "range: 10.9.128.0/17", "the pattern `10.9.*` on line 3 takes precedence"},
		{"value: a", "value: ''", "an empty `value` matches every value of `k`"},
		{"value: a", "value: ", "an empty `value` matches every value of `k`"},

		{"value: /api/login*", "value: /api/*", ""},
		{"value: /api/*", "value: /api/login", ""},
		{"value: /api/*", "value: '*/login'", ""},
		{"value: /a*a", "value: /a*", ""},
		{"value: /api/*", "hash_value: false", ""},
		{"value: 10.9.*", "range: 10.8.0.0/15", ""},
		{"range: 10.0.0.0/8", "range: 10.9.0.0/16", ""},
	} {
		have := LintDoubts(parseDescriptors(t, fmt.Sprintf("- {key: k, %s}\n- {key: k, %s}", c.first, c.second)))
		switch {
		case c.want == "" && len(have) == 0:
		case c.want != "" && len(have) == 1 && have[0].Line == 4 && strings.Contains(have[0].Message, c.want):
		default:
			t.Errorf("%s, then %s: have %v, want %q", c.first, c.second, have, c.want)
		}
	}
}

func TestAHiddenPatternIsFoundAmongManyAndBelowTheTop(t *testing.T) {
	text := "- key: plan\n  descriptors:\n"
	for i := range 3 * maxUnindexedPatterns {
		text += fmt.Sprintf("  - {key: path, value: /v%d/*}\n", i)
	}
	text += "  - {key: path, value: /v7/*/edit}\n  - {key: file, value: /v8/a*}\n- {key: path, value: /v9/a*}\n"
	have := LintDoubts(parseDescriptors(t, text))
	if len(have) != 1 || !strings.Contains(have[0].Message, "`/v7/*/edit` never matches, because `/v7/*`") {
		t.Errorf("have %v", have)
	}
}

func TestAnEmptyValueExplainsADuplicate(t *testing.T) {
	for _, descriptors := range []string{"[{key: k}, {key: k, value: ''}]", "[{key: k, value: ''}, {key: k}]"} {
		_, err := Parse([]quota.Source{{Text: "{domain: a, descriptors: " + descriptors + "}"}})
		if err == nil || !strings.Contains(err.Error(), "An empty `value` matches every value") {
			t.Errorf("%s: have %v", descriptors, err)
		}
	}
}

func parseDescriptors(t testing.TB, descriptors string) *Set {
	t.Helper()
	sources := []quota.Source{{Name: "a.yaml", Text: "domain: shop\ndescriptors:\n" + descriptors}}
	set, _, err := Input{AllowIneffective: true}.Parse(sources)
	if err != nil {
		t.Fatal(err)
	}
	return set
}
