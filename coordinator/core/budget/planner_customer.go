package budget

import (
	"math/bits"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file has the planner's part in billing. It prepares updates of customers' records and passes them on to the
// regions, records unreachable regions for the export, and picks the shards whose periods are closed next.

// Amend returns the command for an amendment. It includes the windows of new billing dates, which only the leader may
// compute. Call Amended when it is applied, and MayHaveAmended if the proposal fails.
func (p *Planner) Amend(now, wall quota.Micros, b *Books, m *Amendment) Command {
	var calendars []rules.Calendar
	seen := map[cellKey]bool{}
	for _, c := range m.Changes {
		if c.Anchor == nil {
			continue
		}
		l := b.limitOf(c.Key)
		if l == nil || !l.TakesAnchor() {
			continue
		}
		anchor := rules.Anchor{Date: *c.Anchor, Time: c.AnchorTime}
		if cell := (cellKey{l.Class(), l.Cycle(anchor)}); !seen[cell] {
			seen[cell] = true
			calendars = append(calendars, l.AnchoredAtHour(anchor).Calendar())
		}
	}
	post, _ := p.clock.command(now, wall, b, calendars...)
	post.Amendment = m
	return post
}

// Amended queues hints for the changed records, and reviews their allowances. If the leader fails first, the next one
// finds them in its first sweep.
func (p *Planner) Amended(now quota.Micros, b *Books, m *Amendment) {
	for _, c := range m.Changes {
		p.queueHintForAll(now, b, c.Key)
		p.review(now, b, c.Key)
	}
}

// unconfirmedAmendment is an amendment whose proposal has failed.
type unconfirmedAmendment struct {
	*Amendment
	// ticks counts the calls of Tick since then.
	ticks uint
}

// unconfirmedTicks is for how many ticks such an amendment can still be applied. It is far longer than Raft lets a
// leader go on that commits nothing.
const unconfirmedTicks = 128

// MayHaveAmended is Amended for a proposal that has failed, for example by a timeout. Its entry may have been applied
// all the same, or be applied later in this term, so Tick repeats the hints. They are harmless if it never is.
func (p *Planner) MayHaveAmended(m *Amendment) {
	p.unconfirmed = append(p.unconfirmed, unconfirmedAmendment{Amendment: m})
}

// repeatUnconfirmed sends the hints of unconfirmed amendments after 1, 2, 4, … ticks. The intervals grow because
// proposals fail mostly when the leader is overloaded.
func (p *Planner) repeatUnconfirmed(now quota.Micros, b *Books) {
	for i := range p.unconfirmed {
		u := &p.unconfirmed[i]
		u.ticks++
		if bits.OnesCount(u.ticks) == 1 {
			p.Amended(now, b, u.Amendment)
		}
	}
	isOver := func(u unconfirmedAmendment) bool { return u.ticks >= unconfirmedTicks }
	p.unconfirmed = slices.DeleteFunc(p.unconfirmed, isOver)
}

// absences returns the reporting gaps of regions that may have unbooked usage: unreachable ones that hold allowances,
// and those removed by force.
func (p *Planner) absences(now, wall quota.Micros, b *Books) (all []Absence) {
	for _, r := range b.regions {
		pr := p.peer(r)
		if !pr.silent(now) {
			all = append(all, partialAbsences(r.name, pr.storeOutage, now, wall)...)
			continue
		}
		if !b.Holds(r.name) {
			continue
		}
		lastSeen := r.lastBooked()
		if pr.lastSeen > 0 {
			lastSeen = wall - (now - pr.lastSeen)
		}
		all = append(all, absencesOf(r.name, lastSeen, wall)...)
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
