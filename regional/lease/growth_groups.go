package lease

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// An edit can move keys from one rule to another. If a tenant's override of 10 an hour is removed, the tenant's users
// fall under the general 100 an hour. Their standing shares grow, and those of all other users do not. So a limit
// records the growth of such a group of keys separately, until its shares have refilled.

// maxGroups bounds the groups of all limits together, because a request is compared with each group of its limit.
const maxGroups = 2000

// limitGrowth is how the standing shares of one limit last grew.
type limitGrowth struct {
	// Rest is the growth of the keys that are in no group.
	Rest growth `json:"rest"`
	// Groups can overlap. The growth of each is at least as cautious as Rest.
	Groups []groupGrowth `json:"groups"`
}

type groupGrowth struct {
	Keys   rules.KeyGroup `json:"keys"`
	Growth growth         `json:"growth"`
}

// of returns the growth of one key. entries are those of rules.EntriesOf.
func (lg limitGrowth) of(entries string) growth {
	var g growth
	for i := range lg.Groups {
		if group := &lg.Groups[i]; group.Keys.Has(entries) {
			g = g.or(group.Growth)
		}
	}
	return cmp.Or(g, lg.Rest)
}

// ofAll returns one growth that is safe for every key of the limit.
func (lg limitGrowth) ofAll() growth {
	all := lg.Rest
	for _, group := range lg.Groups {
		all = empty(max(all.At, group.Growth.At))
	}
	return all
}

// or returns a growth that is safe for a share that had either g or other.
func (g growth) or(other growth) growth {
	if g == other || other.At == 0 {
		return g
	}
	if g.At == 0 {
		return other
	}
	either := growth{At: max(g.At, other.At), Lacks: g.Lacks, Of: g.Of}
	either.lack(other.Of-other.Lacks, other.Of)
	return either
}

// expire drops the groups whose shares grew by the time refilled, and so are full. It makes the others as cautious as
// Rest, because a group can have keys that did not move.
func (lg *limitGrowth) expire(refilled quota.Micros) {
	var kept []groupGrowth
	index := map[rules.KeyGroup]int{}
	for _, group := range lg.Groups {
		if group.Growth.At <= max(refilled, 0) || group.Growth == lg.Rest {
			continue
		}
		if lg.Rest.At > refilled {
			group.Growth = group.Growth.or(lg.Rest)
		}
		if i, repeated := index[group.Keys]; repeated {
			kept[i].Growth = kept[i].Growth.or(group.Growth)
			continue
		}
		index[group.Keys] = len(kept)
		kept = append(kept, group)
	}
	lg.Groups = kept
}

// noLaterThan moves all times back to t at most. It changes the groups in place.
func (lg limitGrowth) noLaterThan(t quota.Micros) limitGrowth {
	lg.Rest.At = min(lg.Rest.At, t)
	for i := range lg.Groups {
		g := &lg.Groups[i].Growth
		g.At = min(g.At, t)
	}
	return lg
}

// boundGroups deletes limits until the others have at most so many groups. The largest go first, so that one team's
// mass removal costs no other team its groups.
func boundGroups(limits map[string]limitGrowth, most int) {
	smallestFirst := slices.SortedFunc(maps.Keys(limits), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(limits[a].Groups), len(limits[b].Groups)), cmp.Compare(a, b))
	})
	for _, id := range smallestFirst {
		most -= len(limits[id].Groups)
		if most < 0 {
			delete(limits, id)
		}
	}
}
