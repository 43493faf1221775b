package rules

import (
	"fmt"
	"slices"
	"strings"
)

// The keys of a rate limit contain its name, so a new name means new counters. That also happens when a rule gets a
// second limit, because only a rule's single limit has no name. With `was`, a rate limit keeps its old name in its
// keys, for as long as the rule says so. Nothing moves, in contrast to the accounts of a budget (move.go).

// KeyName returns the name that the limit has in keys. It differs from Name only for a rate limit with `was`. It is for
// quorate's own use.
func (l *Limit) KeyName() string {
	if l.renamed && !l.IsBudget() {
		return l.was
	}
	return l.Name
}

// limitByKeyName returns the limit whose keys have the given name. It returns nil if there is none or r is nil.
func (r *Rule) limitByKeyName(name string) *Limit {
	for i := 0; r != nil && i < len(r.Limits); i++ {
		if r.Limits[i].KeyName() == name {
			return &r.Limits[i]
		}
	}
	return nil
}

// checkKeyNames rejects a `was` that would give a rate limit the keys of another limit of its rule.
func checkKeyNames(r *Rule, limits field) {
	for l := range r.rates {
		sharesKeys := func(o Limit) bool { return o.Name != l.Name && o.KeyName() == l.was }
		if i := slices.IndexFunc(r.Limits, sharesKeys); l.renamed && i >= 0 {
			limits.Problem("the limit %s was named %s, but the limit %s counts under that name too; "+
				"rename that limit, or remove `was`", quoted(l.Name), quoted(l.was), quoted(r.Limits[i].Name))
		}
	}
}

// adviceToKeep says how the rule after an edit could keep the counters of a rate limit that it lacks. It is empty if no
// limit that the edit adds has the same period and algorithm.
func adviceToKeep(removed *Limit, before, after *Rule) string {
	var names []string
	for l := range after.rates {
		isNew := before.limitByKeyName(l.KeyName()) == nil
		if isNew && l.countsLike(removed) && l.Algorithm == removed.Algorithm && l.Enforcement == removed.Enforcement {
			names = append(names, describeLimit(l))
		}
	}
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("to keep its counters, add `was: %q` to the `quota` of %s",
		removed.KeyName(), strings.Join(names, " or "))
}

func describeLimit(l *Limit) string {
	if l.Name == "" {
		return "the rule's limit"
	}
	return "the limit " + quoted(l.Name)
}
