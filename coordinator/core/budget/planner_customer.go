package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file has the planner's part in billing. It prepares updates of customers' records, records unreachable regions
// for the export, and picks the shards whose periods are closed next.

// Amend returns the command for an amendment. It includes the windows of the old and the new billing dates, which only
// the leader may compute.
func (p *Planner) Amend(now, wall quota.Micros, b *Books, m *Amendment) Command {
	var calendars []rules.Calendar
	seen := map[cellKey]bool{}
	for _, c := range m.Changes {
		if c.Anchor != nil || c.Remove {
			calendars = append(calendars, b.inheritedCalendars(c.Key)...)
		}
		if c.Anchor == nil {
			continue
		}
		l := b.limitOf(c.Key)
		if l == nil || !l.TakesAnchor() {
			continue
		}
		anchor := rules.Anchor{Date: *c.Anchor, Time: c.AnchorTime}
		if cell := (cellKey{class: l.Class(), cycle: l.Cycle(anchor)}); !seen[cell] {
			seen[cell] = true
			calendars = append(calendars, b.calendarsFor(c.Key, l, anchor)...)
		}
	}
	post, _ := p.clock.command(now, wall, b, calendars...)
	post.Amendment = m
	return post
}

// absences returns the reporting gaps of regions that may have unbooked usage: unreachable ones that hold allowances
// or serve budgets, and those removed by force. A meter needs no allowance.
func (p *Planner) absences(now, wall quota.Micros, b *Books) (all []Absence) {
	for _, r := range b.regions {
		pr := p.peer(r)
		if !pr.silent(now) {
			all = append(all, partialAbsences(r.name, pr.storeOutage, now, wall)...)
			continue
		}
		lastSeen := r.lastBooked()
		if pr.lastSeen > 0 {
			lastSeen = wall - (now - pr.lastSeen)
		}
		servesBudgets := len(b.classes) > 0 && !isDrained(b, r)
		switch {
		case b.Holds(r.name):
			all = append(all, absencesOf(r.name, lastSeen, wall)...)
		case servesBudgets && lastSeen > 0: // agents do not poll without budgets, and the last edit may have added them
			all = append(all, absencesOf(r.name, max(lastSeen, b.edited), wall)...)
		}
	}
	for _, r := range b.removed {
		all = append(all, absencesOf(r.name, r.lastBooked(), min(wall, r.keptUntil))...)
	}
	slices.SortFunc(all, Absence.compare)
	return slices.Compact(all)
}

// absencesOf returns the reporting gap of an unreachable region, from its last contact until wall.
func absencesOf(region string, lastSeen, wall quota.Micros) []Absence {
	if lastSeen <= 0 || lastSeen >= wall {
		return nil
	}
	return []Absence{{At: lastSeen, Region: region, Until: wall}}
}

// keepsShare reports whether a key keeps its per-key allowances while idle, because the default of its class does not
// suit it: an operator has set its limit, the rule's is 0, or its record gives it more than the rule.
func keepsShare(b *Books, k quota.Key, a *account) bool {
	if b.hasKeyLimit[k] {
		return true
	}
	if a.customerOrZero().Record == nil || a.limit == nil {
		return false
	}
	return a.limit.Burst == 0 || a.funded() > a.limit.Burst
}

// outgrowsDefault reports whether the regions' shares of a key may differ from the defaults of its class.
func outgrowsDefault(b *Books, k quota.Key, a *account) bool {
	recordInUse := a.customerOrZero().Record != nil && a.isInUse()
	return a.hasPlan() || recordInUse || keepsShare(b, k, a)
}

// dueRollovers returns the next shards that have an edit to apply or periods to close at some time. It goes
// round-robin, so that a shard that stays due does not starve the others.
func (s *sweeper) dueRollovers(b *Books, at quota.Micros) (due usage.Set) {
	due, s.nextRollover = b.nextRollover(usage.All, s.nextRollover, at)
	return due
}
