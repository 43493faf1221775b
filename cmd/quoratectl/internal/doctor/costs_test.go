package doctor

import (
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestRulesWithUndeclaredCostsAreNamedOnce(t *testing.T) {
	if have := checkCosts([]*quoratev1.Region{{Name: "eu"}}); have != nil {
		t.Errorf("without a report: have %+v", have)
	}
	have := checkCosts([]*quoratev1.Region{
		{Name: "eu", UndeclaredCosts: []string{"api/team"}},
		{Name: "us", UndeclaredCosts: []string{"api/org", "api/team"}},
	})
	if len(have) != 1 || !strings.HasSuffix(have[0].Found, "under api/org, api/team") ||
		!strings.Contains(have[0].Advice, "`costs: after`") {
		t.Errorf("have %+v", have)
	}
}
