package rules

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestDiff(t *testing.T) {
	const limit = "rate_limit: {unit: minute, requests_per_unit: 10}"
	doc := func(descriptors ...string) string {
		return "domain: d\ndescriptors:\n" + strings.Join(descriptors, "\n") + "\n"
	}
	for _, tt := range []struct {
		reason, old, new string
		want             []string
	}{
		{"nothing", doc("- {key: a, " + limit + "}"), doc("- {key: a, " + limit + "}"), nil},
		{"order, spelling and defaults that are written out", doc("- {key: a, "+limit+"}", "- {key: b, "+limit+"}"),
			doc("- {key: b, "+limit+"}", "- rate_limit: {requests_per_unit: 10, quota: {burst: 10, standing_share: 0.90}, unit: MINUTE}", "  key: 'a'"), nil},
		{"a new rule, a removed one", doc("- {key: a, " + limit + "}"), doc("- {key: b, shadow_mode: true, " + limit + "}"),
			[]string{"removed d/a: 10 per minute", "added d/b: 10 per minute; shadow_mode"}},
		{"rate and burst", doc("- {key: a, " + limit + "}"), doc("- {key: a, rate_limit: {unit: second, requests_per_unit: 5, unit_multiplier: 30, quota: {standing_share: 0, max_debt: 7, settle: true, weights: {eu: 2}}}}"),
			[]string{"changed d/a: limit 10 per minute → 5 per 30 seconds; burst 10 → 5; max_debt none → 7; settle none → true; standing_share 0.9 → 0; weight of eu none → 2"}},
		{"flags, names and metadata", doc("- {key: a, " + limit + "}"), doc("- {key: a, quota_mode: true, metadata: {b: 1, a: [x]}, rate_limit: {name: n, unit: minute, requests_per_unit: 10, replaces: [{name: z}, {name: y}]}}"),
			[]string{"changed d/a: name none → n; replaces none → y, z; quota_mode none → true; metadata none → map[a:[x] b:1]"}},
		{"limits by name", doc("- {key: a, rate_limits: [{name: s, unit: second, requests_per_unit: 1}, {name: m, unit: minute, requests_per_unit: 2}]}"),
			doc("- {key: a, rate_limits: [{name: m, unit: minute, requests_per_unit: 3, quota: {burst: 2}}, {name: s, unit: second, requests_per_unit: 1}]}"),
			[]string{"changed d/a: m: limit 2 per minute → 3 per minute"}},
		{"a limit gets a name, and admits everything without the coordinators", doc("- {key: a, " + limit + "}"),
			doc("- {key: a, rate_limits: [{name: m, unit: minute, requests_per_unit: 10, quota: {on_disconnect: allow}}]}"),
			[]string{
				"changed d/a: limit 10 per minute → none; to keep its counters, add `was: \"\"` to the `quota` of the limit `m`",
				"changed d/a: m: limit none → 10 per minute; on_disconnect none → allow",
			}},
		{"one limit in the place of two", doc("- {key: a, rate_limits: [{name: s, unit: second, requests_per_unit: 1}, {name: m, unit: month, requests_per_unit: 2, quota: {algorithm: fixed_window}}]}"),
			doc("- {key: a, " + limit + "}"), []string{"changed d/a: limit none → 10 per minute", "changed d/a: m: limit 2 per month → none", "changed d/a: s: limit 1 per second → none"}},
		{"two limits that change, and a new one", doc("- {key: a, rate_limits: [{name: s, unit: second, requests_per_unit: 1}, {name: m, unit: minute, requests_per_unit: 2}]}"),
			doc("- {key: a, rate_limits: [{name: s, unit: second, requests_per_unit: 3}, {name: m, unit: minute, requests_per_unit: 4}, {name: d, unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window}}]}"),
			[]string{"changed d/a: d: limit none → 5 per day; algorithm none → fixed_window", "changed d/a: m: limit 2 per minute → 4 per minute; burst 2 → 4", "changed d/a: s: limit 1 per second → 3 per second; burst 1 → 3"}},
		{"a leaky bucket, and a shaped one", doc("- {key: a, "+limit+"}", "- {key: b, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: leaky_bucket, shape: true}}}"),
			doc("- {key: a, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: leaky_bucket}}}", "- {key: b, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: leaky_bucket, shape: false}}}"),
			[]string{"changed d/a: algorithm token_bucket → leaky_bucket", "changed d/b: shape true → none"}},
		{"a new shaped rule", doc("- {key: z, " + limit + "}"), doc("- {key: z, "+limit+"}", "- {key: a, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: leaky_bucket, shape: true}}}", "- {key: b, rate_limits: [{name: s, unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket}}]}"),
			[]string{"added d/a: 10 per minute; algorithm leaky_bucket; shape", "added d/b: s: 1 per second; s: algorithm leaky_bucket"}},
		{"sharing further up the path", doc("- {key: a, value: x*, descriptors: [{key: b, " + limit + "}]}"), doc("- {key: a, value: x*, share_threshold: true, descriptors: [{key: b, " + limit + "}]}"),
			[]string{"changed d/a=x*|b: share_threshold none → x*"}},
		{"a value that is exempt from the rule beside it", doc("- {key: a, " + limit + "}"), doc("- {key: a, "+limit+"}", "- {key: a, value: x}"),
			[]string{"added d/a=x: no limit, so what it matches is not limited"}},
		{"patterns that cannot both fit may trade places", doc("- {key: a, value: x*, "+limit+"}", "- {key: a, value: y*, "+limit+"}"), doc("- {key: a, value: y*, "+limit+"}", "- {key: a, value: x*, "+limit+"}"), nil},
		{"patterns that can may not", doc("- {key: a, value: x*, "+limit+"}", "- {key: a, value: '*y', "+limit+"}"), doc("- {key: a, value: '*y', "+limit+"}", "- {key: a, value: x*, "+limit+"}"),
			[]string{"changed d/a=*y: is now matched before d/a=x*"}},
		{"another domain", doc("- {key: a, " + limit + "}"), "domain: e\n", []string{"removed d/a: 10 per minute", "added e: a domain without rules"}},
		{"K91 limits of requests are ignored", doc("- {key: a, "+limit+"}", "- {key: b, "+limit+"}"), doc("- {key: a, allow_override: false, "+limit+"}", "- {key: b, "+limit+"}", "- {key: c, allow_override: false, "+limit+"}"),
			[]string{"changed d/a: allow_override none → false", "added d/c: 10 per minute; allow_override false"}},
		{"limits of requests that no rule matches are ignored", doc("- {key: a, " + limit + "}"), "allow_override: false\n" + doc("- {key: a, allow_override: true, "+limit+"}"),
			[]string{"added d#override: limit overrides are ignored for requests that match no rule"}},
		{"another time zone, and another algorithm", doc("- {key: a, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: fixed_window}}}", "- {key: b, "+limit+"}"),
			doc("- {key: a, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: fixed_window, time_zone: Europe/Berlin}}}", "- {key: b, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}"),
			[]string{"changed d/a: time_zone UTC → Europe/Berlin; existing usage still counts", "changed d/b: standing_share 0.9 → 0.1; algorithm token_bucket → sliding_window_log; existing usage no longer counts"}},
		{"an unlimited rule", doc("- {key: a, " + limit + "}"), doc("- {key: a, rate_limit: {unlimited: true}}"),
			[]string{"changed d/a: unlimited none → true; limit 10 per minute → none"}},
	} {
		var have []string
		for _, c := range Diff(load(t, tt.old), load(t, tt.new)) {
			have = append(have, c.Kind.String()+" "+c.RuleID+": "+c.Detail)
		}
		if !slices.Equal(have, tt.want) {
			t.Errorf("%s:\nhave %q\nwant %q", tt.reason, have, tt.want)
		}
	}
	if have := Diff(nil, load(t, doc("- {key: a, "+limit+"}"))); len(have) != 1 || have[0].Kind != Added {
		t.Errorf("from nothing: have %v, want one added rule", have)
	}
}

func TestSummaryHasTheOldAndTheNewRate(t *testing.T) {
	set := func(text string) *Set { return load(t, "domain: d\ndescriptors: ["+text+"]\n") }
	const a10 = "{key: a, rate_limit: {unit: minute, requests_per_unit: 10}}"
	for _, tt := range []struct{ reason, old, new, want string }{
		{"nothing", a10, a10, "text only"},
		{"a rate", a10, "{key: a, rate_limit: {unit: hour, requests_per_unit: 20}}", "~ d/a: 10 per minute → 20 per hour"},
		{"something else", a10, "{key: a, shadow_mode: true, rate_limit: {unit: minute, requests_per_unit: 10}}", "~ d/a: shadow_mode none → true"},
		{"one of two limits", "{key: a, rate_limits: [{name: s, unit: second, requests_per_unit: 1}, {name: m, unit: minute, requests_per_unit: 2}]}",
			"{key: a, rate_limits: [{name: s, unit: second, requests_per_unit: 1}, {name: m, unit: minute, requests_per_unit: 3}]}", "~ d/a: m: 2 per minute → 3 per minute"},
		{"another rule", a10, "{key: b, rate_limit: {unit: minute, requests_per_unit: 10}}", "- d/a, + d/b"},
		{"much", a10, "{key: a, metadata: {k: " + strings.Repeat("x", 100) + "}, rate_limit: {unit: minute, requests_per_unit: 10}}",
			"~ d/a: metadata none → map[k:" + strings.Repeat("x", 57) + "…"},
	} {
		if have := Summary(Diff(set(tt.old), set(tt.new))); have != tt.want {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}

// A set differs from itself in nothing, and from every other reading of its
// document neither.
func TestASetDoesNotDifferFromItself(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := randomTree(t).document()
		if have := Diff(load(t, text), load(t, text)); len(have) > 0 {
			t.Fatalf("have %v", have)
		}
	})
}
