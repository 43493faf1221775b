package traffic

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/rules"
)

// A descriptor that matches no rule is often meant to: a rule for /login leaves all other paths alone. But it is also
// the only sign that the log spells a value otherwise than the rules do, so the report counts them.

// countUnmatched counts a descriptor of a shape if it matches no rule.
func (s *shapes) countUnmatched(one *shape, entries []rules.Entry) {
	if s.set.Match(s.domain, entries) != nil {
		return
	}
	one.unmatched++
	if one.example == "" {
		one.example = shown(string(s.set.DescriptorKey(s.domain, entries, s.set.EntryKeys(s.domain))))
	}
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
