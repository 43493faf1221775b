package doctor

import (
	"github.com/quorate/quorate/cmd/quoratectl/internal/limitview"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkUnlikelyLimits warns about temporary limits that requests are unlikely to meet, if there are any.
func checkUnlikelyLimits(inEffect *quoratev1.GetRulesResponse, limits []*quoratev1.TemporaryLimit) []check {
	if len(limits) == 0 {
		return nil
	}
	set, err := rules.Accepted(protoconv.ToSources(inEffect.GetSources()))
	if err != nil {
		return nil // the rules use features of a newer release
	}
	warnings := limitview.UnlikelyLimits(limits, set)
	if len(warnings) == 0 {
		return nil
	}
	return []check{{
		Check: "limits", OK: true, Found: "requests are unlikely to meet these temporary limits", Details: warnings,
		Advice: "Remove those that were mistakes with `quoratectl limits rm`",
	}}
}
