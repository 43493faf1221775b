package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// A request with a descriptor that matches an allowlist rule is exempt from all rate limits and bans. Budgets, meters
// and an operator's blocks still apply to it.

// exemptAllowlisted sets isAllowlisted, and then marks the descriptors that have nothing but rate limits as replaced.
func (m *matcher) exemptAllowlisted() {
	m.isAllowlisted = slices.ContainsFunc(m.descriptors, func(d planned) bool {
		return d.rule != nil && d.rule.Allowlist && !d.replaced
	})
	if !m.isAllowlisted {
		return
	}
	for i := range m.descriptors {
		if d := &m.descriptors[i]; d.rule != nil && d.hasOnlyRateLimits() {
			d.replaced = true
		}
	}
}

// hasOnlyRateLimits reports whether a descriptor with a rule has limits, and none of them is a budget or a meter.
func (d *planned) hasOnlyRateLimits() bool {
	isBudget := func(i int) bool { return d.rule.Limits[i].IsBudget() }
	if d.limit != nil {
		return !d.limit.IsBudget() && !slices.ContainsFunc(d.kept, isBudget)
	}
	return !d.rule.Unlimited && !slices.ContainsFunc(d.rule.Limits, func(l rules.Limit) bool { return l.IsBudget() })
}

// isExemptFrom reports whether the request skips a limit.
func (m *matcher) isExemptFrom(l *rules.Limit) bool { return m.isAllowlisted && !l.IsBudget() }

// isAllowlisted reports whether a request matches an allowlist rule.
func (e *Enforcer) isAllowlisted(s *snapshot, req *enforce.Request) bool {
	if !s.Set.HasAllowlist() {
		return false
	}
	// With a pointer to req itself, the request of every check would escape to the heap.
	m := matcher{plan: &plan{set: s.Set}, e: e, snap: s, req: new(*req)}
	m.findRules()
	return m.isAllowlisted
}
