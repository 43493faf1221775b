package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func parseWithQuota(unit, settings string) (*Set, error) {
	text := "{domain: a, descriptors: [{key: k, rate_limit: {unit: " + unit + ", requests_per_unit: 10, quota: {" +
		settings + "}}}]}"
	return Parse([]quota.Source{{Name: "a.yaml", Text: text}})
}

func TestThePolicyWithoutRedis(t *testing.T) {
	for _, tt := range []struct{ unit, settings, want string }{
		{"minute", "", "bounded"},
		{"minute", "algorithm: leaky_bucket", "bounded"},
		{"minute", "on_store_failure: local_full", "local_full"},
		{"minute", "on_store_failure: local", "local"},
		{"minute", "on_store_failure: deny", "deny"},
		{"minute", "enforcement: local_first", "local_full"},
		{"minute", "algorithm: fixed_window", "bounded"},
		{"month", "", "local"},
	} {
		set, err := parseWithQuota(tt.unit, tt.settings)
		if err != nil {
			t.Fatal(err)
		}
		if have := set.Rules()[0].Limits[0].StoreFailure(); have.String() != tt.want {
			t.Errorf("%+v: have %v", tt, have)
		}
	}
	zero := parseSingleRule(t, "", "unit: minute, requests_per_unit: 0").Rules()[0].Limits[0]
	if have := zero.StoreFailure(); have != OnStoreFailureLocal {
		t.Errorf("a limit of 0: have %v", have)
	}
}

func TestBoundedNeedsVersion13AndAStrictRateLimit(t *testing.T) {
	const bounded = "on_store_failure: bounded"
	set, err := parseWithQuota("minute", bounded)
	if err != nil || set.Needs() != quota.OutageVersion {
		t.Errorf("have %v, want rules that need version 13", err)
	}
	for unit, settings := range map[string]string{
		"second": ", enforcement: local_first", "minute": ", algorithm: fixed_window, enforcement: per_region", "month": "",
	} {
		if _, err := parseWithQuota(unit, bounded+settings); err == nil || !strings.Contains(err.Error(), "only with") {
			t.Errorf("%s%s: have %v", unit, settings, err)
		}
	}
}

func TestStrictWindowsAreBounded(t *testing.T) {
	for _, algorithm := range []string{"algorithm: fixed_window", "algorithm: sliding_window_log"} {
		for _, tt := range []struct{ written, want string }{
			{"", "bounded"},
			{", on_store_failure: bounded", "bounded"},
			{", on_store_failure: local", "local"},
			{", on_store_failure: local_full", "local_full"},
			{", on_store_failure: deny", "deny"},
			{", enforcement: per_region", "local_full"},
		} {
			set, err := parseWithQuota("minute", algorithm+tt.written)
			if err != nil {
				t.Fatal(err)
			}
			if have := set.Rules()[0].Limits[0].StoreFailure(); have.String() != tt.want {
				t.Errorf("%s %+v: have %v", algorithm, tt, have)
			}
			if needs := set.Needs() == quota.ServingVersion; needs != strings.Contains(tt.written, "bounded") {
				t.Errorf("%s%s needs version %d", algorithm, tt.written, set.Needs())
			}
		}
	}
}
