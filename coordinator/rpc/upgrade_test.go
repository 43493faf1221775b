package rpc

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAnUpgradeNamesTheRulesThatGetLocalFull(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "api.yaml", Text: `domain: api
descriptors:
- {key: bucket, rate_limit: {unit: minute, requests_per_unit: 60}}
- {key: written, rate_limit: {unit: minute, requests_per_unit: 60, quota: {on_store_failure: local}}}
- {key: window, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window}}}
- {key: budget, rate_limit: {unit: day, requests_per_unit: 60}}
- {key: closed, rate_limit: {unit: minute, requests_per_unit: 0}}
`}})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"These rules get `on_store_failure: local_full`: api/bucket."}
	if have := changedRules(set, quota.EnforcementVersion); !slices.Equal(have, want) {
		t.Errorf("have %q, want %q", have, want)
	}
	const bounded = "These rules get `on_store_failure: bounded`: api/bucket."
	if have := changedRules(set, quota.OutageVersion); !slices.Contains(have, bounded) {
		t.Errorf("have %q, want %q", have, bounded)
	}
}
