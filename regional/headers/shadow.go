package headers

import (
	"slices"

	"github.com/quorate/quorate/regional/enforce"
)

// isHidden reports whether s is a shadow rate limit of a request that also has an enforced limit. Headers leave it out,
// because a dry run must not pause the clients that obey them. A shadow budget is shown: it is a soft limit, whose
// overage the customer pays.
func isHidden(d *enforce.Decision, s *enforce.Status) bool {
	if !isShadow(s) || s.Limit == nil || s.Limit.IsBudget() {
		return false
	}
	return slices.ContainsFunc(d.Statuses, func(o enforce.Status) bool { return o.Limit != nil && !isShadow(&o) })
}

func isShadow(s *enforce.Status) bool { return s.Shadowed || s.Rule != nil && s.Rule.Shadow }
