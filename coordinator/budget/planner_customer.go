package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Amend returns the posting for an amendment. Call Amended when it is applied.
func (p *Planner) Amend(now, wall quota.Micros, b *Books, m *Amendment) Posting {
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
	post, _ := p.clock.posting(now, wall, b, calendars...)
	post.Amendment = m
	return b.behaviour.restrict(post)
}

// Amended tells the regions of changed records. A new leader finds them by its first sweep.
func (p *Planner) Amended(now quota.Micros, b *Books, m *Amendment) {
	for _, c := range m.Changes {
		p.tellAll(now, b, c.Key)
		p.review(now, b, c.Key)
	}
}

// absences returns the regions that are silent, or were removed by force.
func (p *Planner) absences(now, wall quota.Micros, b *Books) (all []Absence) {
	for _, r := range b.regions {
		pr := p.peer(r)
		if !pr.silent(now) || !b.Holds(r.name) {
			continue
		}
		heard := r.lastBooked()
		if pr.heard > 0 {
			heard = wall - (now - pr.heard)
		}
		all = append(all, b.behaviour.absences(b, r.name, heard, wall)...)
	}
	for _, r := range b.removed {
		all = append(all, b.behaviour.absences(b, r.name, r.lastBooked(), min(wall, r.keptUntil))...)
	}
	slices.SortFunc(all, Absence.compare)
	return slices.Compact(all)
}

// absences returns what the books should note of a silent region that was last heard at some time.
func (newestVersion) absences(_ *Books, region string, heard, wall quota.Micros) []Absence {
	if heard <= 0 || heard >= wall {
		return nil
	}
	return []Absence{{At: heard, Region: region, Until: wall}}
}

// keepsShare reports whether the regions keep their shares of a key that is not in use, because no default stands in for them.
func (b *Books) keepsShare(k quota.Key, a *account) bool {
	if b.hasKeyLimit[k] {
		return true
	}
	if a.customerOrZero().Record == nil || a.limit == nil {
		return false
	}
	return a.limit.Burst == 0 || a.funded() > a.limit.Burst
}

// outgrowsDefault reports whether the regions' shares of a key may differ from the defaults of its class.
func (b *Books) outgrowsDefault(k quota.Key, a *account) bool {
	recordInUse := a.customerOrZero().Record != nil && a.used+a.customerOrZero().Paid > 0
	return a.chosen != 0 || recordInUse || b.keepsShare(k, a)
}

// turn returns the next shards that have an edit to apply or periods to close at some time. It goes round-robin, so
// that a shard that stays due does not starve the others.
func (s *sweeper) turn(b *Books, at quota.Micros) (due Set) {
	due, s.nextTurn = b.nextTurn(All, s.nextTurn, at)
	return due
}
