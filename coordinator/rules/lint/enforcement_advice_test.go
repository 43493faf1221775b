package lint

import (
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func parseSingleRule(t *testing.T, head, limit string) *rules.Set {
	t.Helper()
	text := "domain: a\n" + head + "\ndescriptors:\n- {key: ip, rate_limit: {" + limit + "}}\n"
	set, err := rules.Parse([]quota.Source{{Name: "a.yaml", Text: text}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

const (
	tenPerMinute = "unit: minute, requests_per_unit: 10"
	window       = tenPerMinute + ", quota: {algorithm: fixed_window}"
	monthly      = "unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window}"
)

func TestTheAdviceForALocalFirstWindowIsAValidRule(t *testing.T) {
	const rate = "unit: minute, unit_multiplier: 5, requests_per_unit: 10"
	advice := regexp.MustCompile("`(rate_limits: .*?)`")
	parse := func(limits string) (*rules.Set, error) {
		return rules.Parse([]quota.Source{{Text: "{domain: a, descriptors: [{key: ip, " + limits + "}]}"}})
	}
	for algorithm, burst := range map[string]uint64{"fixed_window": 20, "sliding_window_log": 10} {
		limit := rate + ", quota: {algorithm: " + algorithm
		warnings := Doubts(parseSingleRule(t, "enforcement: local_first", limit+"}"))
		_, refusal := parse("rate_limit: {" + limit + ", enforcement: local_first}}")
		if len(warnings) != 1 || refusal == nil {
			t.Fatalf("%s: have the warnings %v and the refusal %v", algorithm, warnings, refusal)
		}
		for _, text := range []string{warnings[0].Message, refusal.Error()} {
			found := advice.FindStringSubmatch(text)
			if found == nil {
				t.Fatalf("no advice in %q", text)
			}
			set, err := parse(found[1])
			if err != nil {
				t.Fatalf("%s: %v", found[1], err)
			}
			limits := map[string]rules.Limit{}
			for _, l := range set.Rules()[0].Limits {
				limits[l.Name] = l
			}
			regional := limits["regional"]
			global := limits["global"]
			if regional.Algorithm.String() != algorithm || regional.Enforcement != rules.EnforcementPerRegion {
				t.Errorf("%s has no window for each region", found[1])
			}
			if global.Enforcement != rules.EnforcementLocalFirst || global.Burst != quota.Whole(burst) ||
				global.Multiplier != 5 {
				t.Errorf("%s has no local-first bucket with a burst of %d", found[1], burst)
			}
		}
	}
}

func TestLimitsThatAreStrictOnPurposeGetNoWarning(t *testing.T) {
	for _, limit := range []string{
		tenPerMinute + ", quota: {algorithm: fixed_window, enforcement: strict}",
		"unit: month, requests_per_unit: 9, quota: {algorithm: fixed_window, enforcement: strict}",
		"unit: month, requests_per_unit: 0, quota: {algorithm: fixed_window}",
		"unit: month, quota: {meter: true}",
	} {
		if have := Doubts(parseSingleRule(t, "enforcement: local_first", limit)); len(have) > 0 {
			t.Errorf("%s: %v", limit, have)
		}
	}
}

func TestABudgetThatStaysStrictGetsAWarningWhoseAdviceSilencesIt(t *testing.T) {
	advice := regexp.MustCompile("stays strict.* set `(.*?)`, or `(.*?)`")
	adviceFor := func(document, limit string) []string {
		for _, warning := range Doubts(parseSingleRule(t, document, limit)) {
			if found := advice.FindStringSubmatch(warning.Message); found != nil {
				return found[1:]
			}
		}
		return nil
	}
	for _, limit := range []string{
		"unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window}",
		"unit: day, requests_per_unit: 100, quota: {}",
		"unit: hour, unit_multiplier: 24, requests_per_unit: 100, quota: {}",
		"quota: {prepaid: true}",
	} {
		if adviceFor("enforcement: strict", limit) != nil {
			t.Errorf("%s gets a warning in a strict document", limit)
		}
		for _, document := range []string{"enforcement: local_first", "enforcement: per_region"} {
			choices := adviceFor(document, limit)
			if choices == nil {
				t.Errorf("%s gets no warning under %s", limit, document)
			}
			for _, keys := range choices {
				corrected := strings.Replace(limit, "{", "{"+keys+", ", 1)
				if adviceFor(document, corrected) != nil {
					t.Errorf("%s still gets a warning under %s", corrected, document)
				}
			}
		}
	}
}

func TestEveryDailyLimitThatIgnoresItsDocumentGetsOneWarning(t *testing.T) {
	for _, mode := range []string{"per_region", "local_first"} {
		for _, keys := range []string{
			"algorithm: fixed_window", "algorithm: sliding_window_log", "algorithm: token_bucket, on_disconnect: hold",
			"algorithm: leaky_bucket, shape: true",
		} {
			have := Doubts(parseSingleRule(t, "enforcement: "+mode, "unit: day, requests_per_unit: 9, quota: {"+keys+"}"))
			if len(have) != 1 || !strings.Contains(have[0].Message, "`enforcement: "+mode+"` does not") {
				t.Errorf("%s under %s: have %v", keys, mode, have)
			}
		}
	}
}

func TestTheWarningOfASmallShareNamesTheGatewayTimeout(t *testing.T) {
	set := parseSingleRule(t, "", "unit: minute, requests_per_unit: 3")
	have := SmallShares(set, quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}})
	if len(have) != 1 || !strings.Contains(have[0].Message, "is denied if the gateway's timeout is too short") {
		t.Errorf("have %v", have)
	}
}

func TestSmallShares(t *testing.T) {
	three := quota.Shares{{Region: "ap", Weight: 1}, {Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	draining := append(three[:3:3], quota.Share{Region: "za"})
	for reason, c := range map[string]struct {
		head, limit string
		regions     quota.Shares
		want        string
	}{
		"a small bucket":       {"", tenPerMinute, three, "leaves the region ap 3 of 10 per minute"},
		"a window":             {"", window, three, "`quota: {algorithm: token_bucket, enforcement: local_first}`"},
		"a large bucket":       {"", "unit: second, requests_per_unit: 100", three, ""},
		"strict on purpose":    {"enforcement: strict", tenPerMinute, three, ""},
		"local first":          {"enforcement: local_first", tenPerMinute, three, ""},
		"a budget":             {"", monthly, three, ""},
		"one region":           {"", tenPerMinute, three[:1], ""},
		"a region that drains": {"", "unit: second, requests_per_unit: 100", draining, ""},
	} {
		have := SmallShares(parseSingleRule(t, c.head, c.limit), c.regions)
		if (len(have) > 0) != (c.want != "") || len(have) > 0 && !strings.Contains(have[0].Message, c.want) {
			t.Errorf("%s: have %v, want %q", reason, have, c.want)
		}
	}
}
