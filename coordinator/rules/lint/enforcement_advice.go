package lint

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

const day = 24 * time.Hour

// enforcementDoubts warns about rate limits that stay strict because they do not support the document's mode.
func enforcementDoubts(s *rules.Set) (warnings rules.Problems) {
	for _, r := range s.Rules() {
		document := r.DocumentEnforcement()
		for i := range r.Limits {
			l := &r.Limits[i]
			if l.IsBudget() || l.NamesEnforcement() || l.RequestsPerUnit == 0 || len(warnings) == strictyaml.MaxProblems {
				continue
			}
			if conflict := l.EnforcementConflict(document); conflict != "" {
				text := fmt.Sprintf("%s stays strict, because the document's `enforcement: %s` does not work %s. "+
					"To keep it strict, set `enforcement: strict` in its `quota`", limitName(r, l), document, conflict)
				warnings = append(warnings, rules.Problem{File: r.File, Line: r.Line, Message: text})
			}
		}
	}
	return warnings
}

// limitName names a limit in a warning.
func limitName(r *rules.Rule, l *rules.Limit) string {
	if l.Name == "" {
		return strictyaml.Quote(r.ID)
	}
	return strictyaml.Quote(r.ID + " (" + l.Name + ")")
}

// strictBudgetDoubts warns about limits of a day or more that are strict, although their document has another default.
func strictBudgetDoubts(s *rules.Set) (warnings rules.Problems) {
	for _, r := range s.Rules() {
		if r.DocumentEnforcement() == rules.EnforcementStrict {
			continue
		}
		for i := range r.Limits {
			l := &r.Limits[i]
			if !isStrictBudgetByDefault(l) || len(warnings) == strictyaml.MaxProblems {
				continue
			}
			if l.EnforcementConflict(r.DocumentEnforcement()) != "" && !l.IsBudget() {
				continue // enforcementDoubts has it
			}
			text := limitName(r, l) + " " + strictBudgetWarning(l, r.DocumentEnforcement())
			warnings = append(warnings, rules.Problem{File: r.File, Line: r.Line, Message: text})
		}
	}
	return warnings
}

// strictBudgetWarning says what follows from ignoring the document's mode, and how to choose one.
func strictBudgetWarning(l *rules.Limit, document rules.Enforcement) string {
	advice := "`enforcement: strict` to keep it strict"
	if l.IsBudget() { // one with `shape` or `on_disconnect: hold` can only be strict
		advice = localFirstBudgetAdvice(l) + ", or " + advice
	}
	if document == rules.EnforcementPerRegion {
		return "is global and stays strict, because the document's `enforcement: per_region` does not apply to limits " +
			"of a day or more: all regions share one count. To count in each region, use a period of less than a day. " +
			"Otherwise, in its `quota`, set " + advice
	}
	return "stays strict, because the document's `enforcement: local_first` does not apply to limits of a day or " +
		"more: a partitioned region can deny customers who have quota left. In its `quota`, set " + advice
}

// isStrictBudgetByDefault excludes the limits whose decisions do not depend on the enforcement mode.
func isStrictBudgetByDefault(l *rules.Limit) bool {
	if l.Rate.Per < quota.MicrosOf(day) || l.NamesEnforcement() || l.NeverDenies() {
		return false
	}
	return l.Prepaid() || l.RequestsPerUnit > 0
}

// localFirstBudgetAdvice returns the settings that make the budget local-first.
func localFirstBudgetAdvice(l *rules.Limit) string {
	if l.Prepaid() || l.InFixedWindows() {
		return "`enforcement: local_first`"
	}
	return "`algorithm: fixed_window, enforcement: local_first`"
}

// pageLoadBurst is the burst of requests to expect from a single page load.
const pageLoadBurst = 30

// SmallShares warns about per-client rate limits that default to strict and leave some region with a standing share so
// small that ordinary clients would wait for a cross-region call.
func SmallShares(s *rules.Set, regions quota.Shares) (warnings rules.Problems) {
	if len(regions) < 2 {
		return nil
	}
	isPerValue := func(d rules.Descriptor) bool { return d.PerValue }
	for _, r := range s.Rules() {
		if r.Shadow || !slices.ContainsFunc(r.Descriptors(), isPerValue) {
			continue
		}
		for i := range r.Limits {
			l := &r.Limits[i]
			text := smallShareWarning(l, regions)
			if text == "" {
				continue
			}
			if l.Name != "" {
				text = l.Name + ": " + text
			}
			warnings = append(warnings, rules.Problem{File: r.File, Line: r.Line, Message: strictyaml.Quote(r.ID) + " " + text})
		}
	}
	return warnings
}

// smallShareWarning returns a warning with a suggested fix if some region's share is too small, or else "".
func smallShareWarning(l *rules.Limit, regions quota.Shares) string {
	if l.NamesEnforcement() || l.Burst == 0 || l.Rate.Per >= quota.MicrosOf(day) || l.Shape {
		return ""
	}
	minShare := l.Burst
	minRegion := ""
	for _, r := range regions {
		weight, _ := l.WeightOf(r.Region, regions)
		if share := l.StandingShare(r.Region, regions).Burst; weight > 0 && share < minShare {
			minShare = share
			minRegion = r.Region
		}
	}
	if minRegion == "" || minShare >= pageLoadBurst*l.Cost(quota.Token) {
		return ""
	}
	advice := "`quota: {enforcement: local_first}`"
	if l.InFixedWindows() || l.Algorithm == rules.SlidingWindow {
		advice = "`quota: {algorithm: token_bucket, enforcement: local_first}`"
	}
	return fmt.Sprintf("leaves the region %s %d of %s; a client that sends more at once waits for another region, "+
		"and is denied if the gateway's timeout is too short for that. "+
		"Set %s, or `enforcement: strict` if the limit must never be exceeded", minRegion, minShare.Floor(), l, advice)
}
