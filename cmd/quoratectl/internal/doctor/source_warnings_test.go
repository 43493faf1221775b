package doctor

import (
	"slices"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestTheWarningsOfARuleSourceAreListed(t *testing.T) {
	warnings := []string{"a.yaml:3: one", "a.yaml:9: two"}
	all := leaderChecks(Facts{
		Regions: &quoratev1.ListRegionsResponse{}, Rules: &quoratev1.GetRulesResponse{SourceWarnings: warnings},
	})
	isWarning := func(c check) bool { return c.OK && c.Advice != "" && slices.Equal(c.Details, warnings) }
	if !slices.ContainsFunc(all, isWarning) {
		t.Errorf("have %+v", all)
	}
	if have := checkSourceWarnings(nil); have != nil {
		t.Errorf("without rules: have %+v", have)
	}
}
