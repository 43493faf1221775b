package console

import (
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// factsOfRate lists the figures of a rate limit. now is a Unix time.
func factsOfRate(l *quoratev1.ExplainedLimit, a *quoratev1.ActivityResponse, now int64) (facts []detail) {
	switch l.GetEnforcement() {
	case rules.EnforcementPerRegion.String():
		return []detail{{"Per region", "each region counts independently"}}
	case rules.EnforcementLocalFirst.String():
		return []detail{{"Local-first", "each region admits the whole limit, and any overshoot is repaid afterwards"}}
	}
	if l.LeftMicrotokens != nil {
		left := max(0, quota.Tokens(l.GetLeftMicrotokens()).Floor())
		facts = append(facts, detail{"Left", number(float64(left)) + " across all regions"})
	}
	for _, t := range l.GetTemporary() {
		if later := t.GetMoreFromS(); later > now {
			facts = append(facts, detail{"Raised", "part of the increase applies only by " + clock(later+59) +
				"; `quoratectl limits reset` applies it now"})
		}
	}
	if names, kept := partitioned(a); len(names) > 0 && a.GetChart().GetRatePerS() > 0 {
		share := percent(kept / a.GetChart().GetRatePerS())
		facts = append(facts, detail{"Partitioned", strings.Join(names, ", ") + ", with " + share + " of the limit"})
	}
	return facts
}

// isSpentRate reports whether l is a rate limit that some region's dry run finds exhausted.
func isSpentRate(l *quoratev1.ExplainedLimit) bool {
	for _, d := range l.GetDemand() {
		if d.GetVerdict().GetReason() == "global_exhausted" {
			return l.GetBudget() == nil
		}
	}
	return false
}
