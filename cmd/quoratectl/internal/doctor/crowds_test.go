package doctor

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
)

func TestACrowdedRuleIsNamed(t *testing.T) {
	for _, crowded := range [][]string{nil, {"shop/ip"}} {
		report := Examine(Facts{
			Status:       health.Status{Nodes: []health.Node{{}, {CrowdedRules: crowded}}},
			RegionsError: errors.New("not asked"),
		})
		named := slices.ContainsFunc(report.Checks, func(c check) bool {
			return c.Check == "leases" && !c.OK && strings.Contains(c.Found, "rule shop/ip ")
		})
		if want := len(crowded) > 0; named != want {
			t.Errorf("with the crowded rules %v, the report is %+v", crowded, report.Checks)
		}
	}
}
