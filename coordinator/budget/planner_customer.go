package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Amend returns the posting for an amendment. Call Amended when it is applied.
func (p *Planner) Amend(now, wall quota.Micros, b *Books, m *Amendment) Posting {
	var calendars []rules.Calendar
	anchored := map[anchoring]bool{}
	for _, c := range m.Changes {
		if c.Anchor == nil {
			continue
		}
		if x := (anchoring{b.limitOf(c.Key), *c.Anchor}); x.limit != nil && x.limit.TakesAnchor() && !anchored[x] {
			anchored[x], calendars = true, append(calendars, x.limit.AnchoredAt(x.anchor).Calendar())
		}
	}
	post, _ := p.clock.posting(now, wall, b, calendars...)
	post.Amendment = m
	return post
}

// Amended tells the regions of changed records. A new leader finds them by its first sweep.
func (p *Planner) Amended(now quota.Micros, b *Books, m *Amendment) {
	for _, c := range m.Changes {
		for _, r := range b.regions {
			if pr := p.peer(r); !pr.silent(now) {
				pr.lines[ShardOf(c.Key)].news.add(c.Key)
			}
		}
		p.review(now, b, c.Key)
	}
}

// absences returns the regions that have been silent since before a present window began, and of which the books do not know that.
func (p *Planner) absences(now, wall quota.Micros, b *Books) (all []Absence) {
	for _, r := range b.regions {
		pr := p.peer(r)
		if !b.hasCustomers() || !pr.silent(now) || !b.Holds(r.name) {
			continue
		}
		var heard quota.Micros
		for i := range r.pages {
			heard = max(heard, r.pages[i].at)
		}
		if pr.heard > 0 {
			heard = wall - (now - pr.heard)
		}
		for w := range maps.Values(b.windows) {
			if heard < w.Start && !slices.Contains(b.AbsentAt(w.Start), r.name) {
				all = append(all, Absence{w.Start, r.name})
			}
		}
	}
	slices.SortFunc(all, Absence.compare)
	return slices.Compact(all)
}

// keepsShare reports whether the regions keep their shares of a key that is not in use, because no default stands in for them.
func (b *Books) keepsShare(k quota.Key, a *account) bool {
	return b.own[k] || a.of().Record != nil && a.limit != nil && a.limit.Burst == 0
}

// outgrowsDefault reports whether the regions' shares of a key may differ from the defaults of its class.
func (b *Books) outgrowsDefault(k quota.Key, a *account) bool {
	return a.chosen != 0 || b.keepsShare(k, a) || a.of().Record != nil && a.used+a.of().Paid > 0
}
