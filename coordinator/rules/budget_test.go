package rules

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const budgetRules = `domain: shop
descriptors:
  - key: user
    rate_limits:
      - {name: burst, unit: second, requests_per_unit: 10}
      - {name: bill, unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, time_zone: Europe/Berlin}}
  - {key: held, rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window, on_disconnect: hold}}}
  - {key: all, value: "*", share_threshold: true, rate_limit: {unit: day, requests_per_unit: 5}}
  - key: plan
    value: free
    descriptors: [{key: token, hash_value: true, rate_limit: {unit: week, requests_per_unit: 20, quota: {counter: plan}}}]
  - key: plan
    value: paid
    descriptors: [{key: token, value: "k*", hash_value: true, rate_limit: {unit: week, requests_per_unit: 500, quota: {counter: plan}}}]
  - {key: tier, value: banned, descriptors: [{key: token, hash_value: true, rate_limit: {unit: week, requests_per_unit: 0, quota: {counter: plan}}}]}
---
{domain: envoy, dialect: envoyproxy}
`

// These keys and classes are persisted by the coordinators and in Redis, so they must never change.
func TestTheCoordinatorFindsTheBudgetOfARequest(t *testing.T) {
	set, err := Parse([]quota.Source{{Text: budgetRules}})
	if err != nil {
		t.Fatal(err)
	}
	token := "shop|token==" + Digest("k1") + "##counter+plan"
	for _, c := range []struct {
		reason, domain, override string
		entries                  []Entry
		key, class               string
		calendar                 Calendar
		requests                 uint32
	}{
		{"a key has no window", "shop", "", []Entry{{"user", "a|n"}}, "shop|user=a%7Cn#bill", "shop/user#bill", "1 month Europe/Berlin", 1000},
		{"values share a key", "shop", "", []Entry{{"all", "x"}}, "shop|all=*", "shop/all=*#", "", 5},
		{"a counter has the smallest limit above 0", "shop", "", []Entry{{"plan", "free"}, {"token", "k1"}}, token, "shop##counter+plan", "", 20},
		{"a pattern is no fixed value", "shop", "", []Entry{{"plan", "paid"}, {"token", "k1"}}, token, "shop##counter+plan", "", 20},
		{"an override has its rule's windows", "shop", "7/month", []Entry{{"user", "ann"}}, "shop|user=ann##budget+2592000", "shop/user##budget+2592000", "1 month Europe/Berlin", 0},
		{"but only in the same period", "shop", "7/day", []Entry{{"user", "ann"}}, "shop|user=ann##budget+86400", "shop/user##budget+86400", "", 0},
		{"or those of the dialect", "envoy", "7/day", []Entry{{"a", "b"}}, "envoy|a=b##budget+86400", "envoy#override##budget+86400", "86400 second epoch", 0},
	} {
		var key quota.Key
		var requested *Limit
		if o, err := ParseOverride(c.override); err == nil {
			rule, l, k := set.Overridden(c.domain, c.entries, o)
			requested, key = rule.AsBudget(l, k)
		} else {
			rule := set.Match(c.domain, c.entries)
			last := len(rule.Limits) - 1
			requested = &rule.Limits[last]
			key = quota.Key(rule.AppendBudgetKey(nil, c.domain, c.entries, last))
		}
		_, l := set.BudgetOf(key)
		if string(key) != c.key || l == nil || l.Class() != c.class || requested.Class() != c.class ||
			l.Calendar() != c.calendar || l.RequestsPerUnit != c.requests {
			t.Errorf("%s: have the key %q, the class %q and the limit %v", c.reason, key, requested.Class(), l)
		}
		if d, err := DecodeBudgetKey(key); err != nil || d.Domain != c.domain {
			t.Errorf("%s: decoded %+v, %v", c.reason, d, err)
		}
	}
	for _, k := range []quota.Key{"shop|user=ann#burst", "shop|held=a", "shop|plan=free|token==" + quota.Key(Digest("k1")), "shop|user=ann##budget+60", "shop##counter+x", "x"} {
		if _, l := set.BudgetOf(k); l != nil {
			t.Errorf("%q is counted by %v, want no budget", k, l)
		}
	}
	if all := set.Budgets(); len(all) != 3 || all[0].Only != "" || all[1].Only != "shop|all=*" {
		t.Errorf("have the classes %+v", all)
	}
	if set.Needs() != quota.BudgetVersion {
		t.Errorf("a counter needs version %d", set.Needs())
	}
}

func TestACalendarHasTheWindowsOfItsLimit(t *testing.T) {
	for _, limit := range []string{
		"unit: day, quota: {algorithm: fixed_window, time_zone: America/New_York}", "unit: week, quota: {algorithm: fixed_window}",
		"unit: month, unit_multiplier: 3, quota: {algorithm: fixed_window}", "unit: year, quota: {algorithm: fixed_window, time_zone: Asia/Kolkata}",
		"unit: month, quota: {algorithm: fixed_window, align: epoch}", "unit: hour, unit_multiplier: 36, quota: {algorithm: fixed_window}",
	} {
		set, err := Parse(oneRule("", "rate_limit: {requests_per_unit: 1, "+limit+"}"))
		if err != nil {
			t.Fatal(err)
		}
		l := &set.Rules()[0].Limits[0]
		for days := range 800 {
			at := quota.Micros(time.Date(2027, 1, 1+days, 5, 0, 0, 0, time.UTC).UnixMicro())
			if have, err := set.Calendars()[0].At(at); err != nil || have != l.WindowAt(at) || have.Length() > l.LongestWindow() {
				t.Fatalf("%s, day %d: have %v, %v, want %v", limit, days, have, err, l.WindowAt(at))
			}
		}
	}
}

func TestBudgetAfter(t *testing.T) {
	set, err := Parse([]quota.Source{{Name: "api.yaml", Text: `domain: api
descriptors:
  - {key: rate, rate_limit: {unit: hour, requests_per_unit: 9}}
  - {key: bucket, rate_limit: {unit: day, requests_per_unit: 9}}
  - {key: fixed, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: fixed_window}}}
  - {key: sliding, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: sliding_window_log}}}
`}})
	if err != nil {
		t.Fatal(err)
	}
	set = set.With([]quota.KeyLimit{{Key: "api|bucket=bob", Reset: 7}, {Key: "api|fixed=bob##86400+86400", Reset: 8}})
	for old, want := range map[quota.Key]quota.Key{
		"api|rate=ann":                   "",
		"api|other=ann":                  "",
		"api|bucket=ann":                 "api|bucket=ann",
		"api|bucket=bob":                 "",
		"api|bucket=bob#*6":              "",
		"api|bucket=bob#*7":              "api|bucket=bob",
		"api|fixed=ann##86400+86400":     "api|fixed=ann",
		"api|fixed=bob##86400+86400":     "",
		"api|fixed=bob#*8#86400+86400":   "api|fixed=bob",
		"api|fixed=bob##172800+86400":    "api|fixed=bob",
		"api|sliding=ann##log+86400":     "api|sliding=ann",
		"api|rate=ann##override+60+5":    "",
		"api|rate=ann##override+86400+5": "api|rate=ann##budget+86400",
	} {
		have, chosen := set.BudgetAfter(old)
		if have != want || (chosen == quota.Whole(5)) != (want == "api|rate=ann##budget+86400") {
			t.Errorf("%s: have %q and %v, want %q", old, have, chosen, want)
		}
	}
}
