package rules

import (
	"fmt"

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

// strictBudgetDoubts warns about budgets in a local-first document that default to strict.
func (s *Set) strictBudgetDoubts() (warnings Problems) {
	for _, r := range s.Rules() {
		if r.enforcement != EnforcementLocalFirst {
			continue
		}
		for i := range r.Limits {
			l := &r.Limits[i]
			if !l.isStrictBudgetByDefault() || len(warnings) == strictyaml.MaxProblems {
				continue
			}
			text := fmt.Sprintf("%s stays strict, because the document's `enforcement: local_first` does not apply to "+
				"budgets: a partitioned region can deny customers who have quota left. In its `quota`, set %s, "+
				"or `enforcement: strict` to keep it strict", quoted(limitID(r, *l)), l.localFirstBudgetAdvice())
			warnings = append(warnings, Problem{File: r.File, Line: r.Line, Message: text})
		}
	}
	return warnings
}

// isStrictBudgetByDefault excludes meters and limits of 0, whose decisions do not depend on the enforcement mode.
func (l *Limit) isStrictBudgetByDefault() bool {
	if !l.IsBudget() || l.enforcementWritten || l.IsMeter() {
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
