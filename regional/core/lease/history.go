package lease

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// history records, for one configuration, when the standing share of each limit last grew.
//
// A bucket without a record in the store normally counts as full. That is wrong just after its share has grown, because
// other regions may have spent the new tokens. If a share grows from 30 to 300 an hour, such a bucket has only 30
// tokens at first. The region's store keeps only two configurations, so each carries the history of the one before it,
// which sums up all earlier edits.
type history struct {
	// Grown is the default, for all limits that are not in Others. It is the earliest growth of any limit, so that an edit
	// of one rule among thousands adds only that rule's limits to Others.
	Grown growth `json:"grown"`
	// Others has the limits whose growth differs from Grown, by limitOf.
	Others map[string]growth `json:"others,omitempty"`
	// Single has the limits of single keys that were changed, by limitOf or formerName.
	Single map[string]growth `json:"single,omitempty"`
	// Groups has the limits in which only some keys have grown, by limitOf. It only refines the fields above, which are
	// safe for all keys without it.
	Groups map[string]limitGrowth `json:"groups,omitempty"`
}

// ofLimit returns the growth of a rule's limit.
func (h *history) ofLimit(r *rules.Rule, l *rules.Limit) limitGrowth {
	if lg, ok := h.Groups[limitOf(r.ID, l)]; ok {
		return lg
	}
	if g, ok := h.Others[limitOf(r.ID, l)]; ok {
		return limitGrowth{Rest: g}
	}
	return limitGrowth{Rest: h.Grown}
}

// clamp lowers the time of each growth to t, if it is later.
func (h *history) clamp(t quota.Micros) {
	h.Grown.At = min(h.Grown.At, t)
	for _, all := range []map[string]growth{h.Others, h.Single} {
		for id, g := range all {
			g.At = min(g.At, t)
			all[id] = g
		}
	}
	for id, lg := range h.Groups {
		h.Groups[id] = lg.noLaterThan(t)
	}
}

// nextHistory returns the history of this configuration, for the record of the next one.
func (a *Adoption) nextHistory() history {
	if a.prev == nil && !a.unknown {
		return history{}
	}
	t := growthTrace{adoption: a, limits: map[*rules.Limit]limitGrowth{}, singles: map[string]bool{}}
	if a.unknown || !t.traceCases() {
		return history{Grown: empty(a.since)}
	}
	h := history{Others: map[string]growth{}, Groups: map[string]limitGrowth{}}
	for _, r := range a.Set.Rules() {
		for i := range r.Limits {
			l := &r.Limits[i]
			lg := t.limits[l]
			all := lg.ofAll()
			if len(h.Others) == 0 || all.At < h.Grown.At {
				h.Grown = all
			}
			h.Others[limitOf(r.ID, l)] = all
			if len(lg.Cases) > 0 && a.isLeased(l) {
				h.Groups[limitOf(r.ID, l)] = lg
			}
		}
	}
	maps.DeleteFunc(h.Others, func(_ string, g growth) bool { return g == h.Grown })
	boundGroups(h.Groups, maxGroups)
	h.Single = a.singleGrowth(t.singles, &h)
	return h
}

// isLeased reports whether regions have standing shares of a limit. The growth of other limits decides nothing.
func (a *Adoption) isLeased(l *rules.Limit) bool { return !l.Whole && (!a.Budgets || !l.IsBudget()) }

// growthTrace is the working state of nextHistory. It collects the growth of each limit, by comparing the share of its
// keys with the one that they had under the previous configuration.
type growthTrace struct {
	adoption *Adoption
	limits   map[*rules.Limit]limitGrowth
	// singles are the keys that have moved by themselves, by rules.EntriesOf. They go into history.Single.
	singles map[string]bool
}

// singleGrowth returns how the shares of single keys may last have grown, if that differs from what h says of their
// rules. It leaves out keys whose shares have refilled since. keys had rules of their own.
func (a *Adoption) singleGrowth(keys map[string]bool, h *history) map[string]growth {
	for id := range a.history.Single {
		keys[rules.EntriesOf(quota.Key(id))] = true
	}
	for _, r := range slices.Concat(a.prev.set.Single(), a.Set.Single()) {
		keys[r.Only] = true
	}
	single := make(map[string]growth)
	resets := a.formerResets()
	for entries := range keys {
		r := a.Set.OnlyFor(entries)
		for i := 0; r != nil && i < len(r.Limits); i++ {
			l := &r.Limits[i]
			rest := h.ofLimit(r, l).of(entries)
			for id, name := range namesOf(r, i, resets[entries]) {
				g := a.growthOfKey(name, l)
				if rest != g && max(g.At, rest.At)+a.refilling(l) > a.since {
					single[id] = g
				}
			}
		}
	}
	return single
}

// growthOfKey returns how the standing share of one key may last have grown, this configuration included.
func (a *Adoption) growthOfKey(key quota.Key, l *rules.Limit) growth {
	was, grown, counted := a.before(key)
	if !counted {
		return a.grewFromNothing()
	}
	return a.grew(l.StandingShare(a.Region, a.Shares), was, grown)
}
