package rules

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// windowWithBucket returns what to write in place of a window that should be local-first. The window limits each
// region, and the token bucket limits the sum. A fixed window admits twice its limit around its end, so its bucket
// needs twice the burst.
func (l *Limit) windowWithBucket() string {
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

// enforcementDoubts finds the rate limits that stay strict because they cannot have their document's enforcement.
func (s *Set) enforcementDoubts() (all Problems) {
	for r, l := range s.rates {
		if len(all) == strictyaml.MaxProblems {
			break
		}
		if l.enforcementWritten || l.RequestsPerUnit == 0 {
			continue
		}
		if obstacle := l.obstacleTo(r.enforcement); obstacle != "" {
			text := fmt.Sprintf("%s stays strict, because the document's `enforcement: %s` does not work %s. "+
				"To keep it strict, set `enforcement: strict` in its `quota`", quoted(limitID(r, *l)), r.enforcement, obstacle)
			all = append(all, Problem{File: r.File, Line: r.Line, Message: text})
		}
	}
	return all
}

// strictBudgetDoubts finds the budgets of a local-first document that name no enforcement, and so stay strict.
func (s *Set) strictBudgetDoubts() (all Problems) {
	for _, r := range s.Rules() {
		if r.enforcement != EnforcementLocalFirst {
			continue
		}
		for i := range r.Limits {
			l := &r.Limits[i]
			if !l.isStrictBudgetByDefault() || len(all) == strictyaml.MaxProblems {
				continue
			}
			text := fmt.Sprintf("%s stays strict, because the document's `enforcement: local_first` does not apply to "+
				"budgets: a partitioned region can deny customers who have quota left. In its `quota`, set %s, "+
				"or `enforcement: strict` to keep it strict", quoted(limitID(r, *l)), l.localFirstBudgetAdvice())
			all = append(all, Problem{File: r.File, Line: r.Line, Message: text})
		}
	}
	return all
}

// isStrictBudgetByDefault is false for a meter and for a limit of 0, whose answers do not depend on the enforcement.
func (l *Limit) isStrictBudgetByDefault() bool {
	if !l.IsBudget() || l.enforcementWritten || l.IsMeter() {
		return false
	}
	return l.prepaid || l.RequestsPerUnit > 0
}

// localFirstBudgetAdvice returns what makes a budget local-first.
func (l *Limit) localFirstBudgetAdvice() string {
	if l.prepaid || l.InFixedWindows() {
		return "`enforcement: local_first`"
	}
	return "`algorithm: fixed_window, enforcement: local_first`"
}
