package doctor

import quoratev1 "github.com/quorate/quorate/proto/quorate/v1"

// checkSourceWarnings lists what `rules validate` would say of rules from a directory or xDS, if anything.
func checkSourceWarnings(inEffect *quoratev1.GetRulesResponse) []check {
	warnings := inEffect.GetSourceWarnings()
	if len(warnings) == 0 {
		return nil
	}
	return []check{{
		Check: "rule_source", OK: true, Found: "some rules may not do what was meant", Details: warnings,
		Advice: "Correct them in the coordinators' directory, or at the xDS server",
	}}
}
