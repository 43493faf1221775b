package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const planRules = `domain: api
descriptors:
- key: plan
  value: free
  descriptors:
  - {key: token, hash_value: true, rate_limit: {unit: month, requests_per_unit: 10, quota: {counter: calls}}}
- key: plan
  value: pro
  descriptors:
  - key: token
    hash_value: true
    rate_limits:
    - {name: fast, unit: minute, requests_per_unit: 600}
    - {name: month, unit: month, requests_per_unit: 99, quota: {counter: calls}}
- {key: model, rate_limit: {unit: day, quota: {meter: true}}}
- {key: ip, allow_override: false, rate_limit: {unit: second, requests_per_unit: 5}}
`

func parsePlanRules(t *testing.T) *Set {
	t.Helper()
	set, err := Accepted([]quota.Source{{Name: "api.yaml", Text: planRules}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestDescriptorsAndAccountsLeadToEachOther(t *testing.T) {
	set := parsePlanRules(t)
	entries := []Entry{{"plan", "pro"}, {"token", "secret"}}
	rule := set.Match("api", entries)
	descriptor := EntriesOf(rule.SingleKey("api", entries, 0))
	account := quota.Key(rule.AppendBudgetKey(nil, "api", entries, 1))
	if have := set.AccountsOf(descriptor); !slices.Equal(have, []quota.Key{account}) {
		t.Errorf("have the accounts %q, want %q", have, account)
	}
	if have := set.DescriptorsOf(account); len(have) != 2 || !slices.Contains(have, descriptor) {
		t.Errorf("have the descriptors %q, want %q and that of the other plan", have, descriptor)
	}
}

func TestParseRate(t *testing.T) {
	rule := parsePlanRules(t).Match("api", []Entry{{"plan", "pro"}, {"token", "t"}})
	for text, want := range map[string]string{
		"5000/minute": "5000/minute", "5_000 per 60s": "5000/minute", "5000": "has no period",
		"5/second": "use the period of 600 per minute", "5/month": "use the period of 600 per minute",
	} {
		kl, err := rule.ParseRate("api|x", text)
		have := RateText(kl)
		if err != nil {
			have = err.Error()
		}
		if !strings.Contains(have, want) {
			t.Errorf("%s: have %q, want %q", text, have, want)
		}
	}
}

func TestARateForADailyLimitIsSentToTheBudget(t *testing.T) {
	const doc = "{domain: api, descriptors: [{key: account, rate_limit: {unit: day, requests_per_unit: 20}}]}"
	set, err := Parse([]quota.Source{{Name: "api.yaml", Text: doc}})
	if err != nil {
		t.Fatal(err)
	}
	_, err = set.Match("api", []Entry{{"account", "big"}}).ParseRate("api|account=big", "60/day")
	if err == nil || !strings.Contains(err.Error(), "--limit 60") {
		t.Errorf("have %v, want the advice --limit 60", err)
	}
}

func TestRulesThatKeepLimitsBesideAnOverride(t *testing.T) {
	set := parsePlanRules(t)
	if set.Needs() != quota.InvoiceVersion {
		t.Errorf("a meter needs version %d", set.Needs())
	}
	for text, want := range map[string][]string{
		"1/hour": {"api/model", "api/plan=free|token", "api/plan=pro|token"},
		"1/day":  {"api/model", "api/plan=pro|token"},
	} {
		o, _ := ParseOverride(text)
		var have []string
		for _, r := range set.Rules() {
			if !r.NoOverride && len(o.Kept(r)) > 0 {
				have = append(have, r.ID)
			}
		}
		slices.Sort(have)
		if !slices.Equal(have, want) {
			t.Errorf("%s: have %q, want %q", text, have, want)
		}
	}
}
