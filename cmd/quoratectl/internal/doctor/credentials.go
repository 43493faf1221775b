package doctor

import (
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkCredentials warns about keys that look like credentials and are counted in plain text, if there are any.
func checkCredentials(inEffect *quoratev1.GetRulesResponse) []check {
	set, err := rules.Accepted(protoconv.ToSources(inEffect.GetSources()))
	if err != nil {
		return nil // the rules use features of a newer release
	}
	keys := set.ClearCredentials()
	if len(keys) == 0 {
		return nil
	}
	return []check{{
		Check: "credentials", OK: true, Found: "the values of these keys are stored in plain text", Details: keys,
		Advice: "If they are secrets, set `hash_value: true` in their descriptors, which restarts their counters. " +
			"If not, set `hash_value: false`",
	}}
}
