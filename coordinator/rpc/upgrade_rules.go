package rpc

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// maxListedRules is how many rules the description of a version change lists.
const maxListedRules = 200

// changedRules describes the rules whose meaning changes in version v, in the format of ClusterVersion.Changes.
func changedRules(set *rules.Set, v quota.ClusterVersion) []string {
	switch v {
	case quota.InvoiceVersion:
		minute, _ := rules.NewOverride(1, rules.UnitMinute) // cannot fail for these units
		day, _ := rules.NewOverride(1, rules.UnitDay)
		const counts = "of these rules now apply, and can deny requests, alongside an override"
		return slices.Concat(
			listRules("The budgets "+counts+" of less than a day", set.KeepingLimits(minute, v)),
			listRules("The rate limits "+counts+" of a day or more", set.KeepingLimits(day, v)),
		)
	case quota.EnforcementVersion:
		return listRules("These rules get `on_store_failure: local_full`", withNewStoreFailure(set, v))
	default:
		return nil
	}
}

// withNewStoreFailure returns the IDs of the rules whose on_store_failure changes in version v.
func withNewStoreFailure(set *rules.Set, v quota.ClusterVersion) (ids []string) {
	changes := func(l rules.Limit) bool { return l.StoreFailureAt(v-1) != l.StoreFailureAt(v) }
	for _, r := range set.Rules() {
		if slices.ContainsFunc(r.Limits, changes) {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// listRules returns a sentence that lists the rules, or nil if there are none.
func listRules(text string, ids []string) []string {
	if len(ids) == 0 {
		return nil
	}
	if more := len(ids) - maxListedRules; more > 0 {
		ids = append(ids[:maxListedRules], fmt.Sprintf("and %d more", more))
	}
	return []string{text + ": " + strings.Join(ids, ", ") + "."}
}
