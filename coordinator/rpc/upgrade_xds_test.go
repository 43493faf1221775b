package rpc

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAnUpgradeNamesTheBudgetsFromXDSThatOverridesWillReplace(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "api.yaml", Text: `domain: api
descriptors:
- {key: hourly, rate_limit: {unit: hour, requests_per_unit: 60}}
- {key: daily, rate_limit: {unit: day, requests_per_unit: 60}}
`}})
	if err != nil {
		t.Fatal(err)
	}
	const server = "xds://envoy-gateway:18001"
	have := changedXDSRules(server, set, quota.OutageVersion)
	if len(have) != 1 || !strings.HasSuffix(have[0], "their usage omits those requests: api/daily.") {
		t.Errorf("have %q", have)
	}
	others := slices.Concat(
		changedXDSRules("/etc/quorate/rules", set, quota.OutageVersion),
		changedXDSRules(server, set, quota.StrictVersion),
	)
	if len(others) > 0 {
		t.Errorf("a directory or another version has %q", others)
	}
}
