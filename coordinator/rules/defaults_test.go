package rules

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func storedWithDefaults(t *testing.T, in Input, sources []quota.Source) []quota.Source {
	t.Helper()
	in.Defaults = &Defaults{}
	_, stored, err := in.Parse(sources)
	if err != nil {
		t.Fatalf("%s: %v", sources[0].Text, err)
	}
	return stored
}

func TestWhichLimitsBecomeWindows(t *testing.T) {
	for limit, want := range map[string]string{
		"unit: month": "fixed_window calendar",
		"unit: day, quota: {enforcement: local_first, time_zone: Europe/Berlin}": "fixed_window calendar",
		"unit: month, unit_multiplier: 3, quota: {}":                             "fixed_window calendar",
		"unit: day, unit_multiplier: 3, quota: {burst: 5}":                       "token_bucket calendar",
		"unit: hour": "token_bucket calendar",
		"unit: day, quota: {algorithm: token_bucket}": "token_bucket calendar",
		"unit: day, quota: {burst: 5}":                "token_bucket calendar",
		"unit: day, quota: {max_debt: 5}":             "token_bucket calendar",
		"unit: day, quota: {on_cold_start: admit}":    "token_bucket calendar",
		"unit: day, quota: {on_disconnect: hold}":     "token_bucket calendar",
		"unit: day, quota: {counter: bucket}":         "token_bucket calendar",
	} {
		sources := apiDocument("{key: user, rate_limit: {requests_per_unit: 9, " + limit + "}}, " +
			"{key: user, value: a*, rate_limit: {unit: day, requests_per_unit: 9, quota: {counter: bucket, max_debt: 1}}}")
		l := mustAccept(t, storedWithDefaults(t, Input{}, sources)).Rules()[0].Limits[0]
		if have := l.Algorithm.String() + " " + l.Align.String(); have != want {
			t.Errorf("%s: have %s, want %s", limit, have, want)
		}
	}
}

func TestDefaultsKeepTheLayoutOfTheText(t *testing.T) {
	for _, want := range []string{ // what is between « and » is added
		`# plans
domain: api
descriptors:
  - key: api_key # of a customer
    «hash_value: true
    »rate_limits:
      - name: plan
        «quota: {algorithm: fixed_window}
        »unit: month
        requests_per_unit: 5
      - {name: größe, unit: day, quota: {«counts: final, »meter: true}}
`,
		"\uFEFF" + `{"domain": "api", "descriptors": [{"key": "token", «"hash_value": true, »"rate_limit": ` +
			`{"unit": "day", «"quota": {"algorithm": "fixed_window"}, »"requests_per_unit": 5}}]}`,
		"domain: api\r\ndescriptors:\r\n- «hash_value: true\r\n  »key: token\r\n",
		`domain: api
descriptors:
- {key: a, rate_limit: &daily {unit: day, «quota: {algorithm: fixed_window}, »requests_per_unit: 5}}
- {key: b, rate_limit: *daily}
`,
	} {
		var given strings.Builder
		for part := range strings.SplitSeq(want, "»") {
			kept, _, _ := strings.Cut(part, "«")
			given.WriteString(kept)
		}
		want = strings.NewReplacer("«", "", "»", "").Replace(want)
		stored := storedWithDefaults(t, Input{}, []quota.Source{{Name: "api.yaml", Text: given.String()}})
		if stored[0].Text != want {
			t.Errorf("have\n%s\nwant\n%s", stored[0].Text, want)
		}
		if again := storedWithDefaults(t, Input{}, stored); !slices.Equal(again, stored) {
			t.Errorf("a second pass gives\n%s", again[0].Text)
		}
	}
}

func TestAnAliasDoesNotSpreadADefault(t *testing.T) {
	const text = `domain: api
descriptors:
- {key: a, rate_limit: &base {unit: month, requests_per_unit: 5, quota: &shared {on_store_failure: deny}}}
- {key: b, rate_limit: {unit: hour, requests_per_unit: 5, quota: *shared}}
- {key: c, rate_limit: {<<: *base, unit: minute}}
`
	stored := storedWithDefaults(t, Input{MergeDomains: true}, []quota.Source{{Name: "api.yaml", Text: text}})
	var have []bool
	for _, r := range mustAccept(t, stored).Rules() {
		have = append(have, r.Limits[0].InFixedWindows())
	}
	if want := []bool{true, false, false}; !slices.Equal(have, want) {
		t.Errorf("have windows %v, want %v:\n%s", have, want, stored[0].Text)
	}
}

func TestAllStoredRulesCanGetTheDefaults(t *testing.T) {
	files, err := filepath.Glob("testdata/stored/*/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("have %d files: %v", len(files), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		sources := []quota.Source{{Name: "stored.yaml", Text: string(text)}}
		old := mustAccept(t, sources)
		next, _, err := WithDefaults(old, sources)
		if err != nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		for _, change := range Diff(old, next) {
			if change.Kind != Changed || strings.Contains(change.Detail, usageLost) {
				t.Errorf("%s: %+v", file, change)
			}
		}
	}
}
