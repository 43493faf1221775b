package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Shadow mode (dry run) has three sources:
//
//	a rule's shadow_mode    that rule denies nobody
//	the switch of a domain  its limits and bans deny nobody, but an operator's block does
//	Config.ShadowMode       the agent denies nobody

// shadowSwitches has the switches that are on in the agent's region. For each domain, it has the one that ends last.
type shadowSwitches map[string]quota.Block

// SetShadowSwitches puts the switches of a region in force for all decisions that start from now on. Those with an end
// need Config.Wall.
func (e *Enforcer) SetShadowSwitches(region string, all []quota.Block) {
	byDomain := shadowSwitches{}
	for _, b := range all {
		s, isValid := rules.ShadowSwitchOf(b.Key)
		other, hasOther := byDomain[s.Domain]
		if isValid && s.Covers(region) && (!hasOther || b.Outlasts(other.Until)) {
			byDomain[s.Domain] = b
		}
	}
	if len(byDomain) == 0 {
		e.shadowSwitches.Store(nil)
		return
	}
	e.shadowSwitches.Store(&byDomain)
}

// ShadowDomains returns the sorted domains whose switch is on.
func (e *Enforcer) ShadowDomains() (domains []string) {
	all := e.shadowSwitches.Load()
	if all == nil {
		return nil
	}
	for domain, s := range *all {
		if e.isOn(s) {
			domains = append(domains, domain)
		}
	}
	slices.Sort(domains)
	return domains
}

// isSwitchedToShadow reports whether the switch of a domain is on.
func (e *Enforcer) isSwitchedToShadow(domain string) bool {
	all := e.shadowSwitches.Load()
	if all == nil {
		return false
	}
	s, ok := (*all)[domain]
	return ok && e.isOn(s)
}

func (e *Enforcer) isOn(s quota.Block) bool { return s.Until == 0 || !s.Over(e.cfg.Wall()) }

// isInShadow reports whether no limit of a domain may deny a request.
func (e *Enforcer) isInShadow(domain string) bool {
	return e.cfg.ShadowMode || e.isSwitchedToShadow(domain)
}
