package rpc

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// namedRules is how many rules a change of a version names.
const namedRules = 200

// changedRules says which rules mean something else from a version on, in the form of ClusterVersion.Changes.
func changedRules(set *rules.Set, v quota.ClusterVersion) []string {
	switch v {
	case quota.InvoiceVersion:
		minute, _ := rules.NewOverride(1, rules.UnitMinute) // which fails only for other units
		day, _ := rules.NewOverride(1, rules.UnitDay)
		const counts = "of these rules now apply, and can deny requests, alongside an override"
		return slices.Concat(
			naming("The budgets "+counts+" of less than a day", set.KeepingLimits(minute, v)),
			naming("The rate limits "+counts+" of a day or more", set.KeepingLimits(day, v)),
		)
	case quota.EnforcementVersion:
		return naming("These rules get `on_store_failure: local_full`", withNewStoreFailure(set, v))
	default:
		return nil
	}
}

// withNewStoreFailure returns the IDs of the rules that have another on_store_failure from a version on.
func withNewStoreFailure(set *rules.Set, v quota.ClusterVersion) (ids []string) {
	changes := func(l rules.Limit) bool { return l.StoreFailureAt(v-1) != l.StoreFailureAt(v) }
	for _, r := range set.Rules() {
		if slices.ContainsFunc(r.Limits, changes) {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// naming returns a sentence that names some rules, and none without rules.
func naming(text string, ids []string) []string {
	if len(ids) == 0 {
		return nil
	}
	if more := len(ids) - namedRules; more > 0 {
		ids = append(ids[:namedRules], fmt.Sprintf("and %d more", more))
	}
	return []string{text + ": " + strings.Join(ids, ", ") + "."}
}
