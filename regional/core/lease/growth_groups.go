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

// limitGrowth says when the standing shares of one limit last grew, and how much their buckets lacked then. It has a
// default, and exceptions for keys that an edit has moved from another rule.
type limitGrowth struct {
	// Rest is the growth of the keys that are in no group.
	Rest growth `json:"rest"`
	// Groups can overlap. The growth of each is at least as cautious as Rest.
	Groups []groupGrowth `json:"groups"`
	// Cases takes the place of Groups from quota.StrictVersion on. It is nil if all keys have the growth Rest.
	Cases rules.KeyCases[growth] `json:"cases,omitempty"`
}

// size returns how many groups or exceptions there are.
func (lg limitGrowth) size() int { return max(len(lg.Groups), len(lg.Cases)-1) }

type groupGrowth struct {
	Keys   rules.KeyGroup `json:"keys"`
	Growth growth         `json:"growth"`
}

// of returns the growth of one key. entries are those of rules.EntriesOf.
func (lg limitGrowth) of(entries string) growth {
	if len(lg.Cases) > 0 {
		return lg.Cases.Of(entries)
	}
	var g growth
	for i := range lg.Groups {
		if group := &lg.Groups[i]; group.Keys.Has(entries) {
			g = g.or(group.Growth)
		}
	}
	return cmp.Or(g, lg.Rest)
}

// ofAll returns one growth that is safe for every key of the limit, for a reader that lacks the exceptions. If there
// are any, it assumes that all buckets were empty at the time of the latest growth.
func (lg limitGrowth) ofAll() growth {
	all := lg.Rest
	for _, group := range lg.Groups {
		all = empty(max(all.At, group.Growth.At))
	}
	for _, c := range lg.Cases {
		all = empty(max(all.At, c.Value.At))
	}
	return all
}

// noLaterThan clamps the time of each growth to t. It changes the groups and cases in place.
func (lg limitGrowth) noLaterThan(t quota.Micros) limitGrowth {
	lg.Rest.At = min(lg.Rest.At, t)
	for i := range lg.Groups {
		g := &lg.Groups[i].Growth
		g.At = min(g.At, t)
	}
	for i := range lg.Cases {
		g := &lg.Cases[i].Value
		g.At = min(g.At, t)
	}
	return lg
}

// boundGroups deletes limits until the others have at most so many groups. The largest go first, so that one team's
// mass removal costs no other team its groups.
func boundGroups(limits map[string]limitGrowth, maximum int) {
	smallestFirst := slices.SortedFunc(maps.Keys(limits), func(a, b string) int {
		return cmp.Or(cmp.Compare(limits[a].size(), limits[b].size()), cmp.Compare(a, b))
	})
	for _, id := range smallestFirst {
		maximum -= limits[id].size()
		if maximum < 0 {
			delete(limits, id)
		}
	}
}
