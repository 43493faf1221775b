package verdict

import (
	"cmp"
	"slices"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// describeShadowSwitch says where a domain is in shadow mode, and until when.
func describeShadowSwitch(s *quoratev1.ShadowSwitch) string {
	return "Shadow mode is on for " + s.GetDomain() + " in " + cmp.Or(s.GetRegion(), "all regions") +
		until(s.GetUntil().GetSeconds()) + ", so its limits and bans deny nobody there."
}

// isShadowByOperator reports whether a dry run was made in shadow mode for a reason other than its rule: the switch of
// the domain, or the setting of all agents of the region.
func (x explanation) isShadowByOperator(v *quoratev1.Verdict) bool {
	return x.isSwitchedToShadow(v) || v.GetShadowAgents() > 0 && v.GetShadowAgents() == v.GetAgents()
}

func (x explanation) isSwitchedToShadow(v *quoratev1.Verdict) bool {
	return slices.ContainsFunc(x.GetShadowSwitches(), func(s *quoratev1.ShadowSwitch) bool {
		return s.GetRegion() == "" || s.GetRegion() == v.GetRegion()
	})
}
