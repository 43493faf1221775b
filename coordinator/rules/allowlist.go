package rules

import (
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// allowlist reads the key of that name in an unlimited rule's `rate_limit`. Such a rule exempts the whole request from
// all rate limits and bans, so it must name its clients.
func (b *builder) allowlist(rule *Rule, f field, isUnlimited bool) {
	if !f.Bool() {
		return
	}
	b.since(quota.CommandsVersion, f)
	n := rule.node
	network, _ := n.network()
	switch {
	case !isUnlimited:
		f.KeyProblem("`allowlist` needs `unlimited: true`, because it exempts a request from all rate limits")
	case strings.Trim(n.value, "*") == "", n.ranged && network.Bits() == 0:
		f.KeyProblem("`allowlist` would exempt every request that has the key %s; give this descriptor a `value` or a "+
			"`range` that names the clients", quoted(n.key))
	case rule.Shadow:
		f.KeyProblem("`allowlist` and `shadow_mode` are mutually exclusive, because a dry run must not lift a limit")
	default:
		rule.Allowlist = true
		b.set.hasAllowlist = true
	}
}

// HasAllowlist reports whether some rule has Allowlist.
func (s *Set) HasAllowlist() bool { return s != nil && s.hasAllowlist }
