package decider

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Rules in quota_mode are alternatives: they deny a request only if none has room, and it is charged to each that has.
// Their descriptors that name the same backend and model form a quota group, which is one alternative. It is used up if
// any member is over, and is charged as a whole or not at all. A request with these descriptors is admitted, and
// charged to the last one alone:
//
//	backend_name=east, model_name_override=large                 900 left
//	backend_name=east, model_name_override=large, tenant=acme    0 left
//	backend_name=west, model_name_override=large                 40 left
//
// An alternative in shadow mode always has room, so that shadow mode adds no denial. So does an unlimited one that
// names no group. In a group, an unlimited member changes nothing, and a group that has no others is no alternative.
// Source: envoyproxy/ratelimit.

// plannedGroup is a quota group in a plan.
type plannedGroup struct {
	name rules.QuotaGroup
	// hasSoftMember says that a member has a limit which denies nothing: it is in shadow mode, or serves overage.
	hasSoftMember bool
}

// groupNumber is the position of a quota group in plan.groups, from 1. It is 0 for none.
type groupNumber uint16

// quotaGroup is the outcome of a plannedGroup.
type quotaGroup struct {
	*plannedGroup
	members []*count // only the enforced ones
}

// isUsedUp reports whether a member is over. It is false for nil.
func (g *quotaGroup) isUsedUp() bool {
	return g != nil && slices.ContainsFunc(g.members, (*count).over)
}

// hasRoom reports whether the group keeps the other alternatives from denying the request.
func (g *quotaGroup) hasRoom() bool { return (len(g.members) > 0 || g.hasSoftMember) && !g.isUsedUp() }

func (m *matcher) isQuota(r *rules.Rule) bool { return r.QuotaMode || m.e.cfg.QuotaMode }

// findAlternatives marks the descriptors that are alternatives, and puts them into their groups.
func (m *matcher) findAlternatives() {
	for i := range m.descriptors {
		d := &m.descriptors[i]
		if d.rule == nil || d.replaced || !m.isQuota(d.rule) {
			continue
		}
		d.isAlternative = true
		name := rules.QuotaGroupOf(d.entries, m.req.Descriptors[i].Digests)
		if name.IsZero() || !d.rule.JoinsQuotaGroups() {
			continue
		}
		at := slices.IndexFunc(m.groups, func(g plannedGroup) bool { return g.name == name })
		if at < 0 {
			at = len(m.groups)
			m.groups = append(m.groups, plannedGroup{name: name})
		}
		d.group = groupNumber(at + 1)
	}
}

// noteNeverDenies records a descriptor that always has room: it is unlimited, serves overage, or is in shadow mode.
func (p *plan) noteNeverDenies(d *planned) {
	switch {
	case !d.isAlternative:
	case d.group == 0:
		p.unlimitedQuota = true
	case d.limit != nil || !d.rule.Unlimited:
		p.groups[d.group-1].hasSoftMember = true
	}
}

// formGroups links the counts to their quota groups.
func (o *outcome) formGroups() {
	o.groups = make([]quotaGroup, len(o.plan.groups))
	for i := range o.groups {
		o.groups[i].plannedGroup = &o.plan.groups[i]
	}
	for i := range o.counts {
		c := &o.counts[i]
		c.quotaGroup = o.groupAt(c.group)
		if c.quotaGroup != nil && !c.rule.Shadow {
			c.quotaGroup.members = append(c.quotaGroup.members, c)
		}
	}
}

// groupAt returns the quota group with a number, nil for 0.
func (o *outcome) groupAt(n groupNumber) *quotaGroup {
	if n == 0 {
		return nil
	}
	return &o.groups[n-1]
}

// quotasDeny reports whether the request has alternatives that are used up, and none that has room.
func (o *outcome) quotasDeny() (deny bool) {
	if o.plan.unlimitedQuota {
		return false
	}
	for _, c := range o.enforced.counts {
		if !c.quota || c.quotaGroup != nil {
			continue
		}
		if !c.over() {
			return false
		}
		deny = true
	}
	for i := range o.groups {
		g := &o.groups[i]
		if g.hasRoom() {
			return false
		}
		deny = deny || g.isUsedUp()
	}
	return deny
}

// isOut reports whether a count must not be charged, because it or another member of its quota group is over.
func (c *count) isOut() bool { return c.over() || c.quotaGroup.isUsedUp() }

// noteMeterGroup records that an alternative has a meter with some key.
func (p *plan) noteMeterGroup(meter quota.Key, d *planned) {
	if len(p.groups) == 0 || !d.isAlternative {
		return
	}
	if p.meterGroups == nil {
		p.meterGroups = map[quota.Key][]groupNumber{}
	}
	p.meterGroups[meter] = append(p.meterGroups[meter], d.group)
}

// isMeterSkipped reports whether all alternatives that share a meter are in groups that are used up. The request is not
// served there, unless the agent is in shadow mode.
func (t *task) isMeterSkipped(meter quota.Key) bool {
	groups := t.plan.meterGroups[meter]
	serves := func(n groupNumber) bool { return !t.groupAt(n).isUsedUp() }
	return len(groups) > 0 && !t.inShadow && !slices.ContainsFunc(groups, serves)
}

// isSkipped reports whether an item counts only for quota groups that do not serve the request.
func (t *task) isSkipped(it *item) bool {
	if len(t.groups) == 0 || !it.count.quota {
		return false
	}
	if it.count.meter {
		return t.isMeterSkipped(it.ask.Key)
	}
	return it.count.quotaGroup.isUsedUp() && !t.inShadow
}

// describeAlternatives sets Role, Group and Spared of the statuses.
func (t *task) describeAlternatives(all []enforce.Status) {
	for i := range all {
		if d := &t.plan.descriptors[i]; d.isAlternative {
			all[i].Role = t.roleOf(d)
			all[i].Group = uint16(d.group)
			all[i].Spared = all[i].Over
		}
	}
	if !t.quotasDeny() {
		return
	}
	// The alternative that will admit soonest counts as the denial.
	first := firstToAdmit(all)
	for i := 0; first != nil && i < len(all); i++ {
		if s := &all[i]; s == first || s.Group != 0 && s.Group == first.Group {
			s.Spared = false
		}
	}
}

// roleOf returns the role of a descriptor that is an alternative.
func (t *task) roleOf(d *planned) enforce.Role {
	switch {
	case t.groupAt(d.group).isUsedUp():
		return enforce.UsedUp
	case d.rule.Shadow:
		return enforce.Neutral
	case d.claim >= 0 && t.counts[d.claim].over():
		return enforce.UsedUp
	case d.claim >= 0, d.servesOverage(), d.rule.Unlimited && d.group == 0:
		return enforce.HasRoom
	}
	return enforce.Neutral
}

// firstToAdmit returns the spared status whose alternative will admit soonest. A group waits for its slowest member.
func firstToAdmit(all []enforce.Status) (first *enforce.Status) {
	for i := range all {
		if !all[i].Spared {
			continue
		}
		slowest := slowestInGroup(all, &all[i])
		if first == nil || admitsBefore(slowest, first) {
			first = slowest
		}
	}
	return first
}

// slowestInGroup returns the member of the group of s that will admit last, or s if it has no group.
func slowestInGroup(all []enforce.Status, s *enforce.Status) *enforce.Status {
	for i := 0; s.Group != 0 && i < len(all); i++ {
		if other := &all[i]; other.Group == s.Group && other.Over && admitsBefore(s, other) {
			s = other
		}
	}
	return s
}

// admitsBefore compares two statuses that are over.
func admitsBefore(a, b *enforce.Status) bool {
	if a.Never != b.Never {
		return b.Never
	}
	return a.Retry < b.Retry
}
