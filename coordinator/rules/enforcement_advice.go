package rules

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// localFirstWindowAdvice suggests a replacement for a local-first window: a per-region window plus a global token
// bucket. A
// fixed window can admit twice its limit across a boundary, so its bucket needs twice the burst.
func (l *Limit) localFirstWindowAdvice() string {
	rate := fmt.Sprintf("unit: %s", l.Unit)
	if l.Multiplier > 1 {
		rate += fmt.Sprintf(", unit_multiplier: %d", l.Multiplier)
	}
	rate += fmt.Sprintf(", requests_per_unit: %d", l.RequestsPerUnit)
	burst := ""
	if l.InFixedWindows() {
		burst = fmt.Sprintf("burst: %d, ", 2*uint64(l.RequestsPerUnit))
	}
	window := fmt.Sprintf("{name: regional, %s, quota: {algorithm: %s, enforcement: per_region}}", rate, l.Algorithm)
	bucket := fmt.Sprintf("{name: global, %s, quota: {%senforcement: local_first}}", rate, burst)
	return fmt.Sprintf("`rate_limits: [%s, %s]`", window, bucket)
}

// enforcementDoubts warns about rate limits that stay strict because they do not support the document's mode.
func (s *Set) enforcementDoubts() (warnings Problems) {
	for r, l := range s.rates {
		if len(warnings) == strictyaml.MaxProblems {
			break
		}
		if l.enforcementWritten || l.RequestsPerUnit == 0 {
			continue
		}
		if conflict := l.enforcementConflict(r.enforcement); conflict != "" {
			text := fmt.Sprintf("%s stays strict, because the document's `enforcement: %s` does not work %s. "+
				"To keep it strict, set `enforcement: strict` in its `quota`", quoted(limitID(r, *l)), r.enforcement, conflict)
			warnings = append(warnings, Problem{File: r.File, Line: r.Line, Message: text})
		}
	}
	return warnings
}

// strictBudgetDoubts warns about limits of a day or more that are strict, although their document has another default.
func (s *Set) strictBudgetDoubts() (warnings Problems) {
	for _, r := range s.Rules() {
		if r.enforcement == EnforcementStrict {
			continue
		}
		for i := range r.Limits {
			l := &r.Limits[i]
			if !l.isStrictBudgetByDefault() || len(warnings) == strictyaml.MaxProblems {
				continue
			}
			if l.enforcementConflict(r.enforcement) != "" && !l.IsBudget() {
				continue // enforcementDoubts has it
			}
			text := quoted(limitID(r, *l)) + " " + l.strictBudgetWarning(r.enforcement)
			warnings = append(warnings, Problem{File: r.File, Line: r.Line, Message: text})
		}
	}
	return warnings
}

// strictBudgetWarning says what follows from ignoring the document's mode, and how to choose one.
func (l *Limit) strictBudgetWarning(document Enforcement) string {
	advice := "`enforcement: strict` to keep it strict"
	if l.IsBudget() { // one with `shape` or `on_disconnect: hold` can only be strict
		advice = l.localFirstBudgetAdvice() + ", or " + advice
	}
	if document == EnforcementPerRegion {
		return "is global and stays strict, because the document's `enforcement: per_region` does not apply to limits " +
			"of a day or more: all regions share one count. To count in each region, use a period of less than a day. " +
			"Otherwise, in its `quota`, set " + advice
	}
	return "stays strict, because the document's `enforcement: local_first` does not apply to limits of a day or " +
		"more: a partitioned region can deny customers who have quota left. In its `quota`, set " + advice
}

// isStrictBudgetByDefault excludes the limits whose decisions do not depend on the enforcement mode.
func (l *Limit) isStrictBudgetByDefault() bool {
	if l.Rate.Per < quota.MicrosOf(day) || l.enforcementWritten || l.NeverDenies() {
		return false
	}
	return l.prepaid || l.RequestsPerUnit > 0
}

// localFirstBudgetAdvice returns the settings that make the budget local-first.
func (l *Limit) localFirstBudgetAdvice() string {
	if l.prepaid || l.InFixedWindows() {
		return "`enforcement: local_first`"
	}
	return "`algorithm: fixed_window, enforcement: local_first`"
}

// pageLoadBurst is the burst of requests to expect from a single page load.
const pageLoadBurst = 30

// SmallShares warns about per-client rate limits that default to strict and leave some region with a standing share so
// small that ordinary clients would wait for a cross-region call.
func (s *Set) SmallShares(regions quota.Shares) (warnings Problems) {
	if len(regions) < 2 {
		return nil
	}
	for _, r := range s.Rules() {
		if r.Shadow || !slices.ContainsFunc(r.node.path(), (*node).identifiesCustomer) {
			continue
		}
		for i := range r.Limits {
			if text := r.Limits[i].smallShareWarning(regions); text != "" {
				name := quoted(r.ID) + " " + prefixOf(r.Limits[i].Name)
				warnings = append(warnings, Problem{File: r.File, Line: r.Line, Message: name + text})
			}
		}
	}
	return warnings
}

// NamesEnforcement reports whether the limit's enforcement mode is set explicitly. The default is strict.
func (l *Limit) NamesEnforcement() bool { return l.enforcementWritten }

// smallShareWarning returns a warning with a suggested fix if some region's share is too small, or else "".
func (l *Limit) smallShareWarning(regions quota.Shares) string {
	if l.enforcementWritten || l.Burst == 0 || l.Rate.Per >= quota.MicrosOf(day) || l.Shape {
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
	if l.windowed() {
		advice = "`quota: {algorithm: token_bucket, enforcement: local_first}`"
	}
	return fmt.Sprintf("leaves the region %s %d of %s; a client that sends more at once waits for another region, "+
		"and is denied if the gateway's timeout is too short for that. "+
		"Set %s, or `enforcement: strict` if the limit must never be exceeded", minRegion, minShare.Floor(), l, advice)
}
