package rules

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// shadowDoubts warns about shadow rules that have both a budget and a rate limit. Such a rule is probably meant to bill
// overage, but its rate limit denies nothing either.
func (s *Set) shadowDoubts() (warnings Problems) {
	isQuota := func(l Limit) bool { return l.IsBudget() && !l.IsMeter() }
	isRate := func(l Limit) bool { return !l.IsBudget() }
	for _, r := range s.Rules() {
		if len(warnings) == strictyaml.MaxProblems {
			break
		}
		if !r.Shadow || !slices.ContainsFunc(r.Limits, isQuota) {
			continue
		}
		if i := slices.IndexFunc(r.Limits, isRate); i >= 0 {
			text := shadowedRateWarning(r, &r.Limits[i])
			warnings = append(warnings, Problem{File: r.File, Line: r.Line, Message: text})
		}
	}
	return warnings
}

func shadowedRateWarning(r *Rule, l *Limit) string {
	unit := l.Unit.String()
	if l.Multiplier > 1 {
		unit += fmt.Sprintf(", unit_multiplier: %d", l.Multiplier)
	}
	return fmt.Sprintf("`shadow_mode` covers all limits of %s, so its rate limit %s denies nothing. To serve overage "+
		"and still enforce rate limits, move them one level down, like `descriptors: [{key: limit, value: rate, "+
		"rate_limit: {unit: %s, requests_per_unit: %d}}]`, and send a second descriptor with the same keys "+
		"and limit=rate", quoted(r.ID), quoted(l.Name), unit, l.RequestsPerUnit)
}
