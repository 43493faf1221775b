package rpc

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// namedRules is how many rules a change of a version names.
const namedRules = 200

// changedRules says which rules mean something else from a version on, in the form of ClusterVersion.Changes.
func changedRules(set *rules.Set, v quota.ClusterVersion) (changes []string) {
	if v != quota.InvoiceVersion {
		return nil
	}
	for _, kind := range []struct {
		unit rules.Unit
		text string
	}{
		{rules.UnitMinute, "The budgets of these rules now count, and can deny, beside an override below a day: %s."},
		{rules.UnitDay, "The rates of these rules now count, and can deny, beside an override of a day or more: %s."},
	} {
		o, _ := rules.NewOverride(1, kind.unit) // which fails only for other units
		ids := set.KeepingLimits(o, v)
		if more := len(ids) - namedRules; more > 0 {
			ids = append(ids[:namedRules], fmt.Sprintf("and %d more", more))
		}
		if len(ids) > 0 {
			changes = append(changes, fmt.Sprintf(kind.text, strings.Join(ids, ", ")))
		}
	}
	return changes
}
