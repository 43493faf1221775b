package rules

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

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
		if have, chosen := set.BudgetAfter(old); have != want || (chosen == quota.Whole(5)) != (want == "api|rate=ann##budget+86400") {
			t.Errorf("%s: have %q and %v, want %q", old, have, chosen, want)
		}
	}
}
