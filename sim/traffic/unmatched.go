package traffic

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A descriptor that matches no rule is often meant to: a rule for /login leaves all other paths alone. But it is also
// the only sign that the log spells a value otherwise than the rules do, so the report counts them.

// countUnmatched counts a descriptor of a shape that matches no rule.
func (s *shapes) countUnmatched(one *shape, entries []rules.Entry) {
	one.unmatched++
	if s.ipv6Bits == 0 && s.matchesWithoutQuery(one, entries) {
		one.missedByQuery++
	}
	if one.example == "" {
		one.example = shown(string(s.set.DescriptorKey(s.domain, entries, s.set.EntryKeys(s.domain))))
	}
}

// matchesWithoutQuery reports whether a descriptor has a path with a query, and would match a rule without that.
func (s *shapes) matchesWithoutQuery(one *shape, entries []rules.Entry) bool {
	for i, field := range one.fields {
		if path, _, ok := strings.Cut(entries[i].Value, "?"); ok && s.fields[field].Form == normal.Path {
			bare := slices.Clone(entries)
			bare[i].Value = path
			return s.set.Match(s.domain, s.set.Resolve(s.domain, bare, nil)) != nil
		}
	}
	return false
}

// queryWarning is for the report if queries keep descriptors of the shape from matching.
func (s *shape) queryWarning() string {
	return fmt.Sprintf("%s of the descriptors with %s match no rule only because Envoy's :path includes the query. "+
		"Let Envoy send the path without it, as in docs/gateways.md#paths-behind-envoy.", number(s.missedByQuery), s)
}

// addUnmatched fills in what a report says about them. Its example is of the shape that matches least often.
func (s *shapes) addUnmatched(r *Report) {
	descriptors := 0
	worst := 0.0
	for _, one := range s.all {
		descriptors += one.requests
		r.Unmatched += one.unmatched
		if part := share(one.unmatched, one.requests); part > worst {
			worst = part
			r.UnmatchedExample = one.example
		}
	}
	r.UnmatchedShare = share(r.Unmatched, descriptors)
}

// unmatched says in words how many descriptors match no rule. It returns "" if all do.
func (r *Report) unmatched() string {
	if r.Unmatched == 0 {
		return ""
	}
	const format = "%s of the descriptors (%s) match no rule, for example %s."
	return fmt.Sprintf(format, number(r.Unmatched), percent(r.UnmatchedShare), r.UnmatchedExample)
}
